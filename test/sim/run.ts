import { InvariantViolation } from "./checkers/checker.ts";
import {
  type ClusterResult,
  type ClusterRun,
  type Profile,
  simulateCluster,
} from "./cluster-simulation.ts";
import { describeDecisions } from "./decision-time.ts";
import { runEditCampaign } from "./edit-campaign.ts";
import { runLinkCampaign, selectCases, traceLinkCase } from "./links/link-campaign.ts";
import { OPERATOR_PROFILES, type OperatorProfile } from "./operator-profiles.ts";
import { simulateOperator } from "./operator-simulation.ts";
import { profilesOfSeed } from "./profile-shares.ts";
import { PROFILES } from "./profiles.ts";
import { readArguments, replayCommand } from "./replay.ts";
import type { SimulatedCluster } from "./simulated-cluster.ts";
import { digestOf, fixedRuns } from "./trace-digests.ts";

type AnyProfile = Profile | OperatorProfile;

const ALL_PROFILES: readonly AnyProfile[] = [...PROFILES, ...OPERATOR_PROFILES];

const USAGE = `usage: npm run simulate -- [--seeds N] [--from S] [--profile NAME] [--short] [--for SECONDS]
       npm run simulate -- --faults N [--from S] [--profile NAME]
       npm run simulate -- --nodes N [--interval MS] [--seeds N]
       npm run simulate -- --edits N [--from S | --seed S] [--for SECONDS]
       npm run simulate -- --links all | --links I/N | --links N [--from S] | --case N [--lines N]
       npm run simulate -- --digests N [--from S]
       npm run simulate -- --seed S [--profile NAME] [--short] [--lines N] [--node NAME]

Runs whole clusters on virtual time under faults, and checks invariants after every step.
--seeds N   so many seeds of every profile (100)
--for S     stops after so many seconds for each profile, whatever the number of seeds
--short     faults for a shorter time, as the tests do; seeds mean something else then
--faults N  one seed after another, until so many faults have been injected; slow profiles skip some seeds
--nodes N   loses one node of N, and the DC of N: how long until it is missed, and until the others act
--edits N   at least so many random edits of the definition, a third of them during a fault
--links N   judges availability under broken links: all cases, the I-th of N parts, or a sample of N
            cases for each cluster size
--case N    the trace of one of those cases
--digests N a digest of all outputs for N seeds of every profile; compare them before and after moving code
--seed S    one seed of every profile, with a readable trace of those that fail; of one profile
            the trace is always printed
--profile   "operator" selects all profiles with the truthful operator
profiles: ${ALL_PROFILES.map((profile) => profile.name).join(" ")}
`;

const print = (line: string): void => {
  process.stdout.write(`${line}\n`);
};

/** Enough to look into: the rest of that profile is not run. */
const FAILURES_MAX = 20;

interface Campaign {
  readonly from: number;
  readonly count: number;
  readonly isShort: boolean;
  readonly seconds: number;
}

function simulate(run: Omit<ClusterRun, "profile"> & { profile: AnyProfile }): ClusterResult {
  const { profile } = run;
  return "fencedBy" in profile
    ? simulateOperator({ ...run, profile })
    : simulateCluster({ ...run, profile });
}

function runMany(profiles: readonly AnyProfile[], campaign: Campaign): number {
  const { from, count, isShort } = campaign;
  let failures = 0;
  for (const profile of profiles) {
    const begun = process.hrtime.bigint();
    const cpu = process.cpuUsage();
    const totals = { steps: 0, acknowledged: 0, recoveries: [] as number[], failed: 0, seeds: 0 };
    for (let seed = from; seed < from + count; seed++) {
      if (Number(process.hrtime.bigint() - begun) / 1e9 > campaign.seconds) break;
      if (totals.failed >= FAILURES_MAX) break;
      totals.seeds++;
      try {
        const { cluster, acknowledged, recoveryMs } = simulate({ seed, profile, isShort });
        totals.steps += cluster.steps;
        totals.acknowledged += acknowledged;
        totals.recoveries.push(recoveryMs);
      } catch (error) {
        totals.failed++;
        report(profile, seed, error, isShort);
      }
    }
    failures += totals.failed;
    const used = process.cpuUsage(cpu);
    const cpuSeconds = (used.user + used.system) / 1e6;
    const recoveries = totals.recoveries.sort((a, b) => a - b);
    const at = (share: number) =>
      Math.round(recoveries[Math.floor(share * recoveries.length)] ?? 0);
    print(
      `${profile.name}: ${totals.seeds} seeds from ${from}, ${totals.failed} failed, ${totals.steps} steps, ` +
        `${totals.acknowledged} acknowledged writes, recovery median ${at(0.5)} ms, ` +
        `p99 ${at(0.99)} ms, ${(totals.seeds / cpuSeconds).toFixed(1)} seeds per CPU second`,
    );
  }
  return failures;
}

