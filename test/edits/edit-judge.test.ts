import { expect, test } from "vitest";
import { SeededRandom } from "../../src/core/random.ts";
import { Demands } from "./definition-demands.ts";
import { EditJudge, type EditRound } from "./edit-judge.ts";
import type { MachineEvent } from "./edit-site.ts";
import { changeSetting } from "./schema-edits.ts";

const writer = (name: string, volume = "v"): string =>
  `${name}: { agent: ocf:paceline:writer, params: { volume: ${volume} } }`;

/** Each event is "NODE KIND RESOURCE", and concerns the volume v. */
function round(
  resources: string,
  events: readonly string[],
  more: Partial<EditRound> = {},
): EditRound {
  const final = new Demands(
    `nodes: { a: {}, b: {}, w: { role: witness } }\nresources: { ${resources} }`,
  );
  const parsed = events.map((text) => {
    const [node, kind, resource] = text.split(" ");
    return { at: 0, node, kind, resource, copy: `v@${resource}` } as MachineEvent;
  });
  return {
    definitions: [final],
    final,
    shown: [],
    hasFault: false,
    blocked: [],
    events: parsed,
    ...more,
  };
}

const DB = writer("db");
const STOP = { shown: [{ action: "stop", resource: "db", node: "a" }] };
const RESTART = { shown: [{ action: "restart", resource: "db", from: "a", to: "a" }] };
const CLONED = `${DB}, dbs: { clone: db, meta: { promotable: true } }`;
const BOTH = `${DB}, ${writer("ip", "other")}`;
const STANDBY = `${DB}, ip: { agent: ocf:paceline:writer, operations: { start: { on-fail: standby } } }`;
const GROUP = `${BOTH}, g: { group: [ip, db] }`;
const kept = (...names: string[]) => ({
  shown: names.flatMap((resource) => [
    { action: "keep", resource, to: "a" },
    { action: "stop", resource, node: "b" },
  ]),
});
const EXTRA_FIRST = ["b stop db", "a stop db"];

test.each<[string, EditRound, string[]]>([
  ["an orderly rename", round(writer("new"), ["a stop db", "b start new"], STOP), []],
  [
    "an overlapping rename",
    round(writer("new"), ["a start new", "a stop db"], STOP),
    ["too many writers"],
  ],
  ["a clone", round(CLONED, ["b start db", "b promote db"]), []],
  [
    "two promotions",
    round(CLONED, ["a promote db", "b promote db", "a off"], { hasFault: true }),
    ["too many writers"],
  ],
  ["a removal without a stop", round("", []), ["left running"]],
  ["a writer on a witness", round(CLONED, ["w start db"]), ["left running"]],
  ["a busy mount that leaves", round("", ["a busy db", "a off"]), ["wrong order"]],
  ["a fencing for a typo", round(BOTH, ["a fail ip", "a off"]), ["needless fencing"]],
  [
    "a stop beside an unrelated failure",
    round(BOTH, ["a fail ip", "a stop db"]),
    ["unannounced stop"],
  ],
  ["a stop after a failure with on-fail: standby", round(STANDBY, ["a fail ip", "a stop db"]), []],
  [
    "a stop without a failure, with on-fail: standby",
    round(STANDBY, ["a stop db"]),
    ["unannounced stop"],
  ],
  ["a stop in a loop of orders", round(DB, ["a stop db"], { looped: ["db"] }), []],
  ["a stop of the later of two kept copies", round(GROUP, EXTRA_FIRST, kept("ip", "db")), []],
  [
    "a stop of a kept copy before that of its extra instance",
    round(GROUP, EXTRA_FIRST.toReversed(), kept("ip", "db")),
    ["unannounced stop"],
  ],
  ["a stop of the only kept copy", round(GROUP, EXTRA_FIRST, kept("db")), ["unannounced stop"]],
  ["half a restart", round(DB, ["a stop db"], RESTART), ["missing start"]],
])("the judge's verdict on %s", (_, edited, expected) => {
  const judge = new EditJudge();
  judge.judge(round(DB, ["a start db"]));
  expect(judge.judge(edited).map((violation) => violation.split(":")[0])).toEqual(expected);
});

test("the generator sets a setting that only the schema knows", () => {
  const draft = { nodes: { a: {} }, resources: {} };
  const node = { properties: { color: { anyOf: [{ enum: ["red"] }] } } };
  changeSetting(draft, new SeededRandom(1), {
    properties: { nodes: { additionalProperties: node } },
  });
  expect(draft.nodes).toEqual({ a: { color: "red" } });
});
