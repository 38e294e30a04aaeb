import { failbackDelay } from "../../model/definition/failback.ts";
import { vipsOf } from "./keepalived-addresses.ts";
import { alertsOf } from "./keepalived-alerts.ts";
import type { KeepalivedHost, Unit, VrrpInstance } from "./keepalived-model.ts";
import { notifySetting } from "./keepalived-notify.ts";
import { placingOf, type Scored } from "./keepalived-scores.ts";
import { trackedOf } from "./keepalived-tracking.ts";

type Plain = Record<string, unknown>;

/** An imported definition as plain values, with notes for the operator. */
export interface ImportedCluster {
  readonly plain: Plain;
  readonly remarks: readonly string[];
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
  const units = unitsOf(hosts, resources);
  const nodes = nodesOf(hosts, addresses, remarks);
  const location = units.flatMap((unit) => {
    const placing = placingOf(
      unit.id,
      scoredOf(unit, hosts),
      trackedOf(unit, hosts, remarks),
      remarks,
    );
    const notify = notifySetting(unit, hosts, remarks);
    resources[unit.id] = { ...(resources[unit.id] as Plain), ...placing.settings, ...notify };
    return placing.constraints;
  });
  const checks = checksOf(hosts, resources);
  const services = servicesIn(hosts, remarks);
  const isPair = Object.keys(nodes).length <= 2;
  if (!isPair) {
    remarks.push(
      "- the last remaining node has no quorum and serves nothing; to behave like keepalived, set no-quorum-policy: ignore",
    );
  }
  const first = hosts.flatMap((host) => host.groups)[0]?.name ?? units[0]?.id ?? "imported";
  const alerts = alertsOf(hosts);
  return {
    plain: {
      cluster: name ?? first.toLowerCase().replace(/[^a-z0-9.-]+/g, "-"),
      nodes,
      ...(hosts.some((host) => host.instances.some(({ peers }) => peers.length > 0))
        ? { messaging: { transport: "unicast" } }
        : {}),
      properties: isPair
        ? { "no-quorum-policy": "ignore" }
        : { "no-quorum-policy": "stop", "fencing-enabled": "false" },
      ...(Object.keys(resources).length > 0 ? { resources } : {}),
      ...(Object.keys(services).length > 0 ? { services } : {}),
      ...(Object.keys(checks).length > 0 ? { checks } : {}),
      ...(location.length > 0 ? { constraints: { location } } : {}),
      ...(Object.keys(alerts).length > 0 ? { alerts } : {}),
    },
    remarks: [...new Set(remarks)],
  };
}

/**
 * Matches instances across hosts by router id and address family, not by name. A router id is
 * unique only per interface (keepalived.conf(5), virtual_router_id), so repeated ids are
 * distinguished by their addresses.
 */
function keysOf(hosts: readonly KeepalivedHost[]): (instance: VrrpInstance) => string {
  const numberOf = ({ addresses, routerId, name }: VrrpInstance): string => {
    return `${routerId || name}/${addresses[0]?.ip.includes(":") === true ? 6 : 4}`;
  };
  const repeated = new Set(
    hosts.flatMap(({ instances }) => {
      const numbers = instances.map(numberOf);
      return numbers.filter((number, at) => numbers.indexOf(number) !== at);
    }),
  );
  return (instance) => {
    const number = numberOf(instance);
    if (!repeated.has(number)) return number;
    const [address = instance.name] = instance.addresses.map(({ ip }) => ip.split("/")[0]!).sort();
    return `${number} ${address} ${address.startsWith("fe80:") ? instance.interface : ""}`;
  };
}

interface UnitParts {
  readonly name: string;
  readonly group: string | undefined;
  readonly members: string[];
  readonly instances: Map<string, VrrpInstance[]>;
}

