import type { Logger } from "pino";
import { RECORDS } from "../cib/records.ts";
import type { NodeMachine } from "../controller/node.ts";
import type { AlertSender } from "../io/alerts/alert-sender.ts";
import { NotifyRunner } from "../io/alerts/notify-runner.ts";
import type { Definition } from "../model/definition/definition.ts";
import type { ControlReply, ControlRequest } from "../model/reports/control.ts";
import { AlertWatch } from "./alerts/alert-watch.ts";
import { NotifyWatch } from "./alerts/notify-watch.ts";
import type { RealWorld } from "./real-world.ts";

/** Wraps a node's machine to send alerts and run notify scripts. */
export function watchForAlerts(
  machine: NodeMachine,
  { node, runDir }: { readonly node: string; readonly runDir: string },
  { alerts, choices, notify: settings = [] }: Definition,
  log: Logger,
  world: Pick<RealWorld, "alerts" | "mask">,
): { readonly watched: AlertWatch; readonly scripts: NotifyRunner } {
  const scripts = new NotifyRunner(runDir, node, (text) => log.warn({ event: "notify" }, text));
  const notified = new NotifyWatch(machine, {
    settings,
    isObserving: choices.isObserving === true,
    told: scripts.told,
    tell: (change) => scripts.run(change.settings, change.state),
  });
  const watched = new AlertWatch(notified, node, alerts, (all, event) =>
    world.alerts.send(all, world.mask.data(event)),
  );
  return { watched, scripts };
}

/** Publishes failing alerts as node attributes, so that status shows them on every node. */
export function reportAlertTrouble(
  alerts: AlertSender,
  ask: (request: ControlRequest) => Promise<ControlReply>,
): void {
  alerts.onTrouble = (alert, trouble) => {
    const request = {
      method: "attribute",
      scope: "transient",
      name: RECORDS.alertTrouble.of(alert).name,
    } as const;
    if (trouble === undefined) void ask({ ...request, action: "delete" });
    else void ask({ ...request, action: "set", value: trouble.slice(0, 1_000) });
  };
}
