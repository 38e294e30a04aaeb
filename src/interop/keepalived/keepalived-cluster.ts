import { failbackDelay } from "../../model/definition/failback.ts";
import { alertsOf } from "./keepalived-alerts.ts";
import { OWNER } from "./keepalived-host.ts";
import type { KeepalivedHost, Unit } from "./keepalived-model.ts";
import { notifySetting } from "./keepalived-notify.ts";
import { withPort } from "./keepalived-places.ts";
import { placingOf, type Scored } from "./keepalived-scores.ts";
import type { ImportedService } from "./keepalived-services.ts";
import { selfStoppingChecks, trackingOf } from "./keepalived-tracking.ts";
import { uniqueId, unitsOf } from "./keepalived-units.ts";

type Plain = Record<string, unknown>;

/** An imported definition as plain values, with notes for the operator. */
export interface ImportedCluster {
  readonly plain: Plain;
  readonly remarks: readonly string[];
  readonly losses: readonly string[];
}

/**
 * Merges the configurations of several keepalived hosts into one definition that places addresses
 * as keepalived would. Instances with the same virtual_router_id become one resource, and a sync
 * group becomes a group.
 */
export function clusterOf(
  hosts: readonly KeepalivedHost[],
  name: string | undefined,
  addresses: ReadonlyMap<string, readonly string[]>,
): ImportedCluster {
  const remarks: string[] = [];
  const resources: Plain = {};
  const units = unitsOf(hosts, resources, remarks);
  const nodes = nodesOf(hosts, addresses, remarks);
  const tracked: Plain = {};
  const location = units.flatMap((unit) => {
    const { weights, gains } = trackingOf(unit, hosts, tracked, remarks);
    const placing = placingOf(unit.id, scoredOf(unit, gains, remarks), weights, remarks);
    const settings = { ...placing.settings, ...notifySetting(unit) };
    resources[unit.id] = { ...(resources[unit.id] as Plain), ...settings };
    return [...placing.constraints, ...bansOf(unit, hosts, remarks)];
  });
  const checks = requiredChecks(tracked, resources);
  const losses = selfStoppingChecks(tracked, checks);
  remarks.push(...losses.map((each) => `- ${each}`));
  if (JSON.stringify([resources, checks]).includes("$PACELINE_NODE")) {
    remarks.push(
      "- the hosts have different scripts, which are selected by $PACELINE_NODE: update those commands when you add or rename a node",
    );
  }
  const services = servicesIn(hosts, remarks);
  const properties = propertiesFor(Object.keys(nodes).length, remarks);
  const first = hosts.flatMap((host) => host.groups)[0]?.name ?? units[0]?.id ?? "imported";
  const alerts = alertsOf(hosts, remarks);
  return {
    plain: {
      cluster: name ?? first.toLowerCase().replace(/[^a-z0-9.-]+/g, "-"),
      nodes,
      ...(hosts.some((host) => host.instances.some(({ peers }) => peers.length > 0))
        ? { messaging: { transport: "unicast" } }
        : {}),
      properties,
      ...(Object.keys(resources).length > 0 ? { resources } : {}),
      ...(Object.keys(services).length > 0 ? { services } : {}),
      ...(Object.keys(checks).length > 0 ? { checks } : {}),
      ...(location.length > 0 ? { constraints: { location } } : {}),
      ...(Object.keys(alerts).length > 0 ? { alerts } : {}),
    },
    remarks: [...new Set(remarks)],
    losses,
  };
}

/** The cluster options for nodes that hold only addresses. */
export function propertiesFor(nodeCount: number, remarks: string[]): Plain {
  if (nodeCount <= 2) return { "no-quorum-policy": "ignore" };
  remarks.push(
    "- the last remaining node has no quorum and serves nothing; to behave like keepalived, set no-quorum-policy: ignore",
  );
  return { "no-quorum-policy": "stop" };
}

function nodesOf(
  hosts: readonly KeepalivedHost[],
  given: ReadonlyMap<string, readonly string[]>,
  remarks: string[],
): Plain {
  const nodes = new Map<string, readonly string[]>();
  for (const { name, instances } of hosts) {
    const own = instances.find(({ ownAddress }) => ownAddress !== undefined)?.ownAddress;
    nodes.set(name, given.get(name) ?? (own === undefined ? [] : [own]));
  }
  const isKnown = (address: string) => [...nodes.values()].some((each) => each.includes(address));
  for (const [name, addresses] of given) {
    if (nodes.has(name)) continue;
    nodes.set(name, addresses);
    remarks.push(`- import the file of ${name} as well, for its priorities: ${name}=FILE`);
  }
  const peers = new Set(hosts.flatMap((host) => host.instances.flatMap((each) => each.peers)));
  const isComplete = hosts.length > 1 && hosts.length >= peers.size;
  for (const address of isComplete ? [] : [...peers].filter((each) => !isKnown(each))) {
    const name = `node-${address.replace(/[^\da-f]+/gi, "-")}`;
    nodes.set(name, [address]);
    remarks.push(
      `- ${name} is known only by its address: import its file as well, for its priorities`,
    );
  }
  if (nodes.size === 1 && hosts.some(({ instances }) => instances.length > 0)) {
    remarks.push("- only one host was imported: add the files of the other hosts: NAME=FILE");
  }
  const without = [...nodes].filter(([, { length }]) => length === 0).map(([name]) => name);
  if (without.length > 0)
    remarks.push(`- give addresses: ${without.join(", ")} (--address NODE=ADDRESS)`);
  return Object.fromEntries(
    [...nodes].map(([name, addresses]) => {
      return [name, addresses.length === 1 ? addresses[0] : { addresses }];
    }),
  );
}

