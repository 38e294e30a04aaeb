import type { Random } from "../../src/core/random.ts";
import type { Millis } from "../../src/core/units.ts";

const DEPARTURES = ["shutdown", "shutdown", "power-cut", "power-cut", "crash", "stop"] as const;
const INTERLUDES = [
  ...(["edit", "edit", "job", "standby", "standby", "node-maintenance", "db-maintenance"] as const),
  ...(["split", "split", "restart", "fence", "refusal"] as const),
];

export interface OutageEvent {
  readonly kind: (typeof DEPARTURES)[number] | (typeof INTERLUDES)[number] | "boot";
  readonly node: string;
  /** For a boot or a split: how long the node's link stays down. */
  readonly linkDownMs: Millis;
  /** For a boot or a split: how long the node cannot reach the tie-breaker. */
  readonly tieBreakerDownMs?: Millis;
  /** The time until the next event. Without one, the operator attends to the cluster until it settles. */
  readonly pauseMs?: Millis;
}

/** Draws one outage: some or all nodes go down and return in any order, with other work in between. */
export function drawOutage(
  names: readonly string[],
  random: Random,
  hasTieBreaker = false,
): OutageEvent[] {
  const events: OutageEvent[] = [];
  const down = new Set<string>();
  const up = (): string[] => names.filter((name) => !down.has(name));
  const add = (kind: OutageEvent["kind"], node: string): void => {
    const isCut = kind === "split" || (kind === "boot" && random.below(3) === 0);
    const linkDownMs = isCut ? 1_000 + random.below(24_000) : 0;
    const haste = random.below(3) === 0 ? { pauseMs: Math.round(8_000 * random.next() ** 2) } : {};
    const losesTieBreaker =
      hasTieBreaker && ["split", "boot"].includes(kind) && random.below(2) === 0;
    const loss = losesTieBreaker ? { tieBreakerDownMs: 1_000 + random.below(44_000) } : {};
    events.push({ kind, node, linkDownMs, ...haste, ...loss });
  };
  const step = (direction: "down" | "up"): void => {
    while (up().length > 0 && random.next() < 0.45) {
      add(oneOf(INTERLUDES, random), oneOf(up(), random));
    }
    const node = oneOf(direction === "up" ? [...down] : up(), random);
    add(direction === "up" ? "boot" : oneOf(DEPARTURES, random), node);
    if (!down.delete(node)) down.add(node);
  };
  const depth = random.below(2) === 0 ? names.length : 1 + random.below(names.length);
  while (down.size < depth) step("down");
  while (down.size > 0) step(up().length > 0 && random.below(4) === 0 ? "down" : "up");
  return events;
}

export function describeEvent({ kind, node, linkDownMs, tieBreakerDownMs }: OutageEvent): string {
  const link = linkDownMs > 0 ? ` (no link for ${linkDownMs} ms)` : "";
  const tieBreaker = tieBreakerDownMs ? ` (no tie-breaker for ${tieBreakerDownMs} ms)` : "";
  return `${kind} ${node}${link}${tieBreaker}`;
}

/** The time that a cluster's fence devices take to cut the power. */
export function drawSwitchingMs(random: Random): Millis {
  return oneOf([300, 300, 1_000, 3_000, 6_000, 10_000], random);
}

export function oneOf<T>(choices: readonly T[], random: Random): T {
  return choices[random.below(choices.length)]!;
}
