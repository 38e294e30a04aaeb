/** The kernel's view of one DRBD resource, in the terms of drbdsetup(8). Of several volumes or peers, the worst counts. */
export interface DrbdState {
  readonly isPrimary: boolean;
  readonly isSuspended: boolean;
  readonly connection: string;
  readonly disk: string;
  readonly peerDisk: string;
  readonly minors: readonly string[];
  /** While this copy is resynchronised: the share that is in sync, in percent. */
  readonly progress?: number;
}

type Fields = ReadonlyMap<string, string>;

/** An unlisted state is transient, and ranks lowest. */
const DISKS_WORST_FIRST = [
  "DUnknown",
  "Diskless",
  "Failed",
  "Inconsistent",
  "Outdated",
  "Consistent",
  "UpToDate",
];

/** Parses `drbdsetup events2 --now --statistics`. Returns undefined if the output is incomplete. */
export function parseDrbdStates(text: string): Map<string, DrbdState> | undefined {
  if (!/^exists -$/m.test(text)) return undefined;
  const objects = [...text.matchAll(/^exists (\S+) (name:.*)$/gm)].map(
    ([, kind = "", rest = ""]): Fields => {
      const pairs = [...rest.matchAll(/([^\s:]+):(\S*)/g)].map(
        ([, key = "", value = ""]) => [key, value] as const,
      );
      return new Map([...pairs, ["kind", kind]]);
    },
  );
  const names = new Set(objects.map((each) => each.get("name")!));
  // A diskless client of DRBD 9 has no copy.
  for (const each of objects) if (each.get("client") === "yes") names.delete(each.get("name")!);
  return new Map(
    [...names].map((name) => [name, stateOf(objects.filter((each) => each.get("name") === name))]),
  );
}

function stateOf(objects: readonly Fields[]): DrbdState {
  const all = (kind: string, key: string): string[] =>
    objects.flatMap(
      (each) =>
        (each.get("kind") === kind && each.get("peer-client") !== "yes" && each.get(key)) || [],
    );
  const sum = (kind: string, key: string): number =>
    all(kind, key).reduce((total, each) => total + Number(each), 0);
  const connections = all("connection", "connection");
  const replications = all("peer-device", "replication");
  const isTarget = replications.some((each) => /^(SyncTarget|PausedSyncT)$/.test(each));
  const connection =
    connections.find((each) => each !== "Connected") ?? connections[0] ?? "StandAlone";
  const missing = sum("peer-device", "out-of-sync") / (sum("device", "size") || 1);
  return {
    isPrimary: all("resource", "role").includes("Primary"),
    isSuspended: all("resource", "suspended").some((each) => each !== "no"),
    connection:
      connection === "Connected" && replications.includes("Off") ? "Connecting" : connection,
    disk: worst(all("device", "disk")) ?? "Diskless",
    peerDisk: worst(all("peer-device", "peer-disk")) ?? "DUnknown",
    minors: all("device", "minor"),
    ...(isTarget && { progress: Math.max(0, Math.floor(100 * (1 - missing))) }),
  };
}

/** The states from Connected onwards in drivers/block/drbd/drbd_strings.c. */
const CONNECTED =
  /^(Connected|(StartingSync|WFBitMap|PausedSync|Verify)[ST]|WFSyncUUID|Sync(Source|Target)|Ahead|Behind)$/;

/** Parses the /proc/drbd of DRBD 8.4. Returns undefined if none of the devices is configured. */
export function parseProcDrbd(text: string, minors: readonly string[]): DrbdState | undefined {
  const devices = [
    ...text.matchAll(/^ *(\d+): cs:(\w+) ro:(\w+)\/\w+ ds:(\w+)\/(\w+) . (.)/gm),
  ].filter(([, minor]) => minors.includes(minor!));
  if (devices.length === 0) return undefined;
  const column = (index: number): string[] => devices.map((each) => each[index]!);
  return {
    isPrimary: column(3).includes("Primary"),
    isSuspended: column(6).includes("s"),
    connection: column(2).find((each) => !CONNECTED.test(each)) ?? "Connected",
    disk: worst(column(4))!,
    peerDisk: worst(column(5))!,
    minors: column(1),
  };
}

function worst(disks: readonly string[]): string | undefined {
  return disks.toSorted((a, b) => DISKS_WORST_FIRST.indexOf(a) - DISKS_WORST_FIRST.indexOf(b))[0];
}

export function isConnected({ connection }: DrbdState): boolean {
  return connection === "Connected";
}

export function isInSync(state: DrbdState): boolean {
  return isConnected(state) && state.disk === "UpToDate" && state.peerDisk === "UpToDate";
}

/** Whether the last handshake ended in a split brain. Only the kernel's log shows that. */
export function hasSplitBrain(kernelLog: string, { minors }: DrbdState): boolean {
  const lines = kernelLog.split("\n");
  return minors.some((minor) => {
    const pattern = new RegExp(`\\bdrbd${Number(minor)}\\b.*(drbd_sync_handshake|but unresolved)`);
    return lines.findLast((line) => pattern.test(line))?.includes("Split-Brain");
  });
}
