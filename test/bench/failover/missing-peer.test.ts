import { afterEach, beforeEach, expect, test, vi } from "vitest";

/** Nothing is measured here: the first measurement ends the program. */
const { measure } = vi.hoisted(() => ({
  measure: (): Promise<never> => Promise.reject(new Error("measures")),
}));
vi.mock("./paceline.ts", () => ({ pacelineOutages: measure, migrateOutages: measure }));
vi.mock("./false-failover.ts", () => ({ falseFailovers: measure }));
vi.mock("../../../src/tools/lab/lab-commands.ts", async (original) => ({
  ...(await original<object>()),
  canMakeNamespaces: (): boolean => true,
}));

const ARGV = process.argv;

beforeEach(() => {
  vi.resetModules();
  vi.stubEnv("PATH", "/nonexistent");
});

afterEach(() => {
  process.argv = ARGV;
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
});

/** Runs the benchmark on a machine without keepalived: what it prints, and how it ends. */
async function bench(args: readonly string[]): Promise<{ text: string; end: string }> {
  process.argv = ["node", "run.js", ...args];
  const write = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  vi.spyOn(process, "exit").mockImplementation((code) => {
    throw new Error(`exits with ${code}`);
  });
  const end = await import("./run.ts").then(
    () => "done",
    (error: Error) => error.message,
  );
  return { text: write.mock.calls.map(([text]) => text).join(""), end };
}

const WITH_PEER = ["--runs=1", "--intervals=", "--false-failover-minutes=1"];

test.each(WITH_PEER)("bench failover %s says at once that keepalived is missing", async (flag) => {
  const { text, end } = await bench([flag]);
  expect(end).toBe("exits with 1");
  expect(text).toMatch(/keepalived is not installed.*--no-peer/);
});

test.each(WITH_PEER)("bench failover %s measures with --no-peer", async (flag) => {
  expect(await bench([flag, "--no-peer"])).toEqual({ text: "", end: "measures" });
});

test("a run for pacemaker alone needs no keepalived", async () => {
  const { text, end } = await bench(["--intervals", "", "--no-migrate", "--pacemaker"]);
  expect(end).toBe("done");
  expect(text).toContain("corosync + pacemaker, 2 nodes");
});
