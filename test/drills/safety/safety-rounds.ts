import type { Random } from "../../../src/core/random.ts";
import type { DrillKind } from "../drill-kinds.ts";
import { GRACE_MS, nodeNames } from "./safety-definition.ts";
import { FAULTS, type FaultName, pick } from "./safety-faults.ts";

export type Operation = "start" | "stop" | "fencing";

export interface PlannedFault {
  readonly name: FaultName;
  /** A node's name, `holder` (of `db`), `dc`, or `actor`: the node that carries out the operation. */
  readonly target: string;
  /** The operation that triggers it. Without one it begins with the round. */
  readonly during?: Operation;
  readonly ms: number;
  readonly seed: number;
}

/** These get a node fenced if they outlast the grace period. */
const NODE_LOSSES: readonly FaultName[] = [
  "isolation",
  "partition",
  "one-way",
  "frozen-machine",
  "frozen-daemon",
  "daemon-away",
  "power-cut",
];

/** Draws one fault that opens a round, and two that are timed to hit the operations that follow. */
export function drawRound(kind: DrillKind, random: Random): PlannedFault[] {
  const names = faultsOf(kind);
  const anyNode = (): string => pick(nodeNames(kind), random);
  const anyLength = (): number => 300 + random.below(3 * GRACE_MS);
  const losesNode = random.below(3) > 0;
  const opening: PlannedFault = {
    name: pick(losesNode ? NODE_LOSSES : names, random),
    target: pick(["holder", "holder", "dc", anyNode()], random),
    ms: losesNode ? (kind.watchdog ? 5 : 2) * GRACE_MS + random.below(2 * GRACE_MS) : anyLength(),
    seed: random.below(2 ** 31),
  };
  const timed = (during: Operation): PlannedFault => ({
    name: pick(names, random),
    target: pick(["actor", "actor", "dc", anyNode()], random),
    during,
    ms: anyLength(),
    seed: random.below(2 ** 31),
  });
  const first = losesNode && !kind.watchdog ? "fencing" : "stop";
  return [opening, timed(first), timed(pick([first, "start", "start", "stop"], random))];
}

export function describePlanned({ name, target, during, ms }: PlannedFault): string {
  return `${name} of ${target}${during === undefined ? "" : ` during a ${during}`} (${ms} ms)`;
}

function faultsOf(kind: DrillKind): FaultName[] {
  return (Object.keys(FAULTS) as FaultName[]).filter((name) => {
    if (name === "arbiter-away") return kind.arbiter;
    return !(name.startsWith("device-") && (kind.watchdog || kind.lyingDevices));
  });
}
