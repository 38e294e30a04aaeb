import { fork } from "node:child_process";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { atEnd } from "../../src/tools/lab/at-end.ts";
import { setup as buildEarlierReleases } from "../support/released-build.ts";
import { type DrillOptions, type DrillResult, runDrill } from "./drill.ts";
import { keepEvidence } from "./drill-evidence.ts";
import { DRILL_KINDS, type DrillKind } from "./drill-kinds.ts";
import { planEvents, planRounds } from "./drill-plan.ts";
import { summarizeOutages } from "./realistic/outage-bounds.ts";
import { findUnknownName, optionsOf, realisticKinds } from "./realistic/realistic-kinds.ts";
import { nodeNames } from "./safety/safety-definition.ts";

const USAGE = `usage: npm run drills -- [--rounds N | --events N] [--kind NAME] [OPTION...]

Splits clusters of real daemons in network namespaces, in every way, and watches that nothing
exclusive is ever active twice and that all is served again once the fault is over. Kinds named
*-services instead lose their service network and get other definitions while they run: after each
round what is defined is active once, and nothing else is. Kinds named safety-* get three
overlapping faults of networks, processes, power, disks and fence devices per round. They must never
have two writers or lose an acknowledged change. Kinds named postgresql-*, redis-*, mariadb-* and
mysql-* run the shipped examples, with a DBA's work and two faults per round. They must keep every
confirmed write and restore every copy. mysql-* needs the directory of mysqld in MYSQL_BIN.
redis-* uses Valkey if Redis is not installed.
realistic-mariadb, -mysql, -postgresql and -redis have a large database that is at work, and one fault per
round. The time without a commit must stay within the manual's bound. They run only when they are named.
In kinds named lasting-*, a round is a link fault that lasts while nodes boot or daemons restart.
Service must resume in time and then stay where it is, and no node may lose power twice.
In kinds named sites-*, a round is the loss and return of a site, a link or a node; they need BIND.
In kinds named operator-*, a round is an outage in which an operator follows the advice of status.
In kinds named edits-*, a round is a random edit of the definition.
--rounds N   so many rounds in all (30)
--events N   instead, at least so many of the operator's events, half of them on two nodes;
             or of the DBA's, with the --kind of a database
--jobs N     so many clusters at a time (1)
--released   all nodes of safety-*, operator-*, edits-* and lasting-* run release 0.4
--each N     so many rounds per cluster (5); a new cluster of the next kind follows
--seed S     where the seeds begin (1): the same seed draws the same rounds
--kind NAME  only clusters of that kind, or of a family: splits, safety, lasting, operator, edits, sites, or a database
--keep       keep the logs of clusters that passed, too
--minutes N  begin no cluster after so long
For realistic-*, with lists separated by commas:
--megabytes N   the size of the database, from 10 to 1000 (1000)
--without LIST  leave out encryption, second-instance or long-work
--faults LIST   only these faults, such as primary:killed-server
--work LIST     only this work, such as large-transaction
kinds: ${DRILL_KINDS.map((kind) => kind.name).join(" ")}
`;

const print = (line: string): void => {
  process.stdout.write(`${line}\n`);
};

const { values } = parseArgs({
  options: {
    rounds: { type: "string", default: "30" },
    events: { type: "string" },
    each: { type: "string", default: "5" },
    seed: { type: "string", default: "1" },
    jobs: { type: "string", default: "1" },
    minutes: { type: "string", default: "60" },
    kind: { type: "string" },
    megabytes: { type: "string", default: "1000" },
    without: { type: "string" },
    faults: { type: "string" },
    work: { type: "string" },
    released: { type: "boolean", default: false },
    keep: { type: "boolean", default: false },
    help: { type: "boolean", default: false },
  },
});

async function main(): Promise<number> {
  const kinds = selectedKinds();
  const numbers = [values.rounds, values.events ?? "1", values.each, values.jobs];
  if (values.help || kinds.length === 0 || !numbers.every((text) => /^[1-9]\d*$/.test(text))) {
    print(USAGE);
    return 2;
  }
  const unknown = kinds[0]!.realistic && findUnknownName(kinds[0]!);
  if (unknown !== undefined) {
    print(unknown);
    return 2;
  }
  const campaign = { kinds, firstSeed: Number(values.seed), roundsEach: Number(values.each) };
  const waiting =
    values.events === undefined
      ? planRounds(campaign, Number(values.rounds))
      : planEvents(campaign, Number(values.events));
  if (waiting.some(({ kind }) => kind.oldNodes !== undefined)) await buildEarlierReleases();
  const until = Date.now() + Number(values.minutes) * 60_000;
  const results: DrillResult[] = [];
  const work = async (): Promise<void> => {
    while (waiting.length > 0 && Date.now() < until)
      results.push(await runCluster(waiting.shift()!));
  };
  await Promise.all(Array.from({ length: Number(values.jobs) }, work));
  printTotals(results);
  return results.every(({ problems }) => problems.length === 0) ? 0 : 1;
}

