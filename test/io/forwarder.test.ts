import { spawn } from "node:child_process";
import { chmodSync, existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import type { ForwardingTable, ServiceForwarding } from "../../src/model/network/forwarding.ts";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { scratchDirectory } from "../../src/tools/lab/at-end.ts";
import { Answerer } from "../support/line-answerer.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

/** Keeps what it is told, as the kernel would, and notes the ends of services. */
const IPVSADM = `#!/bin/sh
cd "\${0%/*}"
case $1 in
--save) cat table ;;
--restore) tee told | sed 's/^-E/-A/; s/^-e/-a/' >table ;;
-D) echo "$*" >>ended ;;
esac
`;

let directory: ReturnType<typeof scratchDirectory>;
let tools: string;

beforeEach(() => {
  directory = scratchDirectory("paceline-forwarder");
  tools = join(directory.path, "tools");
  mkdirSync(tools);
  writeFileSync(join(tools, "table"), "-A -t 10.0.0.9:80 -s rr\n");
  writeFileSync(join(tools, "ipvsadm"), IPVSADM);
  chmodSync(join(tools, "ipvsadm"), 0o755);
});

afterEach(() => directory.remove());

/** In a network of its own: nothing of this host is changed. */
function startForwarder(): Answerer<ServiceForwarding[]> {
  const program = join(ROOT, "dist-test/support/forwarder-program.js");
  const args = [process.execPath, program, join(directory.path, "run"), `${tools}:/bin`];
  return new Answerer(spawn("unshare", ["--net", ...args], { stdio: ["pipe", "pipe", "inherit"] }));
}

function table(...weights: readonly number[]): ForwardingTable {
  const servers = weights.map((weight, index) => ({
    name: `web${index}`,
    address: `10.1.0.${index}`,
    port: 80,
    weight,
  }));
  const rest = { protocol: "tcp", port: 80, persistence: null, servers } as const;
  const web = { name: "web", address: "10.0.0.100", mode: "tunnel", scheduler: "random" } as const;
  return { services: [{ ...web, ...rest }] };
}

test.skipIf(lacks(NAMESPACES))(
  "IPVS forwards what only it can: changed in place, and ended with what others have there untouched",
  async () => {
    const told = () => readFileSync(join(tools, "told"), "utf8");
    const first = startForwarder();
    expect(await first.ask(JSON.stringify(table(1)))).toEqual([
      { name: "web", by: "ipvs", remarks: [] },
    ]);
    expect(told()).toBe(
      "-A -t 10.0.0.100:80 -s mh -b mh-fallback,mh-port\n-a -t 10.0.0.100:80 -r 10.1.0.0:80 -i -w 1\n",
    );
    first.child.stdin?.end();

    // The daemon that follows knows what is there.
    const second = startForwarder();
    await second.ask(JSON.stringify(table(0, 2)));
    expect(told()).toBe(
      "-E -t 10.0.0.100:80 -s mh -b mh-fallback,mh-port\n-e -t 10.0.0.100:80 -r 10.1.0.0:80 -i -w 0\n-a -t 10.0.0.100:80 -r 10.1.0.1:80 -i -w 2\n",
    );
    expect(await second.ask("release")).toEqual([]);
    second.child.stdin?.end();
    expect(readFileSync(join(tools, "ended"), "utf8")).toBe("-D -t 10.0.0.100:80\n");
    expect(existsSync(join(directory.path, "run/forwarding.undo"))).toBe(false);
  },
);
