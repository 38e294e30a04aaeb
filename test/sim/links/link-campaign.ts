import type { SimulatedCluster } from "../simulated-cluster.ts";
import { describeCase, type LinkCase, linkCases, sampleOf } from "./link-cases.ts";
import { tryLinks } from "./link-trial.ts";

type Print = (line: string) => void;

/** `all`; `I/N` for the I-th of N equal parts; or a number, for a sample of so many cases of each cluster size. */
export function selectCases(selection: string, seed: number): LinkCase[] {
  const [first = 0, parts] = selection.replace("all", "1/1").split("/").map(Number);
  if (parts === undefined) return sampleOf(linkCases(), first, seed);
  return linkCases().filter(({ id }) => id % parts === first - 1);
}

/** Returns the number of failures. */
export function runLinkCampaign(cases: readonly LinkCase[], print: Print): number {
  const slowest = new Map<string, number>();
  let failed = 0;
  let promised = 0;
  for (const each of cases) {
    const { problems, wasPromised, slowestMs } = tryLinks(each);
    if (wasPromised) promised++;
    const kind = `${each.fencing}, event ${each.event}`;
    if (problems.length === 0) slowest.set(kind, Math.max(slowest.get(kind) ?? 0, slowestMs));
    else print(`FAILED ${describeCase(each)}: ${problems.slice(0, 3).join("; ")}`);
    if (problems.length > 0) failed++;
  }
  print(`${cases.length} cases, ${promised} with a side that must serve, ${failed} failed`);
  for (const [kind, ms] of [...slowest].sort())
    print(`slowest resumption with fencing ${kind}: ${Math.round(ms)} ms`);
  return failed;
}

/** Prints the trace of one case. Returns the number of its problems. */
export function traceLinkCase(id: number, traceLimit: number, print: Print): number {
  const each = linkCases()[id];
  if (each === undefined) throw new Error(`there is no case ${id}`);
  let cluster: SimulatedCluster | undefined;
  const prepare = (made: SimulatedCluster): void => {
    cluster = made;
  };
  const { problems } = tryLinks(each, { traceLimit, prepare });
  for (const line of [...(cluster?.trace.lines() ?? []), describeCase(each), ...problems])
    print(line);
  return problems.length;
}