function selectedKinds(): DrillKind[] {
  const familyOf = (kind: DrillKind): string =>
    kind.database ??
    (kind.sites && "sites") ??
    (kind.safety && "safety") ??
    (kind.lasting && "lasting") ??
    (kind.operator && "operator") ??
    (kind.edits && "edits") ??
    "splits";
  const kinds = [
    ...DRILL_KINDS.filter(
      (kind) => values.kind === undefined || [kind.name, familyOf(kind)].includes(values.kind),
    ),
    ...namedRealisticKinds(),
  ]
    .filter(
      (kind) => values.events === undefined || kind.operator || (kind.database && values.kind),
    )
    .filter((kind) => kind.database !== "mysql" || process.env["MYSQL_BIN"] !== undefined);
  if (!values.released) return kinds;
  return kinds
    .filter((kind) => kind.safety || kind.lasting || kind.operator || kind.edits)
    .map((kind) => ({ ...kind, oldNodes: nodeNames(kind) }));
}

function namedRealisticKinds(): DrillKind[] {
  const megabytes = Number(values.megabytes);
  const isValid = Number.isInteger(megabytes) && megabytes >= 10 && megabytes <= 1_000;
  if (!isValid || values.events !== undefined) return [];
  const listOf = (text?: string): string[] => text?.split(",") ?? [];
  const lists = {
    without: listOf(values.without),
    faults: listOf(values.faults),
    work: listOf(values.work),
  };
  return realisticKinds({ megabytes, ...lists }).filter(({ name }) => name === values.kind);
}

async function runCluster(options: DrillOptions): Promise<DrillResult> {
  const { kind, seed, rounds } = options;
  const isAlone = values.jobs === "1";
  const say = (line: string): void => print(isAlone ? line : `${kind.name} ${seed}:${line}`);
  print(`${kind.name}, seed ${seed}`);
  const result = await (isAlone ? runDrill : runInProcess)({ ...options, say });
  if (result.overlapMs.length + result.lockTakenMs.length > 0) {
    const why = kind.mayServeTwice ? "as its definition allows" : "without fencing";
    say(
      `  ${why}: address up twice for ${listMs(result.overlapMs)}, lock for ${listMs(result.lockTakenMs)}`,
    );
  }
  for (const problem of result.problems) say(`  FAILED ${problem}`);
  if (result.problems.length > 0 || values.keep || result.counts["needless fencings"]) {
    const keepIn = join(tmpdir(), "paceline-drills", `${kind.name}-${seed}`);
    keepEvidence(result.evidence, keepIn);
    const args = [
      `--kind ${kind.name} --seed ${seed} --rounds 1 --each ${rounds}`,
      ...(kind.realistic ? optionsOf(kind.realistic) : []),
    ].join(" ");
    say(
      `  logs in ${keepIn}; replay: npm run drills -- ${args}${values.released ? " --released" : ""}`,
    );
  }
  return { ...result, evidence: {} };
}

function runInProcess(options: DrillOptions): Promise<DrillResult> {
  const child = fork(new URL("forked-drill.js", import.meta.url), [JSON.stringify(options)]);
  const forget = atEnd(() => child.kill("SIGTERM"));
  return new Promise((resolve, reject) => {
    child.on("message", (message: string | DrillResult) =>
      typeof message === "string" ? options.say?.(message) : resolve(message),
    );
    child.once("close", () => {
      forget();
      reject(new Error(`${options.kind.name}, seed ${options.seed} ended without a result`));
    });
  });
}

function printTotals(results: readonly DrillResult[]): void {
  const sorted = results.flatMap(({ healMs }) => healMs).sort((a, b) => a - b);
  const at = (share: number) => Math.round(sorted[Math.floor(share * (sorted.length - 1))] ?? 0);
  const failed = results.filter(({ problems }) => problems.length > 0);
  print(
    `${results.flatMap(({ rounds }) => rounds).length} rounds, ${failed.length} clusters with problems; ` +
      `served after the fault: median ${at(0.5)} ms, longest ${at(1)} ms`,
  );
  const servers = new Set(results.flatMap(({ server }) => server ?? []));
  if (servers.size > 0) print(`servers: ${[...servers].join(", ")}`);
  const outages = results.flatMap((result) => result.outages);
  if (outages.length > 0) for (const line of summarizeOutages(outages)) print(line);
  const totals = new Map<string, number>();
  for (const [name, count] of results.flatMap(({ counts }) => Object.entries(counts))) {
    totals.set(name, (totals.get(name) ?? 0) + count);
  }
  for (const [name, count] of [...totals].sort()) print(`${name}: ${count}`);
}

function listMs(spans: readonly (number | undefined)[]): string {
  return spans.length === 0 ? "no time" : `${spans.map((ms) => ms ?? "?").join(", ")} ms`;
}

process.exitCode = await main();
