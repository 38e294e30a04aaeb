import { EditViolation } from "../edits/editing-operator.ts";
import { simulateEdits } from "./edit-simulation.ts";
import type { SimulatedCluster } from "./simulated-cluster.ts";

export interface EditCampaign {
  readonly edits: number;
  readonly firstSeed: number;
  /** No seed begins after this time. */
  readonly seconds: number;
  /** The number of trace lines to print for each seed. */
  readonly traceLimit: number;
}

/** Simulates whole seeds until they have made enough edits. Returns the number of seeds that failed. */
export function runEditCampaign(
  { edits, firstSeed, seconds, traceLimit }: EditCampaign,
  print: (line: string) => void,
): number {
  const counts: Record<string, number> = {};
  let failed = 0;
  let seed = firstSeed;
  for (; Math.max(counts["edits"] ?? 0, failed) < edits && process.uptime() < seconds; seed++) {
    const clusters: SimulatedCluster[] = [];
    let failure: string | undefined;
    try {
      simulateEdits({ seed, counts, traceLimit, prepare: (cluster) => clusters.push(cluster) });
    } catch (error) {
      failure = error instanceof EditViolation ? error.message : String((error as Error).stack);
    }
    for (const line of clusters[0]?.trace.lines() ?? []) print(line);
    if (failure === undefined) continue;
    failed++;
    print(`FAILED edits seed ${seed}: ${failure.trimEnd().replaceAll("\n", "\n  ")}`);
    print(`  replay: npm run simulate -- --edits 1 --seed ${seed}`);
  }
  for (const [name, count] of Object.entries(counts).sort()) print(`${name}: ${count}`);
  const { user, system } = process.cpuUsage();
  print(
    `${seed - firstSeed} seeds from ${firstSeed}, ${failed} failed, ${Math.round((user + system) / 1e6)} CPU seconds`,
  );
  return failed;
}