function unitsOf(hosts: readonly KeepalivedHost[], resources: Plain): Unit[] {
  const keyOf = keysOf(hosts);
  const byKey = new Map<string, Map<string, VrrpInstance>>();
  for (const host of hosts) {
    for (const instance of host.instances) {
      const key = keyOf(instance);
      byKey.set(key, (byKey.get(key) ?? new Map()).set(host.name, instance));
    }
  }
  const groupOf = new Map<string, string>();
  for (const { name, members } of hosts.flatMap((host) => host.groups)) {
    for (const member of members) groupOf.set(member, name);
  }
  const parts = new Map<string, UnitParts>();
  for (const same of byKey.values()) {
    const [[, first]] = [...same] as [[string, VrrpInstance]];
    const group = groupOf.get(first.name);
    const name = group ?? first.name;
    // A group may have the name of an instance.
    const key = `${group === undefined} ${name}`;
    const part: UnitParts = parts.get(key) ?? { name, group, members: [], instances: new Map() };
    part.members.push(...membersOf(same, resources));
    for (const [host, instance] of same) {
      part.instances.set(host, [...(part.instances.get(host) ?? []), instance]);
    }
    parts.set(key, part);
  }
  return [...parts.values()].map(({ name, group, members, instances }) => {
    const id = members.length === 1 ? members[0]! : uniqueId(name, resources);
    if (members.length > 1) resources[id] = { group: members };
    return { id, group, members, instances };
  });
}

function membersOf(same: ReadonlyMap<string, VrrpInstance>, resources: Plain): string[] {
  const [first] = [...same.values()] as [VrrpInstance];
  if (first.addresses.length === 0) {
    // The notify scripts do the work, for example by moving an address through a cloud API.
    const id = uniqueId(first.name, resources);
    resources[id] = { agent: "dummy" };
    return [id];
  }
  return vipsOf(same).map(({ suffix, params }) => {
    const id = uniqueId(`${first.name}${suffix}`, resources);
    resources[id] = { agent: "vip", params, operations: { monitor: "2s" } };
    return id;
  });
}

function uniqueId(wanted: string, resources: Plain): string {
  const id = wanted.replace(/[^\w.-]/g, "_");
  for (let n = 1; ; n++) {
    const name = n === 1 ? id : `${id}-${n}`;
    if (resources[name] === undefined) return name;
  }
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

function scoredOf(unit: Unit, hosts: readonly KeepalivedHost[]): Scored[] {
  return hosts.flatMap(({ name }) => {
    const instances = unit.instances.get(name) ?? [];
    if (instances.length === 0) return [];
    const priority = Math.max(...instances.map((each) => each.priority));
    // A sync group fails back after the longest delay of its instances.
    const failbacks = instances.map(({ failback }) => failback);
    const failback = failbacks.reduce((a, b) => (delayOf(b) > delayOf(a) ? b : a));
    return [{ node: name, priority, failback }];
  });
}

/** Returns the checks that at least one resource requires. */
function checksOf(hosts: readonly KeepalivedHost[], resources: Plain): Plain {
  const used = new Set(
    Object.values(resources).flatMap((resource) => {
      const { requires = [] } = resource as { readonly requires?: unknown };
      if (typeof requires === "string") return requires;
      return Array.isArray(requires) ? requires : Object.keys(requires as Plain);
    }),
  );
  const checks: Plain = {};
  for (const host of hosts) {
    for (const [name, { settings }] of host.checks) {
      if (used.has(name)) checks[name] ??= settings;
    }
  }
  return checks;
}

/**
 * Names each service after its port and the instance that holds its address. The first host's
 * services apply to all.
 */
function servicesIn(hosts: readonly KeepalivedHost[], remarks: string[]): Plain {
  const [first, ...others] = hosts.filter((host) => host.services.length > 0);
  const services: Plain = {};
  for (const { address, port, settings } of first?.services ?? []) {
    const owner = first?.instances.find(({ addresses }) =>
      addresses.some(({ ip }) => ip.split("/")[0] === address),
    );
    const name = uniqueId(`${owner?.name ?? "service"}-${port}`, services);
    const listen = address.includes(":") ? `[${address}]:${port}` : `${address}:${port}`;
    services[name] = { listen, ...settings };
  }
  const own = JSON.stringify(first?.services);
  const different = others.filter((host) => JSON.stringify(host.services) !== own);
  if (first !== undefined && different.length > 0) {
    const names = different.map(({ name }) => name).join(", ");
    remarks.push(`- the services are those of ${first.name}; ${names} had others`);
  }
  return services;
}
