/** The suites of tests, and the tiers that run them. vitest.config.ts makes a project of each suite. */

/** Globs below `test`, without `.test.ts`. A file belongs to the first suite that matches it. */
export const SUITES = {
  /** Virtual machines with Debian's kernel: DRBD, shared disks, watchdogs, IPVS, bonds. */
  machines: ["machines/*"],
  /** Databases and other large programs, IPVS, stress, the life cycle of packages, long simulations. */
  release: [
    "{databases,integrations,ipvs,stress}/*",
    "package/{lifecycle,rpm-install}",
    "sim/seeds-fresh",
    "sim/links/all-cases-*",
  ],
  /** The installed packages, on machines with systemd and nothing else. */
  acceptance: ["acceptance/*"],
  /** A cross-section of the tests with real daemons. Those on loopback need no privileges. */
  smoke: ["netns/daemon-cluster", "demo/loopback"],
  /** Real daemons in network namespaces and containers, earlier releases, and slow tests of processes. */
  cluster: [
    "{netns,demo}/*",
    "package/deb-install",
    "daemon/{release,detector}-compatibility",
    "agents/{provider-address,vip-routes}",
    "cli/{edit-commands,lost-output}",
    "daemon/bytecode",
    "io/{fence-agents,fence-device-runner,frozen-helper,network-trial}",
    "package/{package-command,release-files}",
    "tools/skip-report",
    // It turns off V8's optimizers, so it must not share a process.
    "policy/plan-work",
  ],
  /** A cross-section of the simulator: one seed of each profile, its own checks, and basic scenarios. */
  simulation: [
    "sim/seeds-first-*",
    "sim/{checkers,even-splits,event-queue,failback,fenced-once}",
    "sim/simulated-{lost-quorum,parts,retry}",
    "sim/links/*",
  ],
  /** Long computations: the other scenarios and seeds of the simulator, comparisons with Pacemaker. */
  exhaustive: [
    "sim/**/*",
    "{conformance,differential}/*",
    "interop/{import-round-trip,imported-fencing}",
  ],
  /** Tests that use processes, sockets, root, or programs and data that a machine may lack. */
  process: [
    "{agents,bench,cli,daemon,fuzz,io,package,release,tools}/**/*",
    "core/posix-pattern",
    "drivers/{data-owner,overwritten-file}",
    "interop/{cib-check,cib-forms}",
    "monitoring/ready-made",
    // These turn off V8's optimizers for their process.
    "controller/timeline-work",
    "transition/runner-growth",
  ],
  /** Pure tests and scenario files. */
  unit: ["**/*"],
};

export type SuiteName = keyof typeof SUITES;

/** These need nothing but Node.js, so CI runs them only on a minimal system. */
export const SELF_CONTAINED: readonly SuiteName[] = ["unit", "simulation"];

/** The files of these suites can share a process. */
export const SHARING_SUITES: readonly SuiteName[] = [...SELF_CONTAINED, "exhaustive"];

const QUICK: SuiteName[] = [...SELF_CONTAINED, "process", "smoke"];
const FULL: SuiteName[] = [...QUICK, "exhaustive", "cluster", "acceptance"];

/** The suites of each tier, in the order in which they run. */
export const TIERS: Readonly<Record<string, readonly SuiteName[]>> = {
  unit: ["unit"],
  quick: QUICK,
  full: FULL,
  /** For CI, which has run the quick tier on a fresh machine. */
  rest: FULL.filter((suite) => !SELF_CONTAINED.includes(suite)),
  release: ["release"],
  machines: ["machines"],
  all: [...FULL, "release"],
};
