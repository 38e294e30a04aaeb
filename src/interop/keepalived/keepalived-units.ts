import type { KeepalivedHost, Unit, VrrpInstance } from "./keepalived-model.ts";
import { vipsOf } from "./keepalived-vips.ts";

type Plain = Record<string, unknown>;

/** Each host's version of one instance. */
type Versions = Map<string, VrrpInstance>;

/** Adds a resource for each instance, and a group for the instances that move together. */
export function unitsOf(
  hosts: readonly KeepalivedHost[],
  resources: Plain,
  remarks: string[],
): Unit[] {
  const parts = synchronized(hosts).map((part) => {
    return { part, members: part.flatMap((same) => membersOf(same, resources, remarks)) };
  });
  return parts.map(({ part, members }) => {
    const present = hosts.flatMap((host) => {
      const instances = part.flatMap((same) => same.get(host.name) ?? []);
      const groups = host.groups.filter((group) =>
        instances.some(({ name }) => group.members.includes(name)),
      );
      return instances.length === 0 ? [] : [{ host: host.name, instances, groups }];
    });
    const { name } = present.flatMap(({ groups }) => groups)[0] ?? present[0]!.instances[0]!;
    const id = members.length === 1 ? members[0]! : uniqueId(name, resources);
    if (members.length > 1) resources[id] = { group: members };
    for (const { host, instances, groups } of part.length > 1 ? present : []) {
      const grouped = instances.filter((each) => groups[0]?.members.includes(each.name));
      if (grouped.length === part.length) continue;
      remarks.push(`- the members of ${id} move together, although ${host} had no such sync group`);
    }
    return {
      id,
      members,
      instances: new Map(present.map(({ host, instances }) => [host, instances])),
      groups: new Map(present.map(({ host, groups }) => [host, groups])),
    };
  });
}

/** Partitions the instances by the sync groups of all hosts. */
function synchronized(hosts: readonly KeepalivedHost[]): Versions[][] {
  const keyOf = keysOf(hosts);
  const byKey = new Map<string, Versions>();
  for (const host of hosts) {
    for (const instance of host.instances) {
      let key = keyOf(instance);
      // The check of the definition reports an address that one host has twice.
      if (byKey.get(key)?.has(host.name)) key += ` ${instance.name}`;
      byKey.set(key, (byKey.get(key) ?? new Map()).set(host.name, instance));
    }
  }
  let parts = [...byKey.values()].map((same) => [same]);
  for (const host of hosts) {
    for (const { members } of host.groups) {
      const [first, ...others] = parts.filter((part) =>
        part.some((same) => members.includes(same.get(host.name)?.name ?? "")),
      );
      first?.push(...others.flat());
      parts = parts.filter((part) => !others.includes(part));
    }
  }
  return parts;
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

function membersOf(same: Versions, resources: Plain, remarks: string[]): string[] {
  const [{ name }] = [...same.values()] as [VrrpInstance];
  const vips = vipsOf(same, remarks).map((params) => ({
    agent: "vip",
    params,
    operations: { monitor: "2s" },
  }));
  // Without addresses the notify scripts do the work, for example through a cloud API.
  return (vips.length === 0 ? [{ agent: "dummy" }] : vips).map((resource, i) => {
    const id = uniqueId(vips.length > 1 ? `${name}-${i + 1}` : name, resources);
    resources[id] = resource;
    return id;
  });
}

/** Returns a valid name that is not yet a key of `resources`. */
export function uniqueId(wanted: string, resources: Plain): string {
  const id = wanted.replace(/[^\w.-]/g, "_");
  for (let n = 1; ; n++) {
    const name = n === 1 ? id : `${id}-${n}`;
    if (resources[name] === undefined) return name;
  }
}
