import type { WallTime } from "../../core/units.ts";
import { judgeQuorum, type QuorumQuestion, type QuorumVerdict } from "../../membership/quorum.ts";
import type { Definition } from "../../model/definition/definition.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import { plan } from "../../policy/make-plan.ts";
import { applyWhatIfs } from "../../policy/outcome/what-if.ts";
import { definedWorld } from "./defined-world.ts";
import { dropped, servedAfter } from "./plan-outcome.ts";

/** The limits that the definition itself sets, whatever state the cluster is in. */
export class DefinedLimits {
  readonly #definition: Definition;
  readonly #now: WallTime;
  readonly #timeZone: string;

  constructor(definition: Definition, now: WallTime, timeZone: string) {
    this.#definition = definition;
    this.#now = now;
    this.#timeZone = timeZone;
  }

  /** What a healthy cluster would lose if the node went into standby. */
  without(node: string): { readonly stopped: string[]; copiesOf(primitive: string): number } {
    const world = definedWorld(this.#definition, this.#now, this.#timeZone);
    const status = applyWhatIfs(world.status, [{ kind: "standby", node }], 0);
    const after = servedAfter(plan(world.policy, status, this.#now));
    return {
      stopped: dropped(servedAfter(world.plan), after),
      copiesOf: (primitive) =>
        world.plan.placements.filter(
          ({ resource, current }) =>
            resourceIdOf(resource) === primitive && current.nodes.some((each) => each !== node),
        ).length,
    };
  }

  /** The quorum of the members that are given. By default, all nodes are there but those that have left. */
  quorum(question: Pick<QuorumQuestion, "dismissed"> & Partial<QuorumQuestion>): QuorumVerdict {
    const { nodes, quorum: settings } = this.#definition;
    const members = new Set(
      nodes.flatMap(({ name }) => (question.dismissed.has(name) ? [] : name)),
    );
    return judgeQuorum({
      ...{ settings, nodes, members, seenAll: true, excused: new Set() },
      tieBreak: "granted",
      ...question,
    });
  }
}
