import type { StatusReport } from "../../../src/model/reports/status-report.ts";
import type { Checker } from "../checkers/checker.ts";
import type { ClusterRun } from "../cluster-simulation.ts";
import type { SimulatedHost } from "../simulated-host.ts";
import type { LinkCase } from "./link-cases.ts";
import { linkCluster, ownersOf, SERVICE, startSettled } from "./link-cluster.ts";
import { shutDown } from "./link-trial.ts";

/** Two data nodes and a witness, which is the DC. The link between the data nodes is the one that breaks. */
export const TWO_SITES: LinkCase = {
  ...{ id: 1, nodes: 3, server: 1, subject: 2, intervalMs: 500, event: "none" },
  ...{ policy: "stop", fencing: "device", witness: "dc", service: "single" },
  cuts: [
    [1, 2],
    [2, 1],
  ],
};

type Hosts = [SimulatedHost, SimulatedHost, SimulatedHost, SimulatedHost, SimulatedHost];

const BOOT_MS = 500;

/** Longer than a grace period, a fencing and a boot, several times over. */
export const LASTING_MS = 60_000;

/** A running cluster for a scripted test. `hosts` are in the order of the pattern: the DC first, then the server. */
export function linkScenario(
  changes: Partial<LinkCase> = {},
  more: Omit<ClusterRun, "seed" | "profile"> = {},
) {
  const each = { ...TWO_SITES, ...changes };
  /** The nodes that lost power, and those that started the service, since the cluster settled. */
  const losses: string[] = [];
  const starts: string[] = [];
  const counter: Checker = {
    name: "counter",
    onPowerOff: ({ name }) => void losses.push(name),
    onActive: ({ name }, thing, isActive) =>
      void (isActive && thing === SERVICE && starts.push(name)),
  };
  const site = linkCluster(each, [counter], { traceLimit: 50_000, ...more });
  const { cluster } = site;
  startSettled(site, each);
  starts.length = 0;
  const namesOf = (hosts: readonly SimulatedHost[]) => hosts.map(({ name }) => name);
  return {
    cluster,
    hosts: site.names.map((name) => cluster.host(name)) as Hosts,
    strike: site.strike,
    losses,
    starts,
    owners: () => namesOf(ownersOf(cluster)),
    membersOf: (host: SimulatedHost) => cluster.observe(host)?.members,
    boot: (host: SimulatedHost) => cluster.power.pressButton(host.name, BOOT_MS),
    shutDown(host: SimulatedHost): void {
      shutDown(cluster, host);
      losses.pop();
    },
    cut(host: SimulatedHost, others: readonly SimulatedHost[]): void {
      cluster.network.cutBetween([host.name], namesOf(others), cluster.links);
      cluster.network.cutBetween(namesOf(others), [host.name], cluster.links);
    },
    mend(host: SimulatedHost, others: readonly SimulatedHost[]): void {
      cluster.network.mendBetween([host.name], namesOf(others), cluster.links);
    },
    statusOn(host: SimulatedHost): StatusReport {
      let report: StatusReport | undefined;
      host.request({ method: "status" }, (reply) => {
        if (reply.ok) report = reply.result as StatusReport;
      });
      if (!cluster.runUntil(() => report !== undefined, 5_000, 10))
        throw new Error(`${host.name} gives no status`);
      return report!;
    },
  };
}

/** The third node is off, and its link to the server is broken. */
export function beforeBoot(...options: Parameters<typeof linkScenario>) {
  const site = linkScenario(...options);
  const [dc, server, other] = site.hosts;
  site.shutDown(other);
  site.strike();
  return { ...site, dc, server, other };
}

export function withWaitingNode(...options: Parameters<typeof linkScenario>) {
  const site = beforeBoot(...options);
  site.boot(site.other);
  site.cluster.runFor(10_000);
  return site;
}

/** Starts a resource as a unit does that is enabled at boot. */
export function startByInit({ world }: SimulatedHost, resource: string): void {
  const agent = { class: "ocf", provider: "paceline", type: "dummy" };
  const command = { runId: 0, agent, action: "start", resource, timeoutMs: 1_000 };
  world.run({ ...command, env: {}, params: {} }, () => undefined);
}
