import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { REPLICATION_STATES } from "../../src/model/agents/agent-report.ts";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { manualPage } from "../support/manual-blocks.ts";

const TERMS = [...manualPage("glossary").matchAll(/^\| (.+?) \|/gm)].flatMap(([, terms]) =>
  terms!.toLowerCase().split(", "),
);

/** Reads the members of a union of strings from the source, since a type has no value at run time. */
function membersOf(type: string, file: string): string[] {
  const source = readFileSync(`${ROOT}/src/${file}`, "utf8");
  const union = new RegExp(`^export type ${type} =([^;]+);`, "m").exec(source)?.[1] ?? "";
  return union.match(/(?<=")[\w-]+(?=")/g) ?? [];
}

test.each([
  ["node state", membersOf("NodeState", "model/reports/status-report.ts")],
  ["role of a resource", membersOf("Role", "model/reports/plan.ts")],
  ["state of a balanced server", membersOf("ServerState", "model/network/service-health.ts")],
  ["replication state", REPLICATION_STATES],
])("the glossary has an entry for every %s that status reports", (_, states) => {
  const words = states.map((state) => state.toLowerCase().replaceAll("-", " "));
  expect(words).not.toEqual([]);
  expect(words.filter((word) => !TERMS.includes(word))).toEqual([]);
});
