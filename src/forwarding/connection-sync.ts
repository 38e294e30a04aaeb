import { textHash } from "../core/text-hash.ts";
import { familyOf } from "./nft-names.ts";

/** The endpoint from which a node synchronizes IPVS connections with its peers. */
export interface SyncEndpoint {
  readonly cluster: string;
  /** The address of this node in the cluster, and the interface that has it. */
  readonly address: string;
  readonly interface: string;
}

export interface SyncSteps {
  /** Arguments for ipvsadm, one call each. */
  readonly calls: readonly string[];
  /** Shell commands that undo the calls. */
  readonly undo: readonly string[];
}

/**
 * Every node sends and receives: the kernel can do both at a time (net/netfilter/ipvs/ip_vs_sync.c, "master & backup
 * support at a time"), so a takeover has nothing to switch.
 */
const STATES = ["master", "backup"] as const;

/** Link-local, like the kernel's default IPv4 group 224.0.0.81. */
const GROUP_6 = "ff02::81";

/**
 * Returns the steps that configure connection synchronization, or stop it if `wanted` is undefined.
 * `running` is the output of `ipvsadm --list --daemon`, and `undone` is the previous `undo`. A sync
 * daemon that is not listed there belongs to another program, and is left alone.
 */
export function syncSteps(
  wanted: SyncEndpoint | undefined,
  running: string,
  undone: readonly string[],
): SyncSteps {
  const undo = STATES.map((state) => `ipvsadm --stop-daemon ${state}`);
  const isOurs = undo.some((line) => undone.includes(line));
  const current = [...running.matchAll(/^(\w+) sync daemon \(mcast=([^,]+), syncid=(\d+)/gm)];
  if (!isOurs && current.length > 0) return { calls: [], undo: [] };
  const id = wanted === undefined ? "" : String(syncId(wanted.cluster));
  const isAsWanted = ([, , place, number]: RegExpExecArray): boolean =>
    place === wanted?.interface && number === id;
  const kept = current.filter(isAsWanted).map(([, state]) => state);
  const stops = current
    .filter((each) => !isAsWanted(each))
    .map(([, state]) => `--stop-daemon ${state}`);
  if (wanted === undefined) return { calls: stops, undo: [] };
  const group = familyOf(wanted.address) === "ip" ? "" : ` --mcast-group ${GROUP_6}`;
  const starts = STATES.filter((state) => !kept.includes(state)).map(
    (state) =>
      `--start-daemon ${state} --mcast-interface ${wanted.interface} --syncid ${id}${group}`,
  );
  return { calls: [...stops, ...starts], undo };
}

/** 1 to 255, so that clusters in one network mostly ignore one another (ipvsadm(8), --syncid). */
function syncId(cluster: string): number {
  return (textHash(cluster) % 255) + 1;
}
