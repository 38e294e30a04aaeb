import { resourceIdOf } from "../definition/instance-id.ts";
import type { TimelineEntry } from "./control.ts";

/** Splits a timeline by primitive, so that hundreds of them need not each read all of it. */
export class ResourceHistories {
  readonly #timeline: readonly TimelineEntry[];
  /** Positions in the timeline. Entries that name no resource are under `undefined`. */
  #positions: Map<string | undefined, number[]> | undefined;

  constructor(timeline: readonly TimelineEntry[]) {
    this.#timeline = timeline;
  }

  /** The entries about this primitive and those that name no resource, in the order of the timeline. */
  of(primitive: string): TimelineEntry[] {
    this.#positions ??= this.#index();
    return [...(this.#positions.get(undefined) ?? []), ...(this.#positions.get(primitive) ?? [])]
      .sort((a, b) => a - b)
      .map((position) => this.#timeline[position]!);
  }

  #index(): Map<string | undefined, number[]> {
    const positions = new Map<string | undefined, number[]>();
    for (const [position, { resource }] of this.#timeline.entries()) {
      const key = resource === undefined ? undefined : resourceIdOf(resource);
      if (!positions.has(key)) positions.set(key, []);
      positions.get(key)!.push(position);
    }
    return positions;
  }
}
