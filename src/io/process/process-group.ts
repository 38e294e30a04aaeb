/** Signals the process group that `pid` leads. */
export function killGroup(pid: number | undefined, signal: NodeJS.Signals = "SIGKILL"): void {
  if (pid !== undefined) trySignal(-pid, signal);
}

/** Like `killGroup`, for a process that may not have called setsid(2) yet, or calls it meanwhile. */
export function killStartingGroup(pid: number): void {
  if (trySignal(-pid, "SIGKILL")) return;
  trySignal(pid, "SIGKILL");
  trySignal(-pid, "SIGKILL");
}

function trySignal(target: number, signal: NodeJS.Signals): boolean {
  try {
    return process.kill(target, signal);
  } catch {
    // There is no such process or group.
    return false;
  }
}
