import { earliest } from "../../core/timers.ts";
import type { Instant } from "../../core/units.ts";
import { FailureRequests } from "./fail-requests.ts";
import type { RequestPorts } from "./handler-ports.ts";
import { LogRequests } from "./log-requests.ts";
import { RequestHandler } from "./request-handler.ts";
import { RequestRouter, type RouterPorts } from "./request-router.ts";

/** What people and agents ask of the cluster, from where they ask to where it is answered. */
export class Requests {
  readonly router: RequestRouter;
  readonly handler: RequestHandler;
  readonly failing = new FailureRequests();
  readonly logs = new LogRequests();

  constructor(router: RouterPorts, handler: RequestPorts) {
    this.router = new RequestRouter(router);
    this.handler = new RequestHandler(handler);
  }

  nextDeadline(): Instant | undefined {
    return earliest([
      this.router.nextDeadline(),
      this.handler.nextDeadline(),
      this.failing.nextDeadline(),
    ]);
  }
}
