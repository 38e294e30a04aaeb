import { expect, test } from "vitest";
import { EditImpact } from "../../src/cli/config/edit-impact.ts";
import { loadDefinition } from "../../src/config/load-definition.ts";
import type { ResourceCheck, SetupProblem } from "../../src/model/agents/resource-check.ts";
import type { Override } from "../../src/model/cluster/cib.ts";
import { NOW, report, resource } from "./report-fixture.ts";

const TEXT = `cluster: shop
nodes: { node1: 10.0.0.1, node2: 10.0.0.2, node3: { addresses: [10.0.0.3], role: witness } }
fencing: { devices: { all: { agent: exec, targets: [node1, node2], params: { off: x, on: y, status: z } } } }
templates: { base: { agent: dummy, params: { fake: one } } }
resources:
  ip: { agent: ocf:heartbeat:IPaddr2, params: { ip: 10.0.0.9 } }
  web: { template: base }
  site: { group: [ip, web] }
  db: { agent: stateful }
  dbs: { clone: db, meta: { promotable: true } }
  job: { agent: dummy }
  idle: { agent: exec:/bin/idle }
constraints:
  order: [{ first: dbs, then: job }]
  location: []
`;

type Edit = readonly [from: string | RegExp, to: string];

function impactOf([from, to]: Edit, overrides: Override[] = []): EditImpact {
  const [before, after] = [TEXT, TEXT.replace(from, to)].map((text) => loadDefinition(text));
  expect(after?.diagnostics.filter(({ severity }) => severity === "error")).toEqual([]);
  const resources = ["ip", "web", "db", "job"].map((id) => resource(id, { nodes: ["node1"] }));
  return new EditImpact(before!.definition!, after!.definition!, report({ resources, overrides }));
}

const NO_IP: Edit = ["ip: 10.0.0.9", "nic: eth0"];
const TYPO: Edit = ["IPaddr2", "IPadr2"];
const ban = (node: string): Edit => ["[]", `[{ resource: site, node: ${node}, score: -INFINITY }]`];
const grouped = (members: string): Edit => [
  "[ip, web] }",
  `[${members}] }\n  new: { agent: lsb:new }`,
];

test.each<[string, Edit, string[]]>([
  ["a parameter", NO_IP, ["node1 ip", "node2 ip"]],
  ["a template", ["fake: one", "fake: two"], ["node1 web", "node2 web"]],
  ["a monitor", ["template: base", "template: base, operations: { monitor: 5s }"], []],
  ["a ban from an idle node", ban("node2"), []],
  ["a ban from the active node", ban("node1"), ["node2 ip web"]],
  ["a node's role", [", role: witness", ""], ["node3 db idle ip job web"]],
])("selects what to check after a change of %s", (_, edit, expected) => {
  const lines = [...impactOf(edit).setupsToCheck()].map(([node, setups]) =>
    [node, ...setups.map((each) => each.resource).sort()].join(" "),
  );
  expect(lines).toEqual(expected);
});

type Answer = Omit<ResourceCheck, "resource" | "node">;

const found = (code: SetupProblem["code"], parameter = "ip"): Answer => ({
  validation: "failed",
  problems: [{ code, parameter, message: "", hint: "" }],
});
const FINE: Answer = { validation: "passed", problems: [] };
const ABSENT: Answer = { validation: "not-run", problems: [], unchecked: "offline" };
const NO_AGENT = found("AGENT_MISSING");
const NO_PARAM = found("MISSING_PARAM");

/** The last answer also stands for the remaining nodes. */
function lostBy(impact: EditImpact, answers: Answer[]): readonly string[] {
  const checks = [...impact.setupsToCheck()].flatMap(([node, setups], index) =>
    setups.map((each) => ({
      resource: each.resource,
      node,
      ...(answers[index] ?? answers.at(-1)!),
    })),
  );
  expect(checks).not.toEqual([]);
  return impact.certainOutage(checks)?.lost ?? [];
}

test.each<[string, Edit, Answer[], string[]]>([
  ["a removed parameter", NO_IP, [NO_PARAM], ["ip", "web"]],
  ["a removed parameter while a node is absent", NO_IP, [NO_PARAM, ABSENT], ["ip", "web"]],
  ["an agent that no node has", TYPO, [NO_AGENT], ["ip", "web"]],
  ["a move to a node without the agent", ban("node1"), [NO_AGENT], ["ip", "web"]],
  ["a broken member before a running one", grouped("ip, new, web"), [NO_AGENT], ["web"]],
  [
    "a rename with a mistyped interface",
    [/ip(: \{.*10.0.0.9)(.*)\[ip/s, "address$1, nic: eht0$2[address"],
    [found("INTERFACE_MISSING")],
    ["ip", "web"],
  ],
  ["a broken clone", ["agent: stateful", "agent: ocf:x:y"], [NO_AGENT], ["db", "job"]],
])("finds the outage from %s", (_, edit, answers, lost) => {
  expect(lostBy(impactOf(edit), answers)).toEqual(lost);
});

test.each<[string, Edit, Answer[]]>([
  ["a failed validation", NO_IP, [found("VALIDATION_FAILED")]],
  ["an unknown parameter", NO_IP, [found("UNKNOWN_PARAM")]],
  [
    "a required parameter that the agent does not miss",
    NO_IP,
    [{ ...NO_PARAM, validation: "passed" }],
  ],
  ["a required parameter that was never set", NO_IP, [found("MISSING_PARAM", "mac")]],
  ["no answer at all", NO_IP, [ABSENT]],
  ["an agent that one node has", TYPO, [NO_AGENT, FINE]],
  ["an agent that an absent node may have", TYPO, [NO_AGENT, ABSENT]],
  [
    "an agent that a dependency may bring to the new node",
    ["[]", "[{ resource: job, node: node1, score: -INFINITY }]"],
    [NO_AGENT],
  ],
  ["a broken last member", grouped("ip, web, new"), [NO_AGENT]],
  ["a broken resource that does not run", ["exec:/bin/idle", "lsb:idle"], [NO_AGENT]],
  [
    "a resource that the edit stops",
    ["IPaddr2", "IPadr2, meta: { target-role: Stopped }"],
    [NO_AGENT],
  ],
])("finds no certain outage in %s", (_, edit, answers) => {
  expect(lostBy(impactOf(edit), answers)).toEqual([]);
});

test.each<[Override["kind"], string, Answer[]]>([
  ["standby", "node2", [NO_AGENT, FINE]],
  ["unmanage", "site", [NO_AGENT]],
  ["stop", "site", [NO_AGENT]],
])("finds no certain outage after %s %s", (kind, target, answers) => {
  const override = { id: kind, kind, target, author: "ann", at: NOW };
  expect(lostBy(impactOf(TYPO, [override]), answers)).toEqual([]);
});
