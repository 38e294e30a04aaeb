import type { ControlRequest, HostRequest } from "../../model/reports/control.ts";
import type { HostRequestInput } from "../contracts/machine-inputs.ts";
import type { NodeOutput } from "../contracts/node-io.ts";
import { fail, type Respond } from "../contracts/replies.ts";

/** Each request may hold a megabyte, and search the journal or run agents. */
const WAITING_MAX = 8;

export function isHostRequest(request: ControlRequest): request is HostRequest {
  return request.method === "log" || request.method === "check-resources";
}

/** Pending requests about this node's host, which the daemon answers. */
export class HostRequests {
  readonly #waiting = new Map<number, Respond>();
  #count = 0;

  step(input: HostRequestInput): readonly NodeOutput[] {
    if (input.kind === "ask") return this.#ask(input.request, input.respond);
    this.#waiting.get(input.id)?.(input.reply);
    this.#waiting.delete(input.id);
    return [];
  }

  #ask(request: HostRequest, respond: Respond): readonly NodeOutput[] {
    if (this.#waiting.size >= WAITING_MAX) {
      respond(fail("BUSY", "too many requests for logs or checks on this node", "try again soon"));
      return [];
    }
    this.#count += 1;
    this.#waiting.set(this.#count, respond);
    return [{ kind: "ask-host", id: this.#count, request }];
  }
}
