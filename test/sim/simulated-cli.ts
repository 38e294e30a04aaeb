import { syncBuiltinESMExports } from "node:module";
import timers from "node:timers/promises";
import { runCli } from "../../src/cli/run-cli.ts";
import { type ControlClient, ControlError } from "../../src/io/control/control-client.ts";
import type { ControlReply, ControlRequest } from "../../src/model/reports/control.ts";
import type { CliResult, CommandSite, Steps } from "../operator/site.ts";
import type { SimulatedCluster } from "./simulated-cluster.ts";
import { SimulatedSite } from "./simulated-site.ts";

export interface TerminalRun extends CliResult {
  readonly questions: readonly string[];
}

/** Runs the real CLI on a simulated node. Virtual time passes while it waits. `typed`: the answers on a terminal. */
export async function simulatedCli(
  cluster: SimulatedCluster,
  node: string,
  command: string,
  typed?: string,
): Promise<TerminalRun> {
  const texts = { out: "", err: "" };
  const questions: string[] = [];
  const { setTimeout } = timers;
  performance.now = () => cluster.queue.now;
  timers.setTimeout = (async (ms = 0) => cluster.runFor(ms)) as typeof setTimeout;
  syncBuiltinESMExports();
  try {
    const exit = await runCli(command.split(" "), {
      ...{ env: { USER: "ann" }, color: false, interactive: typed !== undefined },
      now: () => Math.round(cluster.host(node).wall()),
      out: (text) => {
        texts.out += text;
      },
      err: (text) => {
        texts.err += text;
      },
      ask: async (question) => {
        questions.push(question);
        return typed ?? "";
      },
      connect: async () => clientOf(cluster, node),
    });
    return { exit, ...texts, questions };
  } finally {
    Reflect.deleteProperty(performance, "now");
    timers.setTimeout = setTimeout;
    syncBuiltinESMExports();
  }
}

function clientOf(cluster: SimulatedCluster, node: string): ControlClient {
  const request = async (wanted: ControlRequest, { timeoutMs = 30_000 } = {}): Promise<unknown> => {
    const replies: ControlReply[] = [];
    cluster.host(node).request(JSON.parse(JSON.stringify(wanted)), (reply) => replies.push(reply));
    cluster.runUntil(() => replies.length > 0, timeoutMs, 5);
    const [reply = { ok: false, code: "NO_ANSWER", message: "no answer" }] = replies;
    if (!reply.ok) throw new ControlError(reply);
    return JSON.parse(JSON.stringify(reply.result));
  };
  return { request, close: () => undefined } as unknown as ControlClient;
}

/** A simulated site whose commands go through the real CLI. */
export class SimulatedCommandSite extends SimulatedSite implements CommandSite {
  readonly lagMs = 0;
  readonly #cluster: SimulatedCluster;
  #running: Promise<unknown> | undefined;

  constructor(cluster: SimulatedCluster, define: (revision: string) => string) {
    super(cluster, define);
    this.#cluster = cluster;
  }

  *cli(node: string, command: string): Steps<CliResult> {
    const results: CliResult[] = [];
    this.#running = simulatedCli(this.#cluster, node, command).then((each) => results.push(each));
    yield 0;
    return results[0]!;
  }

  async perform(steps: Steps): Promise<void> {
    for (const ms of steps) {
      await this.#running;
      if (ms > 0) this.#cluster.runFor(ms);
    }
  }
}
