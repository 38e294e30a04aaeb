import type { WallTime } from "../../core/units.ts";
import type { ControlClient } from "../../io/control/control-client.ts";
import type { Paint } from "../../views/format/paint.ts";
import { usageError } from "./cli-error.ts";
import { retryingClient } from "./retrying-client.ts";

/** `watch` prints until it is interrupted. */
export type CommandPurpose = "change" | "print" | "watch";

/** The process interface of the CLI, which lets tests run it in-process. */
export interface CliProcess {
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly color: boolean;
  readonly interactive: boolean;
  out(text: string): void;
  err(text: string): void;
  /** Called once the command line is parsed. */
  begin?(purpose: CommandPurpose): void;
  /** Replaces the control socket. */
  connect?(): Promise<ControlClient>;
  now(): number;
  ask(question: string): Promise<string>;
}

/** A command's access to its environment. Tests supply their own. */
export interface CliContext {
  readonly runDir: string;
  /** Print JSON for programs instead of text for people. */
  readonly json: boolean;
  readonly paint: Paint;
  /** Whether there is a terminal to prompt on. */
  readonly interactive: boolean;
  readonly env: Readonly<Record<string, string | undefined>>;
  now(): WallTime;
  out(text: string): void;
  err(text: string): void;
  /** Prompts the user and returns the answer. Requires `interactive`. */
  ask(question: string): Promise<string>;
  connect(): Promise<ControlClient>;
}

/** The user name recorded in overrides and history. Under sudo it is the invoking user. */
export function authorOf(context: Pick<CliContext, "env">): string {
  const { SUDO_USER, USER, LOGNAME } = context.env as Record<string, string | undefined>;
  return SUDO_USER || USER || LOGNAME || "root";
}

/** Runs with a connection to the daemon and closes it afterwards. */
export async function withClient<Result>(
  context: CliContext,
  use: (client: ControlClient) => Promise<Result>,
): Promise<Result> {
  const client = retryingClient(await context.connect());
  try {
    return await use(client);
  } finally {
    client.close();
  }
}

export function printJson(context: CliContext, value: unknown): void {
  context.out(`${JSON.stringify(value, undefined, 2)}\n`);
}

/** Asks for confirmation unless `yes` is set. Returns false if there is no terminal. */
export async function confirm(
  context: CliContext,
  question: string,
  yes: boolean,
): Promise<boolean> {
  if (yes) return true;
  if (!context.interactive) return false;
  const answer = await context.ask(`${question} [y/N] `);
  return /^y(es)?$/i.test(answer.trim());
}

/** Like `confirm`, but throws a usage error if there is neither a terminal nor `--yes`. */
export async function confirmOrThrow(
  context: CliContext,
  question: string,
  yes: boolean,
): Promise<boolean> {
  if (yes || context.interactive) return await confirm(context, question, yes);
  throw usageError(
    `not done, because there is no terminal to ask on: ${question}`,
    "to confirm, add --yes",
  );
}
