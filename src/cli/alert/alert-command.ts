import { RECORDS } from "../../cib/records.ts";
import { loadDefinition } from "../../config/load-definition.ts";
import { errorText } from "../../core/error-text.ts";
import { spanText } from "../../core/span-text.ts";
import { didYouMean } from "../../core/suggestion.ts";
import type { Millis } from "../../core/units.ts";
import { type AlertMessage, alertMessages, deliver } from "../../io/alerts/alert-delivery.ts";
import { alertListOption } from "../../model/definition/alert-selection.ts";
import type { AlertSettings } from "../../model/definition/definition.ts";
import { maskValue } from "../../model/definition/secret-mask.ts";
import { plain } from "../../views/format/paint.ts";
import { authorOf, type CliContext, printJson, withClient } from "../common/cli-context.ts";
import { CliError } from "../common/cli-error.ts";
import { EXIT, type ExitCode } from "../common/cli-exit-codes.ts";

/** A person waits for the result, so the daemon's minutes of retries do not apply. */
const RETRY_FOR_MS: Millis = 30_000;

interface Sent {
  readonly recipient?: string;
  /** Identifies the sample if several are sent. */
  readonly task?: string;
  readonly ok: boolean;
  readonly tookMs: Millis;
  readonly error?: string;
}

/** `paceline alert test NAME`. Shows the alert command's output, which the daemon does not log. */
export async function testAlert(context: CliContext, name: string): Promise<ExitCode> {
  // The connection stays open: it keeps the process alive while a webhook is tried again.
  const sent = await withClient(context, async (client) => {
    const { node, version } = await client.request({ method: "status" });
    const { text } = await client.request({ method: "config-show" });
    const settings = alertNamed(loadDefinition(text, { inForce: true }).definition?.alerts, name);
    const results: Sent[] = [];
    for (const [index, sample] of samplesFor(settings, node, context).entries()) {
      const stamp = { at: context.now(), sequence: index + 1, version };
      for (const message of alertMessages(settings, sample, stamp)) {
        results.push(await send(settings, message));
      }
    }
    if (results.every(({ ok }) => ok)) {
      const attribute = { scope: "transient", name: RECORDS.alertTrouble.of(name).name } as const;
      // The read group may not clear the warning.
      await client
        .request({ method: "attribute", action: "delete", ...attribute })
        .catch(() => undefined);
    }
    return results;
  });
  if (context.json) printJson(context, { alert: name, sent });
  else for (const each of sent) context.out(`${sentText(context, name, each)}\n`);
  return sent.every(({ ok }) => ok) ? EXIT.ok : EXIT.failed;
}

function alertNamed(alerts: readonly AlertSettings[] | undefined = [], name = ""): AlertSettings {
  const found = alerts.find((each) => each.name === name);
  if (found !== undefined) return found;
  const names = alerts.map((each) => each.name);
  const all = names.length === 0 ? "the definition has no alerts" : `known: ${names.join(", ")}`;
  throw new CliError("UNKNOWN_ALERT", `there is no alert ${name}`, didYouMean(name, names, all));
}

/**
 * Builds samples of the first kind that the alert selects. A sample incident is also resolved, so
 * that no page stays open.
 */
function samplesFor(
  settings: AlertSettings,
  node: string,
  context: CliContext,
): readonly AlertMessage[] {
  const desc = `test message of paceline alert test, by ${authorOf(context)}`;
  const common = { node, desc, test: "true" };
  const [selected = "nodes"] = alertListOption(settings, "select", ["nodes"]);
  const subject = settings.options.get("on") ?? selected;
  const result = { rc: "0", task: "monitor" };
  switch (subject) {
    case "incidents": {
      const incident = { ...common, kind: "incident", incident: `test-${context.now()}` };
      return [
        { ...incident, task: "fault" },
        { ...incident, task: "stable", rc: "0" },
      ];
    }
    case "resources": {
      const run = { interval: "0", target_rc: "0", status: "0", exec_time: "0" };
      return [{ ...common, kind: "resource", rsc: "test", ...result, ...run }];
    }
    case "fencing":
      return [{ ...common, kind: "fencing", ...result, task: "status" }];
    case "attributes":
      return [{ ...common, kind: "attribute", attribute_name: "test", attribute_value: "test" }];
    default:
      return [{ ...common, kind: "node" }];
  }
}

async function send(settings: AlertSettings, message: AlertMessage): Promise<Sent> {
  const started = performance.now();
  const { recipient, task } = message;
  const retries = settings.url === undefined ? 0 : 2;
  const options = { withinMs: RETRY_FOR_MS, retries, isShown: true };
  const error = await deliver(() => settings, message, options).then(
    () => undefined,
    (reason: unknown) => errorText(reason),
  );
  return {
    ...(recipient === undefined ? {} : { recipient: maskValue("", recipient, true) }),
    ...(task === undefined ? {} : { task }),
    ok: error === undefined,
    tookMs: Math.round(performance.now() - started),
    ...(error === undefined ? {} : { error }),
  };
}

function sentText(context: CliContext, name: string, sent: Sent): string {
  const { recipient, task, ok, tookMs, error = "" } = sent;
  const whom = recipient === undefined ? "" : ` to ${recipient}`;
  const what = task === undefined ? "" : ` (${task})`;
  const result = ok
    ? `${context.paint("green", "delivered")} after ${spanText(tookMs)}`
    : `${context.paint("red", "FAILED")}: ${plain(error)}`;
  return `${plain(`${name}${whom}${what}`)}: ${result}`;
}
