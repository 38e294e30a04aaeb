import type { Cleanups } from "./cleanup-requests.ts";
import { FailureRequests } from "./fail-requests.ts";
import type { RequestPorts } from "./handler-ports.ts";
import { HostRequests } from "./host-requests.ts";
import { RequestHandler } from "./request-handler.ts";
import { RequestRouter, type RouterPorts } from "./request-router.ts";

/** The parts that route and answer the control requests of operators and agents. */
export class Requests {
  readonly router: RequestRouter;
  readonly handler: RequestHandler;
  readonly cleanups: Cleanups;
  readonly failing = new FailureRequests();
  readonly host = new HostRequests();

  constructor(router: RouterPorts, handler: RequestPorts, cleanups: Cleanups) {
    this.cleanups = cleanups;
    this.router = new RequestRouter(router);
    this.handler = new RequestHandler(handler);
  }
}
