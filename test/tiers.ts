/** The suites of tests, and the tiers that run them. vitest.config.ts makes a project of each suite. */

/** Globs below `test`, without `.test.ts`. A file belongs to the first suite that matches it. */
export const SUITES = {
  /** Virtual machines with Debian's kernel: DRBD, shared disks, watchdogs, IPVS, bonds. */
  machines: ["machines/*"],
  /** Databases and other large programs, IPVS, stress, the life cycle of packages, fresh seeds. */
  release: [
    "{databases,integrations,ipvs,stress}/*",
    "package/{lifecycle,rpm-install}",
    "sim/seeds-fresh",
  ],
  /** A cross-section of the tests with real daemons. */
  smoke: ["netns/{daemon-cluster,fencing}"],
  /** Real daemons in network namespaces and containers. */
  cluster: ["{netns,demo}/*", "package/deb-install"],
  /** Long computations: all fixed seeds, comparisons with Pacemaker, installations by npm. */
  exhaustive: [
    "sim/{seeds-odd,seeds-even,grace-invariants,largest-cluster}",
    "{conformance,differential}/*",
    "interop/{import-round-trip,imported-fencing}",
    "policy/plan-work",
    "package/npm-install",
  ],
  /** Whole clusters on virtual time: scenarios, regression seeds and three seeds per profile. */
  simulation: ["sim/**/*"],
  /** Tests that use the build, processes, sockets or root. */
  process: [
    "{agents,bench,cli,daemon,io,package,tools}/**/*",
    "monitoring/ready-made",
    "readme",
    // These turn off V8's optimizers for their process.
    "controller/timeline-work",
    "transition/runner-growth",
  ],
  /** Pure tests and scenario files. */
  unit: ["**/*"],
};

export type SuiteName = keyof typeof SUITES;

const QUICK: SuiteName[] = ["unit", "simulation", "process", "smoke"];
const FULL: SuiteName[] = [...QUICK, "exhaustive", "cluster"];

/** These do not depend on the version of Node.js, and their files can share a process. */
export const PURE_SUITES: readonly SuiteName[] = ["unit", "simulation"];

/** The suites of each tier, in the order in which they run. */
export const TIERS: Readonly<Record<string, readonly SuiteName[]>> = {
  unit: ["unit"],
  quick: QUICK,
  full: FULL,
  /** For CI, which has run the quick tier on the oldest Node.js. */
  rest: FULL.filter((suite) => !PURE_SUITES.includes(suite)),
  release: ["release"],
  machines: ["machines"],
  all: [...FULL, "release"],
};
