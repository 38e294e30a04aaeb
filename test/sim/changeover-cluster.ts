import { expect } from "vitest";
import type { ApplyReport } from "../../src/model/reports/control.ts";
import { asked, powerControllers, profileOf, smallCluster, statusOf } from "./small-cluster.ts";

export const STOP_MS = 8_000;

export interface Setup {
  readonly resources: readonly string[];
  readonly order?: string;
  readonly witness?: string;
  readonly properties?: string;
  readonly defaults?: string;
}

/** A resource that writes to `thing`. */
export function writer(id: string, thing: string, more = ""): string {
  return `${id}: { agent: dummy, params: { state: /${thing} }, ${more} }`;
}

const NAMES = ["node1", "node2", "node3"];

/** All resources prefer node1 and then node2, except those whose names end in 2. The idle node3 is the DC. */
function textOf({ resources, order = "", witness, properties = "", defaults }: Setup): string {
  const nodes = NAMES.map((name, index) => {
    const scores = `master-a: ${9 - index}, master-b: ${9 - index}`;
    const role = name === witness ? "witness" : "full";
    return `  ${name}: { addresses: [10.77.0.${index + 1}], role: ${role}, attributes: { ${scores} } }`;
  });
  return `cluster: sim
nodes:
${nodes.join("\n")}
messaging: { transport: unicast, advert-interval: 500ms }
properties: { symmetric-cluster: false, ${properties} }
${defaults === undefined ? "" : `defaults: { resource: { ${defaults} } }\n`}resources:
  other: { agent: dummy, operations: { monitor: { interval: 1s } } }
  idle2: { agent: dummy }
  ${resources.join("\n  ")}
constraints:
  location:
    - { pattern: "[^2]$", node: node1, score: 100 }
    - { pattern: ".", node: node2, score: 10 }
  order: [ ${order} ]
fencing:
  devices:
${powerControllers(NAMES)}`;
}

/** A running cluster with slow stops. `events` has each operation, and again with `ended` in front. */
export function changeoverCluster(setup: Setup) {
  const { cluster } = smallCluster(1, profileOf("calm", 3), () => textOf(setup));
  cluster.startAll();
  cluster.runFor(12_000);
  const events: string[] = [];
  for (const { world, name } of cluster.hosts) {
    const { onOutcome } = world;
    world.onRun = ({ action, resource }) => {
      events.push(`${action} ${resource} ${name}`);
      world.latencyMin = action === "stop" && resource !== "other" ? STOP_MS : 2;
    };
    world.onOutcome = (command, outcome) => {
      events.push(`ended ${command.action} ${command.resource} ${name}`);
      onOutcome(command, outcome);
    };
  }
  return {
    cluster,
    events,
    apply(next: Setup): ApplyReport {
      const reply = asked(cluster, { method: "config-apply", text: textOf(next), author: "ann" });
      expect(reply).toMatchObject({ ok: true });
      return (reply as { result: ApplyReport }).result;
    },
    /** Waits for the events, and checks the order of their first occurrences. */
    expectInOrder(expected: readonly string[]): void {
      cluster.runUntil(() => expected.every((each) => events.includes(each)), 60_000);
      expect([...new Set(events)].filter((each) => expected.includes(each))).toEqual(expected);
    },
    row: (id: string) => statusOf(cluster).resources.find((each) => each.id === id),
  };
}
