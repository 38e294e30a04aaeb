import { textHash } from "../core/text-hash.ts";

export interface Weighted {
  /** The same on every node. */
  readonly id: string;
  readonly weight: number;
}

/** The size of the hash table. It must be prime, and keeps the shares of 50 servers within 10% of each other. */
const HASH_SLOTS = 509;

/** The maximum length of a round-robin cycle. */
const TURNS_MAX = 256;

/**
 * Maps hash slots to servers with a weighted Maglev table (Eisenbud et al., "Maglev: A Fast and
 * Reliable Software Network Load Balancer", NSDI 2016, section 3.4). Every node computes the same
 * table, and adding or removing a server moves few slots of the others.
 */
export function hashedSlots(servers: readonly Weighted[], size = HASH_SLOTS): number[] {
  const slots = Array<number>(size).fill(-1);
  const most = Math.max(...servers.map(({ weight }) => weight));
  const walks = servers.map(({ id }) => ({
    at: textHash(`${id} offset`) % size,
    step: (textHash(`${id} skip`) % (size - 1)) + 1,
    credit: 0,
  }));
  for (let filled = 0; filled < size;) {
    for (const [server, walk] of walks.entries()) {
      walk.credit += servers[server]!.weight / most;
      if (walk.credit < 1 || filled === size) continue;
      walk.credit -= 1;
      while (slots[walk.at] !== -1) walk.at = (walk.at + walk.step) % size;
      slots[walk.at] = server;
      filled += 1;
    }
  }
  return slots;
}

/** One cycle of nginx's smooth weighted round robin, which interleaves the servers. */
export function roundRobinSlots(servers: readonly Weighted[]): number[] {
  const weights = reduced(servers.map(({ weight }) => weight));
  const total = weights.reduce((sum, weight) => sum + weight, 0);
  const credits = weights.map(() => 0);
  return Array.from({ length: total }, () => {
    for (const [server, weight] of weights.entries()) credits[server]! += weight;
    const next = credits.indexOf(Math.max(...credits));
    credits[next]! -= total;
    return next;
  });
}

/** Reduces weights to the smallest integers in the same proportion, approximating if their sum is too large. */
function reduced(weights: readonly number[]): number[] {
  const total = weights.reduce((sum, weight) => sum + weight, 0);
  const divisor = weights.reduce(greatestCommonDivisor);
  if (total / divisor <= TURNS_MAX) return weights.map((weight) => weight / divisor);
  return weights.map((weight) => Math.max(1, Math.round((weight * TURNS_MAX) / total)));
}

function greatestCommonDivisor(a: number, b: number): number {
  return b === 0 ? a : greatestCommonDivisor(b, a % b);
}
