import { describe, expect, test } from "vitest";
import { checkPresence } from "../../src/config/checks/agent-presence-checks.ts";
import { checkPromotables } from "../../src/config/checks/promotable-checks.ts";
import { loadDefinition } from "../../src/config/load-definition.ts";
import { SourceText } from "../../src/config/yaml/source-text.ts";
import { parseMetaData } from "../../src/lrm/ocf-metadata.ts";
import { formatAgentName } from "../../src/model/agents/agent-name.ts";

const INSTALLED = ["ocf:heartbeat:pgsql", "ocf:heartbeat:redis", "ocf:pacemaker:ping"];

function load(resources: string) {
  const text = `cluster: edge
nodes: { node1: 10.0.0.1, node2: 10.0.0.2, node3: 10.0.0.3 }
resources: { ${resources} }
`;
  const { definition, agentUses = [] } = loadDefinition(text, { file: "cluster.yaml" });
  return { policy: definition!.policy, agentUses, source: new SourceText(text) };
}

describe("agents that are not installed", () => {
  const missing = (agents: readonly string[], isNode: boolean): string[] => {
    const { agentUses, source } = load(agents.map((a, i) => `r${i}: { agent: "${a}" }`).join(", "));
    const host = {
      isNode,
      isInstalled: (agent: Parameters<typeof formatAgentName>[0]) =>
        INSTALLED.includes(formatAgentName(agent)),
      names: () => INSTALLED,
    };
    return checkPresence(agentUses, host, source).map(({ message, hint }) => `${message}; ${hint}`);
  };

  test("a slip is found everywhere", () => {
    const agents = ["ocf:heartbeat:pgsqll", "ocf:heartbeat:ping", "ocf:heartbeat:redis"];
    expect(missing(agents, false)).toEqual([
      "ocf:heartbeat:pgsqll is not installed on this host (r0); did you mean ocf:heartbeat:pgsql?",
      "ocf:heartbeat:ping is not installed on this host (r1); did you mean ocf:pacemaker:ping?",
    ]);
  });

  test("what a node lacks is one warning; another host need not have it", () => {
    const agents = ["ocf:heartbeat:Filesystem", "ocf:heartbeat:Filesystem", "dummy"];
    expect(missing(agents, true)).toEqual([
      "ocf:heartbeat:Filesystem is not installed on this host (r0, r1); " +
        "install the package resource-agents on every node that may run it",
    ]);
    expect(missing(agents, false)).toEqual([]);
  });
});

describe("agents that want to be notified", () => {
  const xml = `<resource-agent name="x"><actions><action name="notify"/></actions></resource-agent>`;
  const read = parseMetaData(xml);
  const warned = (resources: string): string[] => {
    const { policy, agentUses, source } = load(resources);
    const metaDataOf = (name: string) =>
      read.ok && name === "ocf:heartbeat:pgsql" ? read.metaData : undefined;
    return checkPromotables(policy, agentUses, metaDataOf, source).map(({ message }) => message);
  };

  test.each([
    ["promotable: true", 1],
    ["promotable: true, notify: true", 0],
    ["promotable: true, notify: false", 1],
    ["clone-max: 2", 0],
  ])("in a clone with %s: %i", (meta, count) => {
    const db = "db: { agent: ocf:heartbeat:pgsql }, ip: { agent: dummy }";
    expect(warned(`${db}, set: { clone: db, meta: { ${meta} } }`)).toHaveLength(count);
    const group = `${db}, g: { group: [ip, db] }, set: { clone: g, meta: { ${meta} } }`;
    expect(warned(group)).toHaveLength(count);
  });
});

test.each([
  ["ocf:heartbeat:redis", "promotable: true, notify: true", ["AGENT_LOSES_DATA"]],
  ["ocf:redis", "promotable: yes", ["AGENT_LOSES_DATA"]],
  ["ocf:heartbeat:mariadb", "promotable: true, notify: true", ["AGENT_LOSES_DATA"]],
  ["ocf:heartbeat:redis", "clone-max: 2", []],
  ["ocf:paceline:redis", "promotable: true, notify: true", []],
])("the data-loss warning for %s with %s, whether or not it is installed", (agent, meta, codes) => {
  const resources = `db: { agent: ${agent} }, set: { clone: db, meta: { ${meta} } }`;
  const { policy, agentUses, source } = load(resources);
  const found = checkPromotables(policy, agentUses, () => undefined, source);
  expect(found.map(({ code }) => code)).toEqual(codes);
});

test("a rule that asks for almost the name of a node attribute is a slip", () => {
  const warned = (rule: string) => {
    const text = `cluster: edge
nodes: { node1: { addresses: [10.0.0.1], attributes: { rack: a } }, node2: 10.0.0.2, node3: 10.0.0.3 }
resources: { r: { agent: dummy }, p: { agent: ocf:pacemaker:ping } }
checks: { gateway: { ping: 10.0.0.254 } }
constraints: { location: [ { resource: r, rule: "${rule}", score: 5 } ] }
`;
    return loadDefinition(text)
      .diagnostics.filter(({ code }) => code === "UNKNOWN_ATTRIBUTE")
      .map(({ hint, at }) => `${at?.column} ${hint}`);
  };
  expect(warned("rakk eq a or rakk eq b")).toEqual(["50 did you mean rack?"]);
  expect(warned("not_defined gatway")).toEqual(["62 did you mean gateway?"]);
  expect(warned("pingd gt 0 and rack eq a and #uname ne node1 and by-hand eq 1")).toEqual([]);
});

test.each([
  ["", "first: as, then: bs", 1],
  ["meta: { interleave: true }", "first: as, then: bs", 0],
  ["", "first: as, then: bs, kind: Optional", 0],
  ["", "first: as, then: c", 0],
])("ordered clones, the second with %j, %s: %i warning", (meta, order, count) => {
  const { diagnostics } = loadDefinition(`cluster: edge
nodes: { node1: 10.0.0.1, node2: 10.0.0.2, node3: 10.0.0.3 }
resources: { a: { agent: dummy }, b: { agent: dummy }, c: { agent: dummy }, as: { clone: a }, bs: { clone: b, ${meta} } }
constraints: { order: [ { ${order} } ] }
`);
  expect(diagnostics.filter(({ code }) => code === "CLONE_RESTARTS")).toHaveLength(count);
});

test.each([
  ["gateway lt 1", []],
  ["gateway: defined #uname", []],
  [
    "#uname eq node1",
    [
      "check gateway has no effect: no resource requires it, and no rule uses its attribute gateway",
    ],
  ],
])("a check is worth its pings where a rule asks for it: %s", (rule, expected) => {
  const { diagnostics } = loadDefinition(`cluster: edge
nodes: { node1: 10.0.0.1, node2: 10.0.0.2, node3: 10.0.0.3 }
resources: { r: { agent: dummy } }
checks: { gateway: { ping: 10.0.0.254 } }
constraints: { location: [ { resource: r, rule: "${rule}" ${rule.includes(":") ? "" : ", score: 5"} } ] }
`);
  const found = diagnostics.filter(({ code }) => code === "CHECK_UNUSED");
  expect(found.map(({ message }) => message)).toEqual(expected);
});
