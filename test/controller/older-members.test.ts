import { expect, test } from "vitest";
import { encodeMessage } from "../../src/controller/contracts/node-message.ts";
import { FEATURES, type Feature } from "../../src/model/cluster/feature.ts";
import type { StatusReport } from "../../src/model/reports/status-report.ts";
import { NodePair } from "./node-pair.ts";

const TEXT = `cluster: two
nodes: { node1: 10.0.0.1, node2: 10.0.0.2 }
properties: { fencing-enabled: false }
`;
const RESOURCE = "resources: { r: { agent: dummy, meta: { harmless-twice: true }";
test.each<[string, string, Feature[]?]>([
  [
    "a server on its service's address",
    "services: { web: { listen: 10.0.0.100:80, servers: [10.0.0.100:8080], mode: nat } }",
    FEATURES.filter((each) => each !== "local-servers"),
  ],
  ["services", "services: { web: { listen: 10.0.0.100:80, servers: [10.0.0.11] } }"],
  ["drills", "drills: { monthly: { target: node1, schedule: monthdays=1 } }"],
  ["standing-orders", "properties: { fencing-enabled: false, standing-orders: true }"],
  ["disk, memory and load checks", "checks: { space: { disk: / } }"],
  [
    "virtual_mac",
    "resources: { v: { agent: vip, params: { ip: 10.0.0.9, nic: e, virtual_mac: 02:00:00:00:00:01 } } }",
  ],
  [
    "the agent provider-address",
    "resources: { p: { agent: provider-address, params: { kind: command, address: a, assign: b, holder: c } } }",
  ],
  [
    "the agent probe-port",
    "resources: { p: { agent: probe-port, params: { port: 61000 } } }",
    FEATURES.filter((each) => each !== "probe-port"),
  ],
  [
    "mounted in a disk check",
    "checks: { space: { disk: /, mounted: false } }",
    FEATURES.filter((each) => each !== "mounted-check"),
  ],
  ["the agent redis", "templates: { t: { agent: redis } }"],
  ["notify", `${RESOURCE}, notify: /etc/notify.sh } }`],
  ["requires", `checks: { up: { command: "true" } }\n${RESOURCE}, requires: up } }`],
])(
  "a definition with %s waits until every member can read it",
  (section, lines, features = undefined) => {
    const before = lines.startsWith("properties") ? TEXT.replace(/^properties.*\n/m, "") : TEXT;
    const text = `${before}${lines}\n`;
    const APPLY = { method: "config-apply", text, author: "ann", dryRun: true } as const;
    const pair = new NodePair(TEXT);
    pair.runFor(1_000, 10);
    expect(pair.ask("node1", APPLY)).toMatchObject({ ok: true });

    // A daemon of an earlier release lists fewer features, or none.
    const asked = pair.ask("node1", { method: "status" });
    const { dc, term } = (asked?.ok ? asked.result : {}) as StatusReport;
    const older = dc === "node1" ? "node2" : "node1";
    const empty = { revision: 1_000, attributes: {}, history: [], inFlight: [] };
    const status = { node: older, incarnation: 1, ...empty, ...(features && { features }) };
    const payload = encodeMessage({ t: "status", by: { term, acting: false }, status });
    const event = { kind: "message", node: older, incarnation: 1, payload, at: pair.now } as const;
    pair.give(dc ?? "", { kind: "peer", event });
    pair.runFor(10);
    expect(pair.ask(dc ?? "", APPLY)).toMatchObject({
      code: "UNSUPPORTED",
      message: `${older} can't read ${section} yet: the daemon there runs an earlier release`,
    });
  },
);
