import type {
  AgentCommand,
  AgentOutcome,
  GuardEntry,
} from "../../../src/model/agents/operation.ts";
import { resourceIdOf } from "../../../src/model/definition/instance-id.ts";
import type { OrderJudge } from "../../operator/order-judge.ts";
import type { SimulatedHost } from "../simulated-host.ts";
import type { Checker } from "./checker.ts";

/** Agents run in the order that `ORDER_CONSTRAINTS` demands. */
export class MandatoryOrders implements Checker {
  readonly name = "mandatory-orders";
  readonly #judge: OrderJudge;

  constructor(judge: OrderJudge) {
    this.#judge = judge;
  }

  onRun(host: SimulatedHost, { action, resource }: AgentCommand): string | undefined {
    return this.#judge.begin(host.name, action, resourceIdOf(resource));
  }

  onOutcome(
    host: SimulatedHost,
    { action, resource }: AgentCommand,
    { rc }: AgentOutcome,
  ): undefined {
    if (rc === 0) this.#judge.end(host.name, action, resourceIdOf(resource));
  }

  onGuardianStop(host: SimulatedHost, { resource }: GuardEntry): string | undefined {
    const violation = this.#judge.begin(host.name, "stop", resourceIdOf(resource));
    this.#judge.end(host.name, "stop", resourceIdOf(resource));
    return violation;
  }

  onPowerOff(host: SimulatedHost): undefined {
    this.#judge.powerOff(host.name);
  }
}
