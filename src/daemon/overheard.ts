import type { Logger } from "pino";
import type { NodeMachine } from "../controller/node.ts";
import { VERSION } from "../core/version.ts";
import { AlertSender } from "../io/alert-sender.ts";
import { NotifyRunner } from "../io/notify-runner.ts";
import type { Definition } from "../model/definition.ts";
import { AlertWatch } from "./alert-watch.ts";
import { NotifyWatch } from "./notify-watch.ts";

/** A node's machine, observed to send alerts and run notify scripts. */
export function overheard(
  machine: NodeMachine,
  { node, runDir }: { readonly node: string; readonly runDir: string },
  { alerts, notify: settings = [] }: Definition,
  log: Logger,
): { readonly watched: AlertWatch; readonly scripts: NotifyRunner } {
  const scripts = new NotifyRunner(runDir, node, (text) => log.warn({ event: "notify" }, text));
  const notified = new NotifyWatch(machine, {
    settings,
    told: scripts.told,
    tell: (change) => scripts.run(change.settings, change.state),
  });
  const warn = (message: string): void => log.warn({ event: "alert" }, message);
  const sender = new AlertSender({ version: VERSION, warn });
  const watched = new AlertWatch(notified, node, alerts, (all, event) => sender.send(all, event));
  return { watched, scripts };
}