function runUntilFaults(profiles: readonly AnyProfile[], from: number, wanted: number): number {
  let [seed, faults, failed] = [from, 0, 0];
  for (; faults < wanted && failed < FAILURES_MAX; seed++) {
    const before = faults + failed;
    for (const profile of profilesOfSeed(profiles, seed)) {
      try {
        faults += simulate({ seed, profile, isShort: false }).cluster.faults;
      } catch (error) {
        failed++;
        report(profile, seed, error, false);
      }
    }
    if (faults + failed === before)
      throw new Error("these profiles inject no faults that are counted");
  }
  print(`faults: ${faults}`);
  print(`${seed - from} seeds from ${from} of ${profiles.length} profiles, ${failed} failed`);
  return failed;
}

function report(profile: AnyProfile, seed: number, error: unknown, isShort: boolean): void {
  const message = error instanceof InvariantViolation ? error.message : describe(error);
  print(`FAILED ${profile.name} seed ${seed}: ${message.split("\n").slice(0, 12).join("\n  ")}`);
  print(`  replay: ${replayCommand({ profile: profile.name, seed, isShort })}`);
}

function describe(error: unknown): string {
  return error instanceof Error ? (error.stack ?? error.message) : String(error);
}

interface OneRun {
  readonly seed: number;
  readonly isShort: boolean;
  /** The trace: of so many lines, of one node or of all, and of a run that holds or only of others. */
  readonly lines: number;
  readonly node: string | undefined;
  readonly isAlwaysTold: boolean;
}

function runOne(profile: AnyProfile, run: OneRun): number {
  const { seed, isShort, lines, node, isAlwaysTold } = run;
  let cluster: SimulatedCluster | undefined;
  let failure: unknown;
  try {
    simulate({
      seed,
      profile,
      isShort,
      traceLimit: lines,
      prepare: (made) => {
        cluster = made;
      },
    });
  } catch (error) {
    failure = error;
  }
  const ofNode = (line: string) =>
    node === undefined || new RegExp(`^ *[0-9.]+ (${node}|FAULT|OPERATOR) `).test(line);
  const told = isAlwaysTold || failure !== undefined ? cluster?.trace.lines() : [];
  for (const line of told ?? []) if (ofNode(line)) print(line);
  if (failure === undefined) {
    print(`${profile.name} seed ${seed}: all invariants held`);
    return 0;
  }
  report(profile, seed, failure, isShort);
  return 1;
}

function main(): number {
  const values = readArguments(process.argv.slice(2));
  const named =
    values.profile === "operator"
      ? OPERATOR_PROFILES
      : ALL_PROFILES.filter(({ name }) => name === values.profile);
  if (values.help || (values.profile !== undefined && named.length === 0)) {
    print(USAGE);
    return values.help ? 0 : 2;
  }
  if (values.edits !== undefined) {
    const edits = Number(values.edits);
    const firstSeed = Number(values.seed ?? values.from);
    const traceLimit = values.seed === undefined ? 0 : Number(values.lines);
    const campaign = { edits, firstSeed, seconds: Number(values.for), traceLimit };
    if (edits > 0) return Math.min(1, runEditCampaign(campaign, print));
    print(USAGE);
    return 2;
  }
  if (values.digests !== undefined) {
    for (const run of fixedRuns(Number(values.from), Number(values.digests)))
      print(`${run.name} ${digestOf(run)}`);
    return 0;
  }
  if (values.links !== undefined)
    return Math.min(1, runLinkCampaign(selectCases(values.links, Number(values.from)), print));
  if (values.case !== undefined)
    return Math.min(1, traceLinkCase(Number(values.case), Number(values.lines), print));
  if (values.nodes !== undefined) {
    const size = { nodes: Number(values.nodes), intervalMs: Number(values.interval) };
    const { lines, isWithin } = describeDecisions(size, Number(values.seeds ?? 3));
    for (const line of lines) print(line);
    return isWithin ? 0 : 1;
  }
  const profiles = named.length > 0 ? named : ALL_PROFILES;
  if (values.seed !== undefined) {
    const run: OneRun = {
      ...{ seed: Number(values.seed), isShort: values.short, node: values.node },
      ...{ lines: Number(values.lines), isAlwaysTold: named.length === 1 },
    };
    return Math.max(...profiles.map((profile) => runOne(profile, run)));
  }
  if (values.faults !== undefined)
    return Math.min(1, runUntilFaults(profiles, Number(values.from), Number(values.faults)));
  const campaign: Campaign = {
    from: Number(values.from),
    count: Number(values.seeds ?? 100),
    isShort: values.short,
    seconds: Number(values.for),
  };
  return runMany(profiles, campaign) > 0 ? 1 : 0;
}

process.exitCode = main();
