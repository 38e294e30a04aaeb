import { expect, test } from "vitest";
import { loadDefinition } from "../../src/config/load-definition.ts";
import { foreignAgents } from "../../src/interop/convert/imported-agents.ts";
import type { Checker } from "./checkers/checker.ts";
import { profileOf, smallCluster, smallDefinition, statusOf } from "./small-cluster.ts";

const RESOURCES = `  far: { agent: ocf:pacemaker:remote, params: { server: 10.77.0.254 } }
  machine: { agent: dummy, meta: { remote-node: guest } }
  inner: { agent: dummy }
  box: { bundle: { podman: { image: box }, network: { control-port: 3121 }, primitive: inner } }
  dlm: { agent: ocf:pacemaker:controld }
  locks: { agent: ocf:heartbeat:lvmlockd }
  files: { agent: dummy }
  storage: { group: [dlm, locks, files] }
  storage-set: { clone: storage }
  booth: { template: site }
  after: { agent: dummy }
  beside: { agent: dummy }
  job: { agent: dummy }
templates: { site: { agent: ocf:pacemaker:booth-site } }
constraints:
  location: [{ resource: job, node: far, score: 100 }]
  order: [{ first: booth, then: after }]
  colocation: [{ resource: beside, with: booth, score: INFINITY }]
`;

function define(names: readonly string[]): string {
  const remote = "nodes: { far: { role: remote }, lone: { role: remote },";
  return smallDefinition(names, { resources: RESOURCES }).replace("nodes: {", remote);
}

test("check and import name the parts that cannot run, and simulate accepts them", () => {
  const text = define(["node1", "node2", "node3"]);
  const names = ["lone", "far", "guest", "box", "dlm", "locks", "booth"];
  const expected = names.map((name) => expect.stringContaining(`${name} cannot run`));
  const errors = loadDefinition(text).diagnostics.filter(({ severity }) => severity === "error");
  expect(errors.map(({ message }) => message)).toEqual(expected);
  const { definition, diagnostics } = loadDefinition(text, { simulation: true });
  expect(diagnostics.map(({ code }) => code)).not.toContain("UNSUPPORTED");
  expect(foreignAgents(definition!.policy)).toEqual(expected);
});

test("in a stored definition they are blocked, and neither they nor their dependents start", () => {
  const acts: string[] = [];
  const watch: Checker = {
    name: "acts",
    onRun: (_, { action, resource }) => {
      const isConnection = ["far", "guest", "box-0"].includes(resource);
      if (isConnection || /start|stop/.test(action)) acts.push(`${action} ${resource}`);
      return undefined;
    },
  };
  const { cluster } = smallCluster(1, profileOf("fencing", 3), define, { moreCheckers: [watch] });
  cluster.startAll();
  cluster.runFor(30_000);
  expect(acts.sort()).toEqual(["start job", "start machine"]);
  const { resources, transition, fencing } = statusOf(cluster);
  const blocked = resources.filter((row) => row.blocked?.code === "UNSUPPORTED");
  expect(new Set(blocked.map(({ resource }) => resource))).toEqual(
    new Set(["far", "guest", "inner", "box-0", "box-podman-0", "dlm", "locks", "booth"]),
  );
  expect([transition.state, fencing.history]).toEqual(["idle", []]);
});
