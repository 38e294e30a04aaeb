import { availableParallelism, totalmem } from "node:os";
import { defineConfig } from "vitest/config";
import { PURE_SUITES, SUITES, type SuiteName, TIERS } from "./test/tiers.ts";

const tier = process.env["PACELINE_TIER"] ?? "all";
const suites = TIERS[tier];
if (suites === undefined) throw new Error(`test/tiers.ts has no tier "${tier}"`);

const NAMES = Object.keys(SUITES) as SuiteName[];
const WITH_LABS: readonly SuiteName[] = ["smoke", "cluster", "release"];
const filesOf = (suite: SuiteName): string[] => SUITES[suite].map((glob) => `test/${glob}.test.ts`);

/** A pair of emulated guests keeps about one core busy. */
const MACHINES = {
  maxWorkers: Math.min(availableParallelism(), Math.floor(totalmem() / 2 ** 32) || 1),
  globalSetup: ["test/machines/lab/guest-image.ts"],
  testTimeout: 3_600_000,
};

export default defineConfig({
  test: {
    reporters: ["default", "./test/support/run-summary.ts"],
    projects: suites.map((name, index) => ({
      test: {
        name,
        include: filesOf(name),
        exclude: NAMES.slice(0, NAMES.indexOf(name)).flatMap(filesOf),
        sequence: { groupOrder: index + 1 },
        // The suites are sized for two cores.
        maxWorkers: name === "release" ? 1 : 2,
        isolate: !PURE_SUITES.includes(name),
        setupFiles: [
          "test/support/property-seed.ts",
          ...(WITH_LABS.includes(name) ? ["test/support/lab-logs.ts"] : []),
        ],
        globalSetup: ["process", "cluster"].includes(name)
          ? ["test/support/released-build.ts"]
          : [],
        // Timeouts end tests that hang. They are not assertions about speed.
        testTimeout: 60_000,
        hookTimeout: 60_000,
        expect: { poll: { timeout: 30_000 } },
        ...(name === "machines" && MACHINES),
      },
    })),
  },
});
