import { availableParallelism, totalmem } from "node:os";
import { defineConfig } from "vitest/config";
import { BUILT_MODULES, builtModules } from "./test/support/built-modules.ts";
import { SHARING_SUITES, SUITES, type SuiteName, TIERS } from "./test/tiers.ts";

/** Set by test/run.sh, after a build. Without it, the tests import the source, since `dist` may be stale. */
const builtTier = process.env["PACELINE_TIER"];
const tier = builtTier ?? "all";
const suites = TIERS[tier];
if (suites === undefined) throw new Error(`test/tiers.ts has no tier "${tier}"`);

const NAMES = Object.keys(SUITES) as SuiteName[];
const WITH_LABS: readonly SuiteName[] = ["smoke", "cluster", "release"];
const filesOf = (suite: SuiteName): string[] => SUITES[suite].map((glob) => `test/${glob}.test.ts`);

/** The suites are sized for two cores. Tests of processes spend much of their time waiting. */
const WORKERS: Partial<Record<SuiteName, number>> = { process: 3, release: 1 };

/** A pair of emulated guests keeps about one core busy. */
const MACHINES = {
  maxWorkers: Math.min(availableParallelism(), Math.floor(totalmem() / 2 ** 32) || 1),
  globalSetup: ["test/machines/lab/guest-image.ts"],
  testTimeout: 3_600_000,
};

export default defineConfig({
  test: {
    reporters: ["default", "./test/support/run-summary.ts", "./test/release/file-recorder.ts"],
    globalSetup: ["test/support/worker-cleanup.ts"],
    projects: suites.map((name, index) => ({
      plugins: builtTier === undefined ? [] : [builtModules()],
      test: {
        name,
        server: { deps: { external: [BUILT_MODULES] } },
        include: filesOf(name),
        exclude: NAMES.slice(0, NAMES.indexOf(name)).flatMap(filesOf),
        sequence: { groupOrder: index + 1 },
        maxWorkers: WORKERS[name] ?? 2,
        isolate: !SHARING_SUITES.includes(name),
        setupFiles: [
          "test/support/property-seed.ts",
          ...(WITH_LABS.includes(name) ? ["test/support/lab-logs.ts"] : []),
        ],
        globalSetup: ["cluster", "acceptance", "release"].includes(name)
          ? ["test/support/released-build.ts"]
          : [],
        // Timeouts end tests that hang. They are not assertions about speed.
        testTimeout: 60_000,
        hookTimeout: 60_000,
        expect: {
          poll: { timeout: 30_000 },
          requireAssertions: TIERS["quick"]?.includes(name) === true,
        },
        ...(name === "machines" && MACHINES),
      },
    })),
  },
});
