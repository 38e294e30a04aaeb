import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { isInstalled } from "../../src/io/executor/agent-presence.ts";

let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "paceline-presence-"));
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

function program(file: string): void {
  mkdirSync(dirname(join(root, file)), { recursive: true });
  writeFileSync(join(root, file), "#!/bin/sh\n");
  chmodSync(join(root, file), 0o755);
}

test("agents of every class are looked for where they are run from", () => {
  program("ocf/resource.d/heartbeat/redis");
  program("usr/sbin/fence_pdu");
  program("usr/lib/systemd/system/nginx.service");
  program("etc/systemd/system/vpn@.service");
  program("etc/init.d/legacy");
  const paths = {
    ...{ root, ocfRoot: join(root, "ocf"), initDir: join(root, "etc/init.d") },
    systemdMark: join(root, "etc"),
  };
  const installed = (name: string) => {
    const [agentClass = "", ...[first = "", second]] = name.split(":");
    const agent = second === undefined ? { type: first } : { provider: first, type: second };
    return isInstalled({ class: agentClass, ...agent }, paths);
  };
  const here = ["ocf:heartbeat:redis", "stonith:fence_pdu", "stonith:ipmi", "systemd:nginx"];
  for (const name of [...here, "systemd:vpn@1", "systemd:legacy", "lsb:legacy"]) {
    expect([name, installed(name)]).toEqual([name, true]);
  }
  for (const name of ["ocf:heartbeat:pgsql", "stonith:fence_apc", "systemd:apache", "lsb:nginx"]) {
    expect([name, installed(name)]).toEqual([name, false]);
  }
});
