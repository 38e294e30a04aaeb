import { setTimeout as sleep } from "node:timers/promises";
import { takenForOwn, takenForOwnWords } from "../../config/checks/own-network.ts";
import { spanText } from "../../core/span-text.ts";
import type { Millis } from "../../core/units.ts";
import { hostExists } from "../../io/host/neighbour-lookup.ts";
import { ownInterfaces, ownNode, thisHost } from "../../io/host/own-node.ts";
import { readKeyFile } from "../../io/storage/key-file.ts";
import { tryLink } from "../../io/transport/network-trial.ts";
import { TrialResponder } from "../../io/transport/trial-responder.ts";
import { UdpTransport } from "../../io/transport/udp-transport.ts";
import type { MessagingConfig } from "../../model/cluster/peer.ts";
import type { Definition } from "../../model/definition/definition.ts";
import type { StatusReport } from "../../model/reports/status-report.ts";
import { listLines } from "../../views/format/list-lines.ts";
import type { ClusterKey } from "../../wire/cluster-key.ts";
import { type CliContext, printJson, withClient } from "../common/cli-context.ts";
import { CliError, shownError } from "../common/cli-error.ts";
import { EXIT, type ExitCode } from "../common/cli-exit-codes.ts";
import { checkBytes, readDefinition } from "../common/definition-source.ts";
import { hostFindings } from "./host-findings.ts";
import { type CheckedLink, type Finding, findingsOf } from "./network-findings.ts";
import { storageFindings } from "./storage-findings.ts";

export interface NodeCheckOptions {
  readonly config?: string;
  readonly as?: string;
  readonly wait?: Millis;
}

/**
 * Before the cluster runs, the operator needs this time to start the same command on the other
 * hosts.
 */
const MEETING_MS: Millis = 60_000;
/** Keep answering until no peer has sent a test for this long. */
const QUIET_MS: Millis = 3_000;

/** This host's definition and node name, and its status if the cluster runs. */
interface Here {
  readonly definition: Definition;
  readonly self: string;
  /** Absent if no daemon runs here. */
  readonly report?: StatusReport;
}

/** The local end of the link tests. */
interface TrialSide {
  readonly here: Here;
  readonly config: MessagingConfig;
  readonly keys: readonly ClusterKey[];
}

interface Result extends CheckedLink {
  readonly findings: readonly Finding[];
}

/** `paceline node check`: tests each link to the other nodes in both directions. */
export async function checkNodes(
  context: CliContext,
  name: string | undefined,
  options: NodeCheckOptions,
): Promise<ExitCode> {
  const here = await whereAmI(context, options);
  const { definition, self, report } = here;
  const others = definition.nodes.map((node) => node.name).filter((node) => node !== self);
  if (name !== undefined && !others.includes(name)) {
    const known = `the other nodes are ${others.join(", ")}`;
    throw new CliError("NOT_FOUND", `${name} is not another node of ${definition.cluster}`, known);
  }
  const read = readKeyFile(definition.messaging.keyFile);
  if ("problem" in read) {
    const hint =
      process.geteuid?.() === 0 ? read.problem.hint : "run this as root: sudo paceline …";
    throw new CliError("KEY_FILE", read.problem.message, hint);
  }
  const config = configOf(definition, self);
  const wanted = name === undefined ? others : [name];
  const answers = report === undefined ? answerOthers(config, read.keys) : undefined;
  try {
    const until = performance.now() + (options.wait ?? (answers === undefined ? 0 : MEETING_MS));
    const side = { here, config, keys: read.keys };
    const results = await tryAll(context, side, wanted, until);
    const host = [...(await hostFindings()), ...(await storageFindings(definition, self))];
    const isWell = [...results.flatMap(({ findings }) => findings), ...host].every(isHarmless);
    show(context, results, config, host);
    await answers?.quiet();
    return isWell ? EXIT.ok : EXIT.failed;
  } finally {
    answers?.close();
  }
}

async function whereAmI(context: CliContext, options: NodeCheckOptions): Promise<Here> {
  const running = await fromDaemon(context);
  const source =
    running?.text && options.config === undefined
      ? checkBytes(Buffer.from(running.text), "the definition in force")
      : await readDefinition(options.config);
  const { definition, file } = source;
  if (definition === undefined) {
    throw new CliError("INVALID", `${file} has errors`, `see them: paceline config check ${file}`);
  }
  const host = options.as === undefined ? thisHost() : { name: options.as, addresses: [] };
  const self = running?.report.node ?? ownNode(definition, host);
  if (self === undefined || !definition.nodes.some((node) => node.name === self)) {
    const names = definition.nodes.map((node) => node.name).join(", ");
    const hint = `specify this host's node name: --as NAME (${names})`;
    throw new CliError("NOT_FOUND", `${file} does not name this host, ${self ?? host.name}`, hint);
  }
  return { definition, self, ...(running && { report: running.report }) };
}

/** Returns undefined if no daemon runs here. `text` is absent until the cluster has formed once. */
async function fromDaemon(
  context: CliContext,
): Promise<{ readonly report: StatusReport; readonly text?: string } | undefined> {
  try {
    return await withClient(context, async (client) => {
      const report = await client.request({ method: "status" });
      const shown = client.request({ method: "config-show" }).catch(() => undefined);
      const text = (await shown)?.text;
      return { report, ...(text && { text }) };
    });
  } catch (error) {
    if (shownError(error).exit === EXIT.unreachable) return undefined;
    throw error;
  }
}

