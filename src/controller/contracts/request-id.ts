import type { NodeFacts } from "./node-facts.ts";

/** An incarnation is the time of the daemon's start in milliseconds, so the product is a safe integer. */
const IDS_PER_INCARNATION = 100;

/** The id of an `ask` message. Each daemon's ids lie above those of its predecessor, whose answers may still arrive. */
export function requestId({ incarnation }: NodeFacts, serial: number): number {
  return incarnation * IDS_PER_INCARNATION + serial;
}
