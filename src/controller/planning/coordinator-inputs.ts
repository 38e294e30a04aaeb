import type { Instant } from "../../core/units.ts";
import type { CoordinatorInput, CoordinatorOutput } from "../contracts/coordinator-ports.ts";
import type { DcRoleInput } from "../contracts/machine-inputs.ts";
import type { Coordinator } from "./coordinator.ts";

export function stepCoordinator(
  coordinator: Coordinator,
  now: Instant,
  input: CoordinatorInput | DcRoleInput,
): CoordinatorOutput[] {
  switch (input.kind) {
    case "take":
      return coordinator.activate(now, input.by, input.members);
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
