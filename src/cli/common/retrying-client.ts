import { setTimeout as sleep } from "node:timers/promises";
import { type ControlClient, ControlError } from "../../io/control/control-client.ts";

/** Longer than an election, so that users do not notice a change of DC. */
const PATIENCE_MS = 3_000;
const AGAIN_MS = 200;

/**
 * Idempotent requests. NO_DC is also returned when the DC was lost before it replied, possibly
 * after it acted, so a request such as fencing must not be repeated.
 */
const REPEATABLE: ReadonlySet<string> = new Set([
  "override-set",
  "override-remove",
  "cleanup",
  "what-if",
  "simulate",
]);

const PASSING: ReadonlySet<string> = new Set(["NO_DC", "NOT_READY"]);

/** Wraps a client so that it retries idempotent requests while there is no DC, or it is taking over. */
export function retryingClient(client: ControlClient): ControlClient {
  return {
    closed: client.closed,
    close: () => client.close(),
    subscribe: (onEvent) => client.subscribe(onEvent),
    request: async (request, options) => {
      for (const started = performance.now(); ; await sleep(AGAIN_MS)) {
        try {
          return await client.request(request, options);
        } catch (error) {
          const isPassing = error instanceof ControlError && PASSING.has(error.code);
          const isOver = performance.now() - started > PATIENCE_MS;
          if (!isPassing || isOver || !REPEATABLE.has(request.method)) throw error;
        }
      }
    },
  };
}
