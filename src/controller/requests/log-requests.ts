import type { LogRequest } from "../../model/reports/control.ts";
import type { LogInput } from "../contracts/machine-inputs.ts";
import type { NodeOutput } from "../contracts/node-io.ts";
import { fail, ok, type Respond } from "../contracts/replies.ts";

/** Each request may hold a megabyte and start a search of the journal. */
const WAITING_MAX = 8;

/** Pending requests for this node's log, which the daemon reads. */
export class LogRequests {
  readonly #waiting = new Map<number, Respond>();
  #count = 0;

  step(input: LogInput): readonly NodeOutput[] {
    if (input.kind === "ask") return this.#ask(input.request, input.respond);
    this.#waiting.get(input.id)?.(ok({ text: input.text }));
    this.#waiting.delete(input.id);
    return [];
  }

  #ask({ from, to }: LogRequest, respond: Respond): readonly NodeOutput[] {
    if (this.#waiting.size >= WAITING_MAX) {
      respond(fail("BUSY", "too many requests for the log of this node at once", "try again soon"));
      return [];
    }
    this.#count += 1;
    this.#waiting.set(this.#count, respond);
    return [{ kind: "read-log", id: this.#count, from, to }];
  }
}