function delayOf(failback: string): number {
  return failbackDelay(failback) ?? 0;
}

/** Scores each host as if all its checks passed. */
function scoredOf(unit: Unit, gains: ReadonlyMap<string, number>, remarks: string[]): Scored[] {
  const common = Math.min(...[...unit.instances.keys()].map((node) => gains.get(node) ?? 0));
  return [...unit.instances].map(([node, instances]) => {
    const priorities = instances.map((each) => each.priority);
    const highest = Math.max(...priorities);
    if (priorities.some((each) => each !== highest)) {
      remarks.push(
        `- the members of ${unit.id} had different priorities on ${node}; ${highest} is used`,
      );
    }
    const priority = Math.min(highest + (gains.get(node) ?? 0), Math.max(highest, OWNER - 1));
    if (priority < highest + (gains.get(node) ?? 0)) {
      remarks.push(
        `- keepalived limited the priority of ${unit.id} on ${node} to ${priority}; a failed check now lowers it by its full weight`,
      );
    }
    // A sync group fails back after the longest delay of its instances.
    const failbacks = instances.map(({ failback }) => failback);
    const failback = failbacks.reduce((a, b) => (delayOf(b) > delayOf(a) ? b : a));
    return { node, priority: priority - common, failback };
  });
}

function bansOf({ id, instances }: Unit, hosts: readonly KeepalivedHost[], remarks: string[]) {
  return hosts
    .filter(({ name }) => !instances.has(name))
    .map(({ name }) => {
      remarks.push(
        `- ${id} never runs on ${name}, which has no instance with its virtual_router_id`,
      );
      return { resource: id, node: name, score: "-INFINITY" };
    });
}

/** Returns the checks that at least one resource requires. */
function requiredChecks(checks: Plain, resources: Plain): Plain {
  const used = new Set(
    Object.values(resources).flatMap((resource) => {
      const { requires = [] } = resource as { readonly requires?: unknown };
      if (typeof requires === "string") return requires;
      return Array.isArray(requires) ? requires : Object.keys(requires as Plain);
    }),
  );
  return Object.fromEntries(Object.entries(checks).filter(([name]) => used.has(name)));
}

/**
 * Collects the services of all hosts, and names each after its port and the instance that holds its
 * address. If the hosts disagree, the first one's settings apply.
 */
function servicesIn(hosts: readonly KeepalivedHost[], remarks: string[]): Plain {
  const keyOf = ({ address, port, settings }: ImportedService) =>
    `${address} ${port} ${settings["protocol"]}`;
  const instances = hosts.flatMap((host) => host.instances);
  const all = hosts.flatMap((host) =>
    host.services.map((each) => ({ ...each, host: host.name, key: keyOf(each) })),
  );
  const services: Plain = {};
  for (const key of new Set(all.map((each) => each.key))) {
    const versions = all.filter((each) => each.key === key);
    const { address, port, settings, host } = versions[0]!;
    const owner = instances.find(({ addresses }) =>
      addresses.some(({ ip }) => ip.split("/")[0] === address),
    );
    const name = uniqueId(`${owner?.name ?? "service"}-${port}`, services);
    services[name] = { listen: withPort(address, port), ...settings };
    if (owner === undefined) {
      remarks.push(`- no vrrp_instance has ${address}; the cluster adds that address to one node`);
    }
    for (const other of versions) {
      const different = Object.keys({ ...settings, ...other.settings }).filter(
        (each) => JSON.stringify(settings[each]) !== JSON.stringify(other.settings[each]),
      );
      if (different.length === 0) continue;
      remarks.push(
        `- service ${name} has the settings of ${host}; a virtual_server of ${other.host} differs in: ${different.join(", ")}`,
      );
    }
    for (const other of hosts.filter((each) => !versions.some((one) => one.host === each.name))) {
      remarks.push(`- every node forwards service ${name}, although ${other.name} did not`);
    }
  }
  return services;
}
