import { connect } from "node:net";
import type { ProbeResult } from "../../lrm/health-checks.ts";
import { isCapacityCheck } from "../../model/definition/capacity-check.ts";
import type { CheckSettings } from "../../model/definition/definition.ts";
import { runProgram } from "../process/run-program.ts";
import { capacityComplaint } from "./capacity-probe.ts";
import { failureOf } from "./probe-failure.ts";

/**
 * Runs one probe of a check, and resolves with the targets that answered in time. Never rejects.
 * With `isShown`, a command's output goes to stderr.
 */
export async function probe(check: CheckSettings, isShown = false): Promise<string[]> {
  return [...(await probeWithReasons(check, isShown)).passed];
}

/** Like `probe`, and also returns the reason for each HTTP target that failed. */
export async function probeWithReasons(
  check: CheckSettings,
  isShown = false,
  env: Readonly<Record<string, string>> = {},
): Promise<ProbeResult> {
  const { kind, timeoutMs } = check;
  if (isCapacityCheck(check)) {
    const complaint = await capacityComplaint(check, timeoutMs);
    return complaint === undefined ? { passed: [""] } : { passed: [], complaint };
  }
  if (check.kind === "command") {
    return {
      passed: (await succeeds("sh", ["-c", check.command], timeoutMs, isShown, env)) ? [""] : [],
    };
  }
  const reasons: Record<string, string> = {};
  const passes = async (target: string): Promise<boolean> => {
    if (kind !== "http") return await (kind === "ping" ? answersPing : connects)(target, timeoutMs);
    // Loaded on demand: every daemon imports this file, and few need HTTP and TLS.
    const { askUrl } = await import("./http-probe.ts");
    const failure = await failureOf(timeoutMs, (late) => askUrl(target, late));
    if (failure !== undefined) reasons[target] = failure.detail;
    return failure === undefined;
  };
  const results = await Promise.all(check.targets.map(passes));
  return { passed: check.targets.filter((_, index) => results[index]), reasons };
}

/** Whether the target answers one echo request in time. */
export async function answersPing(target: string, timeout: number): Promise<boolean> {
  const seconds = String(Math.max(1, Math.ceil(timeout / 1000)));
  return await succeeds("ping", ["-n", "-q", "-c", "1", "-W", seconds, target], timeout);
}

/** Whether the command exits with 0 in time. At the timeout, its process group is killed. */
export async function succeeds(
  command: string,
  args: readonly string[],
  timeout: number,
  isShown = false,
  env: Readonly<Record<string, string>> = {},
): Promise<boolean> {
  const output = isShown ? 2 : "ignore";
  const { code } = await runProgram([command, ...args], {
    env: { ...process.env, ...env },
    detached: true,
    stdout: output,
    stderr: output,
    timeoutMs: timeout,
  });
  return code === 0;
}

/** Whether ADDRESS:PORT or [ADDRESS]:PORT accepts a TCP connection in time. */
async function connects(target: string, timeout: number): Promise<boolean> {
  const at = target.lastIndexOf(":");
  const host = target.slice(0, at).replace(/^\[|\]$/g, "");
  return await new Promise((done) => {
    const socket = connect({ host, port: Number(target.slice(at + 1)) });
    const end = (ok: boolean): void => {
      socket.destroy();
      done(ok);
    };
    socket.setTimeout(timeout, () => end(false));
    socket.once("connect", () => end(true));
    socket.once("error", () => end(false));
  });
}
