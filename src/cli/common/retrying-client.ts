import { setTimeout as sleep } from "node:timers/promises";
import { type ControlClient, ControlError } from "../../io/control/control-client.ts";

/** The coordinator changes now and then, without need for anybody to notice: an election takes less. */
const PATIENCE_MS = 3_000;
const AGAIN_MS = 200;

/**
 * What may be asked for twice. The refusal comes also where a coordinator was lost before it answered, and
 * it may have done by then what was asked: nobody is to be fenced a second time.
 */
const REPEATABLE: ReadonlySet<string> = new Set(["override-set", "override-remove", "cleanup"]);

/** A connection that asks again while there is no coordinator. */
export function patient(client: ControlClient): ControlClient {
  return {
    closed: client.closed,
    close: () => client.close(),
    subscribe: (onEvent) => client.subscribe(onEvent),
    request: async (request, options) => {
      for (const started = performance.now(); ; await sleep(AGAIN_MS)) {
        try {
          return await client.request(request, options);
        } catch (error) {
          const isPassing = error instanceof ControlError && error.code === "NO_DC";
          const isOver = performance.now() - started > PATIENCE_MS;
          if (!isPassing || isOver || !REPEATABLE.has(request.method)) throw error;
        }
      }
    },
  };
}
