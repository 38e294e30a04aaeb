import { earliest } from "../../core/timers.ts";
import type { Instant } from "../../core/units.ts";
import { ChangeWatcher } from "../revert/change-watcher.ts";
import { FailureRequests } from "./fail-requests.ts";
import type { RequestPorts } from "./handler-ports.ts";
import { HostRequests } from "./host-requests.ts";
import { RequestHandler } from "./request-handler.ts";
import { RequestRouter, type RouterPorts } from "./request-router.ts";

/** The parts that route and answer the control requests of operators and agents. */
export class Requests {
  readonly router: RequestRouter;
  readonly handler: RequestHandler;
  readonly watcher: ChangeWatcher;
  readonly failing = new FailureRequests();
  readonly host = new HostRequests();

  constructor(router: RouterPorts, handler: RequestPorts) {
    this.router = new RequestRouter(router);
    this.handler = new RequestHandler(handler);
    this.watcher = new ChangeWatcher(() => handler.settled());
  }

  nextDeadline(): Instant | undefined {
    return earliest([
      this.router.nextDeadline(),
      this.handler.nextDeadline(),
      this.watcher.nextDeadline(),
      this.failing.nextDeadline(),
    ]);
  }
}