function configOf({ cluster, messaging, nodes }: Definition, self: string): MessagingConfig {
  const { transport, group, port, advertIntervalMs, maxDatagram } = messaging;
  const places = nodes.map(({ name, addresses }) => ({ name, addresses }));
  const rest = { transport, group, port, advertIntervalMs, maxDatagram, nodes: places };
  return { cluster, self, ...rest, stuckAfterMs: 0 };
}

/**
 * Answers link tests as a daemon does, so that hosts can test each other before any daemon runs.
 */
function answerOthers(config: MessagingConfig, keys: readonly ClusterKey[]) {
  const answerer = new TrialResponder({
    config,
    keys,
    send: (link, to, bytes) => transport.send(link, to, bytes),
  });
  const transport = new UdpTransport({
    config,
    onDatagram: (link, from, bytes) => void answerer.take(link, from, bytes),
    // The link test detects transport errors itself.
    onNote: () => undefined,
  });
  return {
    quiet: async () => {
      while (performance.now() - answerer.triedAt < QUIET_MS) await sleep(100);
    },
    close: () => {
      answerer.close();
      transport.close();
    },
  };
}

async function tryAll(
  context: CliContext,
  side: TrialSide,
  wanted: readonly string[],
  until: Millis,
): Promise<readonly Result[]> {
  const { here, config } = side;
  const own = config.nodes.find(({ name }) => name === here.self)?.addresses.length ?? 0;
  const links = config.nodes
    .filter(({ name }) => wanted.includes(name))
    .flatMap(({ name, addresses }) =>
      addresses.slice(0, own).map((address, link) => ({ node: name, address, link })),
    );
  const results = new Map<string, Result>();
  let isTold = false;
  for (;;) {
    const open = links.filter(({ node, link }) => isSilent(results.get(`${node} ${link}`)));
    const tried = open.map(async (each) => {
      const result = await tryOne(side, each);
      results.set(`${each.node} ${each.link}`, result);
    });
    await Promise.all(tried);
    const silent = [...results.values()].filter(isSilent).map(({ node }) => node);
    if (silent.length === 0 || performance.now() > until) break;
    if (!isTold && here.report === undefined) {
      const names = [...new Set(silent)].join(", ");
      const span = spanText(until - performance.now());
      context.err(`no answer yet from ${names}: run the same command there within ${span}\n`);
    }
    isTold = true;
    await sleep(500);
  }
  return links.flatMap(({ node, link }) => results.get(`${node} ${link}`) ?? []);
}

function isSilent(result: Result | undefined): boolean {
  if (result === undefined) return true;
  const { heard, isUnreadable } = result.trial.small;
  return heard === undefined && !isUnreadable && !result.findings.every(isHarmless);
}

async function tryOne(
  { here: { definition, self }, config, keys }: TrialSide,
  { node, link, address }: Pick<CheckedLink, "node" | "link" | "address">,
): Promise<Result> {
  const trial = await tryLink({ config, keys, peer: node, link });
  const isUnanswered = trial.small.heard === undefined && trial.small.error === undefined;
  const there = isUnanswered ? await hostExists(address) : undefined;
  const [taken] = takenForOwn(ownInterfaces(), new Map([[node, [address]]]));
  const checked = {
    ...{ node, link, address, port: config.port + link, trial, isThere: there },
    taken: taken && takenForOwnWords(taken),
  };
  const { keyFile, maxDatagram } = definition.messaging;
  return { ...checked, findings: findingsOf(checked, { self, maxDatagram, keyFile }) };
}

function isHarmless({ severity }: Finding): boolean {
  return severity === "info";
}

function show(
  context: CliContext,
  results: readonly Result[],
  config: MessagingConfig,
  host: readonly Finding[],
): void {
  if (context.json) {
    const links = results.map(({ node, link, address, port, findings }) => {
      return { node, link, address, port, ok: findings.every(isHarmless), findings };
    });
    printJson(context, {
      node: config.self,
      ok: links.every(({ ok }) => ok) && host.every(isHarmless),
      links,
      host,
    });
    return;
  }
  const tried = ["name", "key", "clock", "port", `datagrams of ${config.maxDatagram} bytes`];
  if (config.transport === "multicast") tried.push("multicast");
  for (const { node, address, port, findings } of results) {
    const where = `${node} (${address}, UDP port ${port})`;
    if (findings.every(({ code }) => code === "HOST_PROBE")) {
      context.out(
        `${context.paint("green", "✓")} ${where}: ${tried.join(", ")}: all well both ways\n`,
      );
    }
    showFindings(context, where, findings);
  }
  showFindings(context, `${config.self} (this host)`, host);
}

function showFindings(context: CliContext, where: string, findings: readonly Finding[]): void {
  for (const { message, hint, severity } of findings) {
    const mark = severity === "info" ? context.paint("dim", "·") : context.paint("red", "✗");
    context.out(`${mark} ${where}: ${message}\n`);
    for (const line of listLines(hint, "    → ", "      ")) context.out(`${line}\n`);
  }
}
