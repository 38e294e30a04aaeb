import { createHash } from "node:crypto";
import { chmodSync, mkdirSync, mkdtempSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { guardWords } from "../../src/io/guardian/guardian-lines.ts";
import { StartedResourcesFile } from "../../src/io/guardian/started-resources-file.ts";
import { ActiveResources } from "../../src/lrm/active-resources.ts";
import type { OperationRequest } from "../../src/model/agents/operation.ts";
import { digestText } from "../../src/model/agents/parameter-digest.ts";
import { request } from "../lrm/bench.ts";
import { PlannedNode } from "../lrm/planned-node.ts";

let dir: string;

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "paceline-memory-"));
});

afterEach(() => rmSync(dir, { recursive: true, force: true }));

function started(resource: string, order: number, params: Record<string, string> = {}) {
  return { request: request("start", { resource, params }), order, promoted: false };
}

describe("what was started is known to the next daemon", () => {
  test("all of it, in order, and nothing that was stopped", () => {
    const memory = new StartedResourcesFile(dir);
    memory.own("a", []);
    writeFileSync(join(dir, "guardian.token"), "a\n");
    const all = [started("web", 1), started("db:0", 2), started("../odd name", 3)];
    for (const each of all) memory.remember(each.request.resource, each);
    memory.remember("web", undefined);
    expect(new StartedResourcesFile(dir).load()).toEqual(all.slice(1));
  });

  test("passwords are for root alone", () => {
    const memory = new StartedResourcesFile(dir);
    memory.remember("db", started("db", 1, { password: "secret" }));
    expect(statSync(join(dir, "started")).mode & 0o777).toBe(0o700);
    expect(statSync(join(dir, "started/db.json")).mode & 0o777).toBe(0o600);
  });

  test("a file that was cut off, or a write that never ended, says so and hides no other", () => {
    const said: string[] = [];
    const memory = new StartedResourcesFile(dir, (message) => said.push(message));
    memory.remember("web", started("web", 1));
    writeFileSync(join(dir, "started/db.json"), '{"request":{"resource"');
    writeFileSync(join(dir, "started/vip.json.new"), "{");
    expect(memory.load().map((each) => each.request.resource)).toEqual(["web"]);
    expect(said).toEqual([expect.stringContaining("started/db.json")]);
  });

  test("a run directory that can't be written is told, and stops nothing", () => {
    const said: string[] = [];
    writeFileSync(join(dir, "file"), "");
    new StartedResourcesFile(join(dir, "file"), (message) => said.push(message)).remember(
      "web",
      started("web", 1),
    );
    expect(said).toHaveLength(1);
  });
});

describe("a release that kept no such memory ran last: its guardian's list has to do", () => {
  /** Installs an agent, so that its stop can be written down. */
  function install(path: string): void {
    mkdirSync(join(dir, path, ".."), { recursive: true });
    writeFileSync(join(dir, path), "#!/bin/sh\n");
    chmodSync(join(dir, path), 0o755);
  }

  function listOf(requests: readonly OperationRequest[]): [string, string][] {
    const active = new ActiveResources();
    for (const each of requests) active.began(each);
    const news = active.takeChanges({ node: "node1", ocfRoot: join(dir, "ocf") });
    const entries = news.flatMap((each) => (each.kind === "guard" ? each.entries : []));
    const paths = {
      agentDirs: [join(dir, "agents")],
      ocfRoot: join(dir, "ocf"),
      initDir: join(dir, "init.d"),
      systemdMark: dir,
    };
    return entries.map((each) => [each.resource, guardWords(each, paths)!]);
  }

  test.each([
    [{ class: "ocf", provider: "heartbeat", type: "Filesystem" }, { directory: "/srv/it's here" }],
    [
      { class: "ocf", provider: "paceline", type: "vip" },
      { ip: "10.0.0.100/24", nic: "eth0" },
    ],
    [{ class: "systemd", type: "nginx.service" }, {}],
    [{ class: "lsb", type: "web" }, {}],
    [{ class: "exec", type: "/usr/bin/web" }, { check: "a\nb" }],
  ])("%j", (agent, params) => {
    install("ocf/resource.d/heartbeat/Filesystem");
    for (const each of ["vip", "service", "lib/systemd-unit"]) install(`agents/${each}`);
    install("init.d/web");
    const start = request("start", { agent, params });
    writeFileSync(join(dir, "guardian.list"), JSON.stringify(listOf([start])));
    writeFileSync(join(dir, "guardian.token"), "old\n");
    const [found] = new StartedResourcesFile(dir).load();
    expect(found?.request).toMatchObject({ resource: "web", agent, params });
    const text = digestText(new Map(Object.entries(params)));
    expect(found?.request.digest).toBe(createHash("md5").update(text).digest("hex"));
  });

  test("the upgrade restarts nothing", () => {
    install("agents/vip");
    const resources = "resources: { web: { agent: vip, params: { ip: 10.0.0.100/24 } } }";
    const node = new PlannedNode();
    node.settle(resources);
    node.calls.length = 0;
    const list = listOf([...node.remembered.values()].map((each) => each.request));
    writeFileSync(join(dir, "guardian.list"), JSON.stringify(list));
    writeFileSync(join(dir, "guardian.token"), "old\n");
    node.restart(new StartedResourcesFile(dir).load());
    node.settle(resources);
    expect(new Set(node.calls)).toEqual(new Set(["monitor vip ip=10.0.0.100/24"]));
  });

  test("what stops first started last", () => {
    install("agents/vip");
    const agent = { class: "ocf", provider: "paceline", type: "vip" };
    const starts = ["a", "b", "c"].map((resource) => request("start", { resource, agent }));
    writeFileSync(join(dir, "guardian.list"), JSON.stringify(listOf(starts)));
    writeFileSync(join(dir, "guardian.token"), "old\n");
    const found = new StartedResourcesFile(dir).load();
    expect(found.map((each) => each.request.resource)).toEqual(["a", "b", "c"]);
  });

  test("a memory of before that release is out of date", () => {
    const memory = new StartedResourcesFile(dir);
    memory.own("new", [started("web", 1)]);
    writeFileSync(join(dir, "guardian.list"), "[]");
    writeFileSync(join(dir, "guardian.token"), "old\n");
    expect(memory.load()).toEqual([]);
  });
});
