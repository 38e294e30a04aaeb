import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { NotifyRunner } from "../../src/io/alerts/notify-runner.ts";
import type { NotifyCommands, NotifySettings } from "../../src/model/definition/notify-settings.ts";

let directory = "";
let warnings: string[] = [];

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "notify-"));
  warnings = [];
});

afterEach(() => rmSync(directory, { recursive: true, force: true }));

function newRunner(): NotifyRunner {
  return new NotifyRunner(directory, "node1", (text) => warnings.push(text));
}

function settings(commands: NotifyCommands, timeoutMs = 5_000): NotifySettings {
  const common = { members: ["vip"], requires: [], priorities: new Map([["node1", 101]]) };
  return { resource: "vip", kind: "INSTANCE", ...common, commands, timeoutMs };
}

const said = () => readFileSync(join(directory, "said"), "utf8").trim().split("\n");

test("runs the script of the state, then the one for all, one at a time and in order", async () => {
  const runner = newRunner();
  const say = `>> ${directory}/said echo`;
  const all = settings({
    states: new Map([["MASTER", `sleep 0.3; ${say} "master $#"`]]),
    any: `${say} any "two words"`,
  });
  runner.run(all, "MASTER");
  runner.run(all, "BACKUP");
  await runner.finish();
  expect(said()).toEqual([
    "master 0",
    "any two words INSTANCE vip MASTER 101",
    "any two words INSTANCE vip BACKUP 101",
  ]);
  expect(warnings).toEqual([]);
  expect([...newRunner().told]).toEqual([["vip", "BACKUP"]]);
});

test("one that hangs is killed, one that fails is reported, and the next runs all the same", async () => {
  const runner = newRunner();
  const broken = settings({ states: new Map([["FAULT", "sleep 60"]]), any: "exit 3 #" }, 2_000);
  runner.run(broken, "FAULT");
  runner.run(settings({ states: new Map(), any: `echo > ${directory}/said` }), "MASTER");
  await runner.finish();
  expect(warnings).toEqual([
    "notify of vip: sleep 60 did not end within 2000 ms and was killed",
    'notify of vip: exit 3 # "$@" ended with 3',
  ]);
  expect(said()).toEqual(["INSTANCE vip MASTER 101"]);
});
