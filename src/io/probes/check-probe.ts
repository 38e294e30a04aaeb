import { connect } from "node:net";
import type { ProbeResult } from "../../lrm/health-checks.ts";
import { isCapacityCheck } from "../../model/definition/capacity-check.ts";
import type { CheckSettings } from "../../model/definition/definition.ts";
import type { ProcessResult } from "../process/process-run.ts";
import { runProgram } from "../process/run-program.ts";
import { capacityComplaint } from "./capacity-probe.ts";
import { endingOf } from "./command-probe.ts";
import { failureOf } from "./probe-failure.ts";

/**
 * Runs one probe of a check, and resolves with the targets that answered in time. Never rejects.
 * With `isShown`, a command's output goes to stderr.
 */
export async function probe(check: CheckSettings, isShown = false): Promise<string[]> {
  return [...(await probeWithReasons(check, isShown)).passed];
}

/** Like `probe`, and also returns why a command, a measurement or an HTTP target failed. */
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
    const result = await run("sh", ["-c", check.command], timeoutMs, isShown, env);
    return result.code === 0
      ? { passed: [""] }
      : { passed: [], complaint: endingOf(result, timeoutMs) };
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
  return (await run("ping", ["-n", "-q", "-c", "1", "-W", seconds, target], timeout)).code === 0;
}

/** At the timeout, the command's process group is killed. */
async function run(
  command: string,
  args: readonly string[],
  timeout: number,
  isShown = false,
  env: Readonly<Record<string, string>> = {},
): Promise<ProcessResult> {
  const output = isShown ? 2 : "ignore";
  return await runProgram([command, ...args], {
    env: { ...process.env, ...env },
    detached: true,
    stdout: output,
    stderr: output,
    timeoutMs: timeout,
  });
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
