/* The parts of a release's tests, in the order in which they run. */
import { readdirSync, readFileSync } from "node:fs";
import { join, matchesGlob } from "node:path";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { SUITES, type SuiteName } from "../tiers.ts";

export type Part = TestPart | CommandPart;

interface PartBase {
  readonly name: string;
  /** Where the tested programs run, besides the host. */
  readonly platform: string;
  readonly seed?: number;
}

/** Each test file is a step. */
export interface TestPart extends PartBase {
  readonly tier: string;
  readonly files: readonly string[];
}

export interface CommandPart extends PartBase {
  readonly steps: readonly CommandStep[];
  /** How many steps run at a time. */
  readonly jobs?: number;
  /** The commands run with the programs that a fresh machine has, and build the checkout themselves. */
  readonly isPlain?: boolean;
}

export interface CommandStep {
  readonly name: string;
  /** A shell command. */
  readonly line: string;
  readonly seed?: number;
  /** By unit: a pattern whose first group is a number in the output. All matches are added. */
  readonly counts: Readonly<Record<string, RegExp>>;
}

/** No step uses that many seeds. */
const SEEDS_PER_STEP = 100_000;
const ROUNDS = { rounds: /^(\d+) rounds, /gm };
const TESTS = { tests: /^ +Tests +(\d+) passed/gm };

/** CI runs these tests with the host's tools, which may be older. */
const TOOL_TESTS = [
  ...["test/agents/", "io/fence-agents", "netns/fencing-devices", "netns/balanc", "netns/drain"],
  ...["netns/forwarding", "netns/own-firewall", "netns/imported-hosts", "netns/network-check"],
  ...["netns/role-change", "netns/virtual-mac", "netns/web-servers", "netns/source-address"],
  ...["netns/moved-from-keepalived", "io/nft-watch"],
];
const TOOLS =
  "iputils-ping ndisc6 conntrack nginx haproxy curl perl keepalived pgbouncer ipmitool openipmi fence-agents resource-agents pacemaker-cli-utils libxml2-utils shellcheck";

/** `firstSeed` comes from the commit, so no fix can have been tried on its seeds. */
export function releaseParts(firstSeed: number): Part[] {
  const compatibility = filesOf(["**/*"]).filter(
    (file) => !file.startsWith("test/release/") && usesEarlierRelease(file),
  );
  const suite = (name: SuiteName): string[] =>
    filesOf(SUITES[name]).filter((file) => !compatibility.includes(file));
  const drill = (name: string, options: string, root = ""): CommandStep => ({
    name,
    line: `${root}node dist-test/drills/run.js --kind ${name} ${options} --seed ${firstSeed} --minutes Infinity`,
    seed: firstSeed,
    counts: ROUNDS,
  });
  const campaign = (unit: string, steps: number, each: number): CommandStep[] =>
    Array.from({ length: steps }, (_, index) => {
      const seed = firstSeed + index * SEEDS_PER_STEP;
      const line = `node dist-test/sim/run.js --${unit} ${each} --from ${seed}`;
      const counts = { [unit]: new RegExp(`^${unit}: (\\d+)$`, "gm") };
      return { name: `${unit}-${index + 1}`, line, seed, counts };
    });
  const debian13 = "PACKAGES=rsync test/roots/in-root.sh trixie ";
  const databases = (prefix: string, options: string): CommandStep[] => [
    ...["postgresql", "mariadb", "redis"].map((each) => drill(prefix + each, options, debian13)),
    drill(`${prefix}mysql`, options),
  ];
  return [
    {
      name: "ci",
      platform: "containers with Debian 13 and 12",
      isPlain: true,
      steps: [{ name: ".ci/run", line: "bash .ci/run", counts: TESTS }],
    },
    {
      name: "workflows",
      platform: "actionlint",
      steps: [
        {
          name: "actionlint",
          line: "actionlint -verbose",
          counts: { files: /errors? in (\d+) files/g },
        },
      ],
    },
    { name: "compatibility", platform: "every earlier release", tier: "all", files: compatibility },
    {
      name: "system-tools",
      platform: "the network and fencing tools of Debian 13",
      steps: [
        {
          name: "debian-13",
          line: `PACKAGES='${TOOLS}' PACELINE_TIER=full test/roots/in-root.sh trixie node node_modules/vitest/vitest.mjs run ${TOOL_TESTS.join(" ")}`,
          counts: TESTS,
        },
      ],
    },
    {
      name: "campaign",
      platform: "the simulator",
      jobs: 2,
      // The steps are short, because an interruption loses those that run.
      steps: [...campaign("edits", 10, 1_000), ...campaign("faults", 40, 2_500)],
    },
    {
      name: "safety",
      platform: "network namespaces",
      steps: [drill("safety", "--rounds 60 --jobs 2")],
    },
    {
      name: "drills",
      platform: "network namespaces",
      steps: [
        drill("splits", "--rounds 44 --each 2 --jobs 2"),
        drill("lasting", "--rounds 16 --each 2 --jobs 2"),
        drill("operator", "--events 100 --each 3 --jobs 2"),
        drill("edits", "--rounds 40 --each 20 --jobs 2"),
        drill("sites", "--rounds 6 --each 3"),
      ],
    },
    {
      name: "database-drills",
      platform: "the servers of Debian 13; MySQL 8.4",
      steps: [
        ...databases("", "--rounds 10"),
        ...databases("realistic-", "--rounds 20 --each 20 --megabytes 100"),
      ],
    },
    {
      name: "release-tier",
      platform: "the host's servers; MySQL 8.4; PostgreSQL 18; containers",
      tier: "release",
      files: suite("release"),
    },
    {
      name: "machines",
      platform: "emulated guests with Debian 13 and testing",
      tier: "machines",
      files: suite("machines"),
      seed: firstSeed,
    },
  ];
}

export function stepsOf(part: Part): readonly string[] {
  return "files" in part ? part.files : part.steps.map(({ name }) => name);
}

function filesOf(globs: readonly string[]): string[] {
  return readdirSync(join(ROOT, "test"), { recursive: true, encoding: "utf8" })
    .filter((name) => globs.some((glob) => matchesGlob(name, `${glob}.test.ts`)))
    .map((name) => `test/${name}`)
    .sort();
}

function usesEarlierRelease(file: string): boolean {
  return /\b(RELEASE_0_\d|EARLIER_RELEASES)\b/.test(readFileSync(join(ROOT, file), "utf8"));
}
