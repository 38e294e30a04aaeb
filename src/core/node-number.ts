import { textHash } from "./text-hash.ts";

/**
 * A numeric node id for agents that need one, for example as a SCSI reservation key. It depends
 * only on the name, so it is stable when other nodes join or leave. It has 31 bits and is never 0.
 */
export function nodeNumber(name: string): number {
  return textHash(name) >>> 1 || 1;
}
