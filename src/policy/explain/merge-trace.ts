import type { Colocation, Node, Resource } from "../state/entities.ts";
import type { ScoreTable } from "../state/score-table.ts";
import { colocationSource } from "./reason-text.ts";

/** The change that one resource in a colocation chain made to a node's score. */
interface Step {
  readonly index: number;
  /** The chain from the direct dependent to the resource that has the preference. */
  readonly path: readonly string[];
  readonly change: number;
}

/** Records which resources contribute to a score through colocations. Used only while explaining. */
export class MergeTrace {
  #path: readonly string[] = [];
  #steps: Step[] = [];

  /** Appends a resource to the path and returns a function that restores the path. */
  enter(resource: Resource): () => void {
    const before = this.#path;
    const group = resource.parent?.variant === "group" ? resource.parent.id : undefined;
    // A group and the member that represents it count as one step.
    if (group === undefined || before.at(-1) !== group) this.#path = [...before, resource.id];
    return () => {
      this.#path = before;
    };
  }

  add(index: number, change: number): void {
    if (change !== 0) this.#steps.push({ index, path: this.#path, change });
  }

  get length(): number {
    return this.#steps.length;
  }

  /** Discards the steps of a merge that was rolled back. */
  undo(length: number): void {
    this.#steps.length = length;
  }

  /** Annotates `after` with each change since `before` and the chain that caused it. */
  explain(
    nodes: readonly Node[],
    before: ScoreTable,
    after: ScoreTable,
    colocation: Colocation,
  ): void {
    after.parts = before.parts;
    const source = colocationSource(colocation);
    for (const { index } of nodes) {
      const change = after.get(index) - before.get(index);
      if (change === 0) continue;
      for (const step of this.#stepsOn(index, change, colocation)) {
        after.explain(index, source, step.change, describePreference(step));
      }
    }
  }

  /** If saturation hides the individual steps, attributes the whole change to the direct dependent. */
  #stepsOn(index: number, change: number, { dependent }: Colocation): Step[] {
    const steps = this.#steps.filter((step) => step.index === index);
    const sum = steps.reduce((total, step) => total + step.change, 0);
    return sum === change ? steps : [{ index, path: [dependent.id], change }];
  }
}

function describePreference({ path, change }: Step): string {
  const [origin, ...way] = path.toReversed();
  const through = way.length === 0 ? "" : `, through ${way.join(" and ")}`;
  return `${change > 0 ? "preferred" : "avoided"} by ${origin}${through}`;
}
