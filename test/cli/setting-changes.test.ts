import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeEach, expect, test } from "vitest";
import { readOfflineSettings } from "../../src/io/storage/offline-settings-file.ts";
import { fakeDaemon } from "./fake-daemon.ts";
import { node, report } from "./report-fixture.ts";

const { daemon, run } = fakeDaemon();
const TEXT = "cluster: shop\nnodes: { node1: 10.0.0.1, node2: 10.0.0.2, node3: 10.0.0.3 }\n";

let directory = "";
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "paceline-settings-"));
  const nodes = [node("node1"), node("node2"), node("node3", { state: "offline" })];
  daemon.status = report({ nodes, dc: "node1" });
  daemon.answers = {
    "config-show": { ok: true, result: { version: 7, text: TEXT } },
    "config-apply": { ok: true, result: { version: 8, unchanged: false, changes: [] } },
  };
  return () => rmSync(directory, { recursive: true });
});

function applying(text: string): string {
  writeFileSync(join(directory, "next.yaml"), text);
  return `config apply ${directory}/next.yaml`;
}

test("a new address of an absent node needs confirmation on a terminal", async () => {
  const command = applying(TEXT.replace("10.0.0.3", "10.0.0.33"));
  const err = expect.stringContaining("node3 is absent");
  expect(await run(command, { typed: ["n"] })).toMatchObject({ exit: 1, err });
  expect(await run(command)).toMatchObject({ exit: 0, err });
});

test.each([
  ["messaging.port=+7701", 0, { "messaging.port": "7701" }],
  ["messaging.port=70000", 5, {}],
  ["messaging.port=7701 messaging.key-file=DIR/missing", 1, {}],
  ["messaging.transport=unicast", 2, {}],
])("set-offline %s exits with %i", async (pairs, exit, stored) => {
  const command = `config set-offline ${pairs} --state-dir DIR`.replaceAll("DIR", directory);
  expect(await run(command)).toMatchObject({ exit });
  expect(readOfflineSettings(directory)).toEqual(stored);
});
