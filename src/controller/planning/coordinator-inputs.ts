import type { Instant } from "../../core/units.ts";
import type { CoordinatorInput, CoordinatorOutput } from "../contracts/coordinator-ports.ts";
import type { Coordination } from "../contracts/node-message.ts";
import type { Coordinator } from "./coordinator.ts";

/** Who the coordinator has to do with. */
interface Partition {
  readonly by: Coordination;
  /** Name to incarnation, this node included. */
  readonly members: ReadonlyMap<string, number>;
  readonly quorate: boolean;
}

/** This node takes the coordinator's role, keeps it in another view, or gives it up. */
export type DcRoleInput =
  | ({ readonly kind: "take" } & Partition)
  | ({
      readonly kind: "view";
      readonly lost: readonly string[];
      readonly joined: readonly string[];
    } & Partition)
  | { readonly kind: "give-up" };

/** Hands the coordinator one input. */
export function stepCoordinator(
  coordinator: Coordinator,
  now: Instant,
  input: CoordinatorInput | DcRoleInput,
): CoordinatorOutput[] {
  switch (input.kind) {
    case "take":
      return coordinator.activate(now, input.by, input.members, input.quorate);
    case "view":
      return coordinator.setView(now, input.by, input);
    case "give-up":
      return coordinator.deactivate(now);
    case "tick":
      return coordinator.tick(now);
    case "status":
      return coordinator.acceptStatus(now, input.status);
    case "delta":
      return coordinator.acceptDelta(now, input.delta);
    case "result":
      return coordinator.acceptResult(now, input.result);
    case "load":
      return coordinator.loadTold(now, input.node, input.part);
    case "done":
    case "fence-result":
      return coordinator.acceptAnswer(now, input);
    case "replan":
      return coordinator.replan(now, input.reason);
    case "collect-anew":
      return coordinator.collectAnew(now, input.node);
  }
}
