import { Resolver } from "node:dns/promises";
import { connect } from "node:net";
import type { CheckResult, CheckRun } from "../../balancing/balancer-events.ts";
import type { Millis } from "../../core/units.ts";
import type { ServerCheck } from "../../model/definition/service-definition.ts";
import { answersPing } from "./check-probe.ts";
import { complaintOf } from "./command-probe.ts";
import { askHttp } from "./http-probe.ts";
import { failureOf } from "./probe-failure.ts";

/** Limits the memory for one answer of a server. */
const BODY_MAX = 1024 * 1024;

interface Target {
  readonly address: string;
  readonly port: number;
  readonly timeoutMs: Millis;
}

/** Checks a server once. Never rejects, and takes hardly longer than the check's timeout. */
export async function probeServer({ check, server }: CheckRun): Promise<CheckResult> {
  const { address, port } = server;
  const { timeoutMs } = check;
  const target = { address, port: check.port ?? port, timeoutMs };
  const failure = await failureOf(timeoutMs, (late) => ask(check, target, server.name, late));
  if (failure === undefined) return { ok: true };
  // A refusal on another port says nothing about the port of the service.
  const isRefused = failure.isRefused && target.port === port;
  return { ok: false, detail: failure.detail, ...(isRefused && { isRefused }) };
}

async function ask(
  check: ServerCheck,
  target: Target,
  name: string,
  late: AbortSignal,
): Promise<void> {
  switch (check.kind) {
    case "tcp":
      await converse(target, late, []);
      break;
    case "smtp":
      // RFC 5321, 4.3.2: 220 opens a session, and 250 answers EHLO.
      await converse(target, late, [
        { expected: "220", say: `EHLO ${check.hello}` },
        { expected: "250", say: "QUIT" },
      ]);
      break;
    case "http":
      await askHttp(check, target, late);
      break;
    case "dns":
      await askDns(check, target, late);
      break;
    case "ping":
      if (!(await answersPing(target.address, target.timeoutMs))) throw new Error("no echo");
      break;
    case "command":
      await runCommand(check.command, target, name);
      break;
  }
}

async function runCommand(command: string, target: Target, name: string): Promise<void> {
  const { address, port, timeoutMs } = target;
  const env = { SERVER_NAME: name, SERVER_ADDRESS: address, SERVER_PORT: String(port) };
  const complaint = await complaintOf(command, env, timeoutMs);
  if (complaint !== undefined) throw new Error(complaint);
}

interface Exchange {
  /** The expected prefix of the last line of the server's answer. */
  readonly expected: string;
  readonly say: string;
}

/** Connects, and goes through a dialogue of lines. */
async function converse(
  { address: host, port }: Target,
  late: AbortSignal,
  dialogue: readonly Exchange[],
): Promise<void> {
  const socket = connect({ host, port });
  const left = [...dialogue];
  let heard = "";
  try {
    await new Promise<void>((done, fail) => {
      late.addEventListener("abort", () => fail(new Error("late")), { once: true });
      socket.once("error", fail);
      socket.once("close", () => fail(new Error("the connection was closed")));
      socket.once("connect", () => left.length === 0 && done());
      socket.setEncoding("latin1").on("data", (text: string) => {
        heard = (heard + text).slice(-BODY_MAX);
        // The lines before the last one have a hyphen behind the number (RFC 5321, 4.2.1).
        const last = /^\d{3}(?: .*)?\r?\n$/m.exec(heard)?.[0];
        const next = last === undefined ? undefined : left.shift();
        if (last === undefined || next === undefined) return;
        heard = "";
        if (!last.startsWith(next.expected)) fail(new Error(`answered ${last.trim()}`));
        socket.write(`${next.say}\r\n`);
        if (left.length === 0) done();
      });
    });
  } finally {
    socket.destroy();
  }
}

/** Passes if the server returns any record of the type. */
async function askDns(
  { name, type }: Extract<ServerCheck, { kind: "dns" }>,
  { address, port, timeoutMs }: Target,
  late: AbortSignal,
): Promise<void> {
  const resolver = new Resolver({ timeout: timeoutMs, tries: 1 });
  resolver.setServers([address.includes(":") ? `[${address}]:${port}` : `${address}:${port}`]);
  late.addEventListener("abort", () => resolver.cancel(), { once: true });
  await resolver.resolve(name, type);
}
