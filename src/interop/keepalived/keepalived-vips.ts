import type { VirtualAddress, VrrpInstance } from "./keepalived-model.ts";

type Plain = Record<string, unknown>;

/** Each host's version of one instance. */
type Versions = ReadonlyMap<string, VrrpInstance>;

/**
 * Returns the parameters of one vip per interface and label. Parameters in which the hosts differ
 * are written per node, except for the addresses themselves.
 */
export function vipsOf(same: Versions, remarks: string[]): unknown[] {
  const versions = [...same.values()];
  const groups = new Map<string, VirtualAddress[]>();
  for (const address of allAddresses(same, remarks)) {
    const key = JSON.stringify(versions.map((each) => placeOf(address, each, versions)));
    groups.set(key, [...(groups.get(key) ?? []), address]);
  }
  return [...groups.values()].map((addresses, i) => {
    const byHost = [...same].map(([host, instance]) => {
      const seconds = instance.refresh;
      const values = {
        ip: oneOrList(addresses.map(withLength)),
        ...placeOf(addresses[0]!, instance, versions),
        announce_interval: seconds === undefined ? undefined : `${seconds}s`,
        // A route may depend on any address, so the vip that starts last adds it.
        ...(i === groups.size - 1 && {
          routes: oneOrList(instance.routes),
          rules: oneOrList(instance.rules),
        }),
      };
      return [host, values] as const;
    });
    return paramsByNode(byHost);
  });
}

/** Returns the addresses of all hosts, and reports those on which they disagree. */
function allAddresses(same: Versions, remarks: string[]): VirtualAddress[] {
  const all = [...same.values()].flatMap(({ addresses }) => addresses);
  const distinct = all.filter((address) => findIn(all, address) === address);
  for (const address of distinct) {
    for (const [host, { name, addresses }] of same) {
      const own = findIn(addresses, address);
      if (own !== undefined && withLength(own) === withLength(address)) continue;
      const had = own === undefined ? "did not have it" : `had ${withLength(own)}`;
      remarks.push(`- ${name} has ${withLength(address)} on every node, although ${host} ${had}`);
    }
  }
  return distinct;
}

function findIn(addresses: readonly VirtualAddress[], wanted: VirtualAddress) {
  return addresses.find(({ ip }) => ip.split("/")[0] === wanted.ip.split("/")[0]);
}

/** The parameters that depend on the interface of an address on one host. */
function placeOf(
  address: VirtualAddress,
  instance: VrrpInstance,
  versions: readonly VrrpInstance[],
): Plain {
  const own = findIn(instance.addresses, address) ?? address;
  const nic = own.nic ?? instance.interface;
  const isPrimary = nic === instance.interface;
  const mac = isPrimary ? instance.virtualMac : undefined;
  // Only one resource can own a virtual MAC, so labels must not split its addresses.
  const hasMac = isPrimary && versions.some(({ virtualMac }) => virtualMac !== undefined);
  return {
    nic,
    label: hasMac ? undefined : own.label,
    virtual_mac: mac,
    link_check: isPrimary && instance.ignoresLink ? "false" : undefined,
  };
}

function paramsByNode(byHost: readonly (readonly [string, Plain])[]): unknown {
  const isShared = (name: string) =>
    new Set(byHost.map(([, values]) => JSON.stringify(values[name]))).size === 1;
  const select = (values: Plain, shared: boolean) =>
    Object.entries(values).filter(
      ([name, value]) => value !== undefined && isShared(name) === shared,
    );
  const common = Object.fromEntries(select(byHost[0]![1], true));
  const own = byHost.flatMap(([host, all]) => {
    const values = select(all, false);
    if (values.length === 0) return [];
    return { rule: `#uname eq ${host}`, values: Object.fromEntries(values) };
  });
  return own.length === 0 ? common : [{ values: common }, ...own];
}

function oneOrList(items: readonly string[]): unknown {
  return items.length > 1 ? items : items[0];
}

/** Without a prefix length, keepalived uses /32 or /128. */
function withLength({ ip }: VirtualAddress): string {
  return ip.includes("/") ? ip : `${ip}/${ip.includes(":") ? 128 : 32}`;
}
