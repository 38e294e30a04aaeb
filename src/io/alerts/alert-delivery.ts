import { errorText } from "../../core/error-text.ts";
import { parseDuration } from "../../core/written-duration.ts";
import { alertListOption } from "../../model/definition/alert-selection.ts";
import type { AlertSettings } from "../../model/definition/definition.ts";
import { runShell } from "../process/shell-command.ts";
import { alertTime } from "./alert-time.ts";
import { postWebhook, WebhookRefusal } from "./webhook.ts";

export interface Alert {
  readonly subject: string;
  readonly variables: AlertMessage;
}

/** `CRM_alert_*` without that prefix. */
export type AlertMessage = Readonly<Record<string, string>>;

export interface AlertStamp {
  /** Wall clock in milliseconds. */
  readonly at: number;
  /** Counts the alerts of a daemon. */
  readonly sequence: number;
  readonly version: string;
}

/** Pacemaker's default for an alert agent. */
const TIMEOUT_MS = 30_000;
/** The pause between attempts doubles from the first to the last of these. */
const PAUSE_FIRST_MS = 1_000;
const PAUSE_MAX_MS = 30_000;

/** Builds one message for each recipient of an alert. */
export function alertMessages(
  settings: AlertSettings,
  variables: AlertMessage,
  { at, sequence, version }: AlertStamp,
): AlertMessage[] {
  return alertListOption(settings, "recipients", [""]).map((recipient) => ({
    ...variables,
    ...(recipient === "" ? {} : { recipient }),
    node_sequence: String(sequence),
    version,
    timestamp: alertTime(at, settings.options.get("timestamp-format")),
    timestamp_epoch: String(Math.floor(at / 1000)),
    timestamp_usec: String(Math.floor((at % 1000) * 1000)),
  }));
}

export interface DeliveryOptions {
  /** No retry begins later than this from now. */
  readonly withinMs: number;
  /** The default of the alert's `retries` option; without both, only time limits the retries. */
  readonly retries?: number;
  /** A command's output goes to stderr. */
  readonly isShown?: boolean;
  readonly onRetry?: (reason: string) => void;
}

/** Rejects if the receiver does not take the message. `current` is read for each attempt. */
export async function deliver(
  current: () => AlertSettings,
  message: AlertMessage,
  { withinMs, retries = Number.POSITIVE_INFINITY, isShown = false, onRetry }: DeliveryOptions,
): Promise<void> {
  const until = performance.now() + withinMs;
  for (let attempts = 1; ; attempts++) {
    const settings = current();
    const { url, options } = settings;
    try {
      if (url === undefined) await runCommand(settings, message, isShown);
      else await postWebhook(url, JSON.stringify(message), timeoutOf(settings));
      return;
    } catch (error) {
      const reason = errorText(error);
      const pauseMs = Math.max(
        Math.min(PAUSE_FIRST_MS * 2 ** (attempts - 1), PAUSE_MAX_MS),
        error instanceof WebhookRefusal ? error.retryAfterMs : 0,
      );
      if (
        attempts > Number(options.get("retries") ?? retries) ||
        performance.now() + pauseMs > until
      ) {
        throw new Error(attempts === 1 ? reason : `after ${attempts} attempts: ${reason}`);
      }
      onRetry?.(reason);
      await new Promise((done) => setTimeout(done, pauseMs).unref());
    }
  }
}

function runCommand(
  settings: AlertSettings,
  variables: AlertMessage,
  isShown: boolean,
): Promise<void> {
  const { command = "" } = settings;
  const env: Record<string, string> = {};
  for (const [option, value] of settings.options) {
    if (option.startsWith("env.")) env[option.slice("env.".length)] = value;
  }
  for (const [name, value] of Object.entries(variables)) env[`CRM_alert_${name}`] = value;
  return runShell(command, { env, timeoutMs: timeoutOf(settings), isShown });
}

function timeoutOf(settings: AlertSettings): number {
  const given = parseDuration(settings.options.get("timeout") ?? "");
  return given === undefined || given <= 0 ? TIMEOUT_MS : given;
}
