import { setTimeout } from "node:timers/promises";
import { runProgram } from "../process/run-program.ts";
import { isServiceStarting } from "./service-job.ts";

/** A notification for systemd (sd_notify(3)). */
export interface ServiceState {
  readonly ready?: boolean;
  readonly stopping?: boolean;
  /** One line for `systemctl status`. */
  readonly status?: string;
  /** Feeds the service watchdog (WATCHDOG=1). Use it sparingly: each call starts a process. */
  readonly watchdog?: boolean;
}

export interface ServiceNotifier {
  /** False where no service manager listens; `notify` then does nothing. */
  readonly active: boolean;
  /** Never throws; settles once systemd has been notified, or could not be. */
  notify(state: ServiceState): Promise<void>;
}

const NOTIFY_TIMEOUT_MS = 5_000;

/** Retries for 30 seconds; the unit's start times out after 90. */
const READY_TRIES_MAX = 60;
const READY_PAUSE_MS = 500;

/**
 * Sends notifications to systemd, in order. Node.js has no Unix datagram sockets, so a
 * `systemd-notify` child sends them, which the unit allows with NotifyAccess=all.
 *
 * Before systemd 246, a message could be lost if its sender had already exited and was not allowed
 * to send on behalf of its parent (https://github.com/systemd/systemd/issues/2737). Losing `ready`
 * would fail the start, so it is repeated until systemd has received it.
 */
export function createServiceNotifier(
  environment: Readonly<Record<string, string | undefined>>,
  command = "systemd-notify",
  isStarting: () => Promise<boolean> = isServiceStarting,
): ServiceNotifier {
  const socket = environment["NOTIFY_SOCKET"];
  if (socket === undefined || socket === "") {
    return { active: false, notify: () => Promise.resolve() };
  }
  const tell = async (state: ServiceState): Promise<void> => {
    await run(command, notifyArguments(state), environment);
    if (state.ready !== true) return;
    for (let tries = 1; tries < READY_TRIES_MAX && (await isStarting()); tries++) {
      await setTimeout(READY_PAUSE_MS);
      await run(command, ["--ready"], environment);
    }
  };
  let last: Promise<void> = Promise.resolve();
  return {
    active: true,
    notify(state) {
      last = last.then(() => tell(state));
      return last;
    },
  };
}

function notifyArguments(state: ServiceState): string[] {
  const args: string[] = [];
  if (state.ready === true) args.push("--ready");
  if (state.stopping === true) args.push("STOPPING=1");
  if (state.status !== undefined) args.push(`STATUS=${state.status.replace(/\s+/g, " ")}`);
  if (state.watchdog === true) args.push("WATCHDOG=1");
  return args;
}

async function run(
  command: string,
  args: readonly string[],
  env: Readonly<Record<string, string | undefined>>,
): Promise<void> {
  if (args.length === 0) return;
  // A failure is ignored: the unit's start timeout reveals a missing systemd-notify.
  await runProgram([command, ...args], {
    env,
    timeoutMs: NOTIFY_TIMEOUT_MS,
    killSignal: "SIGTERM",
    fastPath: true,
  });
}
