/** An instance whose configuration has never run, and whose stop has failed. Parts of it may be active. */
export interface StopBlock {
  /** Differs from that of every other block. */
  readonly id: string;
  /** How the stop failed, for display. */
  readonly cause: string;
}

/** A transient node attribute per blocked instance: `ID CAUSE`. */
export const BLOCK_PREFIX = "#blocked-";

export function blockAttribute(instance: string): string {
  return BLOCK_PREFIX + instance;
}

export function blockText({ id, cause }: StopBlock): string {
  return `${id} ${cause}`;
}

export function readBlock(text: string): StopBlock {
  const [id = "", ...cause] = text.split(" ");
  return { id, cause: cause.join(" ") };
}

export function confirmStoppedCommand(resource: string): string {
  return `paceline resource confirm-stopped ${resource}`;
}
