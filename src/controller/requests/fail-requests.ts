import { Timers } from "../../core/timers.ts";
import type { Instant, Millis } from "../../core/units.ts";
import type { OperationResult } from "../../model/agents/operation.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import type { ControlReply, ControlRequest } from "../../model/reports/control.ts";
import type { FailureInput, RequestedFailure } from "../contracts/machine-inputs.ts";
import type { NodeMessage } from "../contracts/node-message.ts";
import { fail, notQuorate, ok, type Respond } from "../contracts/replies.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { CollectedStatus } from "../state/collected-status.ts";

/** A node answers within a round trip; it does not run an agent for it. */
const ANSWER_MS: Millis = 5_000;

export type FailureOutput =
  | { readonly kind: "tell"; readonly node: string; readonly message: NodeMessage }
  | { readonly kind: "reply"; readonly respond: Respond; readonly reply: ControlReply };

/** Requests that wait until a node has reported a resource as failed. */
export class FailureRequests {
  readonly #waiting = new Map<string, RequestedFailure>();
  readonly #timers = new Timers();
  #count = 0;

  nextDeadline(): Instant | undefined {
    return this.#timers.next();
  }

  /** Whether the result answers one of these requests. */
  awaits({ key, node }: OperationResult): boolean {
    return this.#waiting.get(key)?.node === node;
  }

  step(now: Instant, input: FailureInput): FailureOutput[] {
    switch (input.kind) {
      case "tick":
        return this.#timers
          .takeExpired(now)
          .flatMap((key) =>
            this.#answered(key, ({ node }) => fail("TIMED_OUT", `${node} did not answer in time`)),
          );
      case "ask":
        return [this.#ask(now, input)];
      case "result": {
        const { key, record } = input.result;
        return this.#answered(key, ({ resource, node }) =>
          record.rc === 0
            ? ok({ resource, node })
            : fail("NOT_ACTIVE", `${resource} on ${node}: ${record.exitReason}`),
        );
      }
    }
  }

  #ask(now: Instant, input: Extract<FailureInput, { kind: "ask" }>): FailureOutput {
    const { wanted, by, name, reason } = input;
    this.#count += 1;
    const key = `fail-${this.#count}`;
    this.#waiting.set(key, wanted);
    this.#timers.set(key, now + ANSWER_MS);
    const order = { kind: "fail", key, term: by.term, resource: name, reason } as const;
    return { kind: "tell", node: wanted.node, message: { t: "order", by, order } };
  }

  #answered(key: string, replyTo: (wanted: RequestedFailure) => ControlReply): FailureOutput[] {
    const wanted = this.#waiting.get(key);
    this.#waiting.delete(key);
    this.#timers.clear(key);
    if (wanted === undefined) return [];
    return [{ kind: "reply", respond: wanted.respond, reply: replyTo(wanted) }];
  }
}

/** Performs the outputs of `FailureRequests`. */
export function fromFailing(node: ThisNode, outputs: readonly FailureOutput[]): void {
  for (const output of outputs) {
    if (output.kind === "tell") node.send(output.node, output.message);
    else output.respond(output.reply);
  }
}

/** Orders a node to report an active resource as failed. The policy engine decides on the recovery. */
export function handleFailRequest(
  node: ThisNode,
  status: CollectedStatus,
  request: Extract<ControlRequest, { method: "fail" }>,
  respond: Respond,
): void {
  const { by } = node;
  const { resource, node: target, author, reason } = request;
  const known = status.isMember(target) ? status.get(target) : undefined;
  // An anonymous clone's instance is recorded without its number.
  const names = [resource, resourceIdOf(resource)];
  const name = names.find((each) => known?.history.some((entry) => entry.resource === each));
  if (by?.acting !== false) respond(notQuorate());
  else if (known === undefined) {
    respond(fail("NODE_OFFLINE", `${target} is not online, so a resource cannot be failed there`));
  } else if (name === undefined) {
    respond(fail("NOT_ACTIVE", `${resource} is not active on ${target}`, "see `paceline status`"));
  } else {
    const why = `failed on purpose by ${author}${reason === undefined ? "" : `: ${reason}`}`;
    const wanted = { resource, node: target, respond };
    node.events.add("failing", { kind: "ask", wanted, by, name, reason: why });
  }
}
