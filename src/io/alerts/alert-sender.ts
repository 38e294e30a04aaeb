import { createHash } from "node:crypto";
import { errorText } from "../../core/error-text.ts";
import { isAbout } from "../../model/definition/alert-selection.ts";
import type { AlertSettings } from "../../model/definition/definition.ts";
import { maskValue } from "../../model/definition/secret-mask.ts";
import { OrderedTasks } from "../process/ordered-tasks.ts";
import { type Alert, type AlertMessage, alertMessages, deliver } from "./alert-delivery.ts";

export interface AlertSenderOptions {
  readonly version: string;
  readonly warn: (message: string) => void;
  /** Wall clock in milliseconds. */
  readonly wall?: () => number;
}

/** Counted from the event, so that a queue of failing messages delays a later one only once. */
const RETRY_FOR_MS = 5 * 60_000;

/** Status reports a lost message for this long, unless a later one is delivered. */
const REPORT_FOR_MS = 60 * 60_000;

/**
 * Runs alert commands and calls webhooks, for each recipient one at a time and in order. Nothing
 * waits for them: one that hangs is ended at its timeout, and one that fails is retried and reported.
 */
export class AlertSender {
  readonly #options: AlertSenderOptions;
  readonly #tasks: OrderedTasks;
  readonly #pending = new Map<AlertMessage, string>();
  /** The failures that are being reported, by `receiverOf`. */
  readonly #reported = new Map<string, { name: string; trouble: string; expiry: NodeJS.Timeout }>();
  #configured: readonly AlertSettings[] | undefined;
  #sequence = 0;
  /** Called when an alert fails, and with undefined when that is over. */
  onTrouble: (alert: string, trouble: string | undefined) => void = () => undefined;

  constructor(options: AlertSenderOptions) {
    this.#options = options;
    this.#tasks = new OrderedTasks(options.warn);
  }

  /** Messages that are still waiting follow a changed definition. */
  configure(alerts: readonly AlertSettings[]): void {
    this.#configured = alerts;
  }

  /** Logs the messages that are lost because the daemon exits. */
  close(): void {
    for (const [message, name] of this.#pending) {
      this.#options.warn(`alert ${name}: the daemon exits before ${summary(message)} is delivered`);
    }
  }

  /** Sends an alert to every receiver that selects it. */
  send(settings: readonly AlertSettings[], alert: Alert): void {
    this.#sequence += 1;
    const at = (this.#options.wall ?? Date.now)();
    for (const each of settings) {
      if (!isAbout(each, alert.subject, alert.variables["attribute_name"])) continue;
      const stamp = { at, sequence: this.#sequence, version: this.#options.version };
      for (const message of alertMessages(each, alert.variables, stamp)) {
        const until = performance.now() + RETRY_FOR_MS;
        this.#pending.set(message, each.name);
        this.#tasks.add(
          receiverOf(each.name, message),
          () => this.#deliver(each, message, until),
          () => this.#giveUp(each.name, message, "too many messages were waiting"),
        );
      }
    }
  }

  async #deliver(settings: AlertSettings, message: AlertMessage, until: number): Promise<void> {
    const { name } = settings;
    const current = (): AlertSettings => {
      const found = (this.#configured ?? [settings]).find((each) => each.name === name);
      if (found === undefined) throw new Error("the alert was removed from the definition");
      return found;
    };
    let retries = 0;
    const onRetry = (reason: string): void => {
      retries += 1;
      // A single failure is not worth a warning.
      if (retries === 2)
        this.#report(name, message, `still retrying ${summary(message)}: ${reason}`);
    };
    try {
      await deliver(current, message, { withinMs: until - performance.now(), onRetry });
      this.#pending.delete(message);
      this.#clear(name, message);
    } catch (error) {
      this.#giveUp(name, message, errorText(error));
    }
  }

  #giveUp(name: string, message: AlertMessage, reason: string): void {
    this.#pending.delete(message);
    this.#report(name, message, `could not deliver ${summary(message)}: ${reason}`);
  }

  #report(name: string, message: AlertMessage, trouble: string): void {
    this.#options.warn(`alert ${name}: ${trouble}`);
    const receiver = receiverOf(name, message);
    clearTimeout(this.#reported.get(receiver)?.expiry);
    const expiry = setTimeout(() => this.#clear(name, message), REPORT_FOR_MS).unref();
    this.#reported.set(receiver, { name, trouble, expiry });
    this.onTrouble(name, trouble);
  }

  #clear(name: string, message: AlertMessage): void {
    const receiver = receiverOf(name, message);
    clearTimeout(this.#reported.get(receiver)?.expiry);
    if (!this.#reported.delete(receiver)) return;
    this.onTrouble(name, [...this.#reported.values()].find((each) => each.name === name)?.trouble);
  }
}

/** Names a queue in the log. A recipient may be a secret URL, so a digest stands for it. */
function receiverOf(name: string, { recipient }: AlertMessage): string {
  if (recipient === undefined) return `alert ${name}`;
  return `alert ${name} (recipient ${createHash("sha256").update(recipient).digest("hex").slice(0, 8)})`;
}

function summary({ kind, task, rsc, attribute_name, node, desc, recipient }: AlertMessage): string {
  const to = recipient === undefined ? "" : ` for ${maskValue("", recipient, true)}`;
  return `"${[kind, task, rsc, attribute_name, node, desc].filter(Boolean).join(" ")}"${to}`;
}
