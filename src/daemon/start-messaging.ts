import type { Logger } from "pino";
import type { NodeMachine } from "../controller/node.ts";
import { endInterim, InterimHeartbeats } from "../io/guardian/interim-heartbeats.ts";
import { logNote } from "../io/log/log.ts";
import { MessagingWorker } from "../io/transport/messaging-worker.ts";
import { DAEMON_EXIT } from "./common/exit-codes.ts";
import type { Driver } from "./driver.ts";
import type { LocalProblems } from "./local-problems.ts";
import type { Preparation } from "./preparation.ts";

/** The parts that configure the messaging thread and receive its events. */
interface MessagingUsers {
  readonly machine: NodeMachine;
  readonly driver: Driver;
  readonly log: Logger;
  readonly localProblems: LocalProblems;
}

export function startMessaging(
  options: { readonly runDir: string },
  prepared: Preparation,
  { machine, driver, log, localProblems }: MessagingUsers,
): MessagingWorker {
  const interim = new InterimHeartbeats(options.runDir);
  return new MessagingWorker({
    config: machine.messagingConfig(),
    incarnation: prepared.incarnation,
    keys: prepared.keys,
    onEvents: (events) => {
      const news = events.filter((event) => event.kind !== "note");
      for (const told of events.filter((event) => event.kind === "note")) {
        localProblems.handleNote(told, Date.now());
        logNote(log, told);
      }
      if (news.some(({ kind }) => kind === "peer-up")) {
        interim.heard();
        localProblems.peerHeard();
      }
      driver.pushSoon(news.map((event) => ({ kind: "peer", event })));
    },
    onStart: () => endInterim(options.runDir),
    onInterim: (frames) => interim.sealed(frames),
    onFailure: (error) => {
      log.error(
        { event: "messaging-failed" },
        `the messaging thread ended unexpectedly: ${error.message}`,
      );
      process.exit(DAEMON_EXIT.failed);
    },
  });
}
