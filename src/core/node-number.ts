import { textHash } from "./text-hash.ts";

/**
 * A numeric node id for agents that need one, for example as a SCSI reservation key. It is the
 * node's `id` if that is a valid id for corosync. Otherwise it is a hash of the name with 31 bits,
 * so it is stable when other nodes join or leave. It is never 0.
 */
export function nodeNumber(name: string, id: string = ""): number {
  const isNumber = /^[1-9]\d*$/.test(id) && Number(id) < 2 ** 32;
  return isNumber ? Number(id) : textHash(name) >>> 1 || 1;
}
