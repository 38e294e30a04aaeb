import { definedWorld } from "../../controller/forecast/defined-world.ts";
import { completeForecast } from "../../controller/forecast/forecast-runner.ts";
import { simulateLoss } from "../../controller/forecast/loss-forecast.ts";
import type { SitedNode } from "../../model/definition/node-sites.ts";
import type { ShownSimulation } from "../../model/reports/node-loss.ts";
import { plan } from "../../policy/make-plan.ts";
import { simulate } from "../../policy/outcome/simulation.ts";
import { applyWhatIfs } from "../../policy/outcome/what-if.ts";
import type { CliContext } from "../common/cli-context.ts";
import { withClient } from "../common/cli-context.ts";
import { CliError, usageError } from "../common/cli-error.ts";
import { readDefinition } from "../common/definition-source.ts";
import { knownSite } from "../common/report-names.ts";
import { knownNames } from "./known-names.ts";
import { simulateCib } from "./simulate-cib.ts";
import { LOCAL, readTime } from "./simulate-input.ts";
import type { WhatIfOptions } from "./what-if-options.ts";
import { givenWhatIfs, parseWhatIfs } from "./what-if-options.ts";

/** Selects the cluster to simulate. By default it is the running one. */
export interface SourceOptions extends WhatIfOptions {
  readonly cib?: string;
  readonly file?: string;
  readonly at?: string;
  readonly siteFail?: readonly string[];
}

export function isSimulated(options: SourceOptions): boolean {
  return (
    (options.cib ?? options.file ?? options.at ?? options.siteFail) !== undefined ||
    givenWhatIfs(options)
  );
}

/** Simulates a Pacemaker CIB, a definition or the running cluster. */
export async function simulateSource(
  context: CliContext,
  options: SourceOptions,
  explain: boolean,
): Promise<ShownSimulation> {
  const { cib, file } = options;
  if (cib !== undefined && file !== undefined) {
    throw usageError("two clusters were given", "name either a definition or --cib FILE");
  }
  if (cib !== undefined && options.siteFail !== undefined)
    throw usageError("a CIB has no sites", "name its nodes with --node-fail");
  if (cib !== undefined) return simulateCib(context, { ...options, cib }, explain);
  return file === undefined
    ? await simulateLive(context, options)
    : await simulateFile(context, file, options);
}

async function simulateLive(
  context: CliContext,
  { nodeFail = [], siteFail = [], ...others }: SourceOptions,
): Promise<ShownSimulation> {
  if (isSimulated(others)) {
    throw usageError(
      "only --node-fail and --site-fail apply to the running cluster",
      "use the other what-if flags with --file FILE or --cib FILE",
    );
  }
  if (nodeFail.length + siteFail.length === 0) {
    throw usageError(
      "no cluster was given",
      "paceline simulate --node-fail NODE asks the running one; or name a cluster.yaml, or --cib FILE",
    );
  }
  return await withClient(context, async (client) => {
    const status = await client.request({ method: "status" });
    const sites = knownSites(status.nodes, siteFail);
    return await client.request({ method: "simulate", lost: [...new Set(nodeFail)], ...sites });
  });
}

async function simulateFile(
  context: CliContext,
  file: string,
  options: SourceOptions,
): Promise<ShownSimulation> {
  const source = await readDefinition(file);
  if (source.definition === undefined) {
    const error = new CliError(
      "INVALID_DEFINITION",
      `${source.file} is not a usable definition`,
      `paceline config check ${file}`,
    );
    throw Object.assign(error, { details: source.diagnostics });
  }
  const now = options.at === undefined ? context.now() : readTime(options.at);
  const seconds = Math.floor(now / 1_000);
  const world = definedWorld(source.definition, now, LOCAL);
  const changes = parseWhatIfs(options, () => knownNames(world.policy, world.status, seconds));
  const status = applyWhatIfs(
    world.status,
    changes.filter(({ kind }) => kind !== "node-fail"),
    seconds,
  );
  const lost = [...new Set(options.nodeFail)];
  const sites = knownSites(source.definition.nodes, options.siteFail);
  if (lost.length === 0 && sites === undefined)
    return simulate(plan, world.policy, status, now, true);
  if (options.quorum !== undefined) {
    throw usageError("the definition decides whether quorum survives a node", "omit --quorum");
  }
  return completeForecast(simulateLoss({ ...world, status }, { lost, ...sites }), now);
}

function knownSites(
  nodes: readonly SitedNode[],
  names: readonly string[] = [],
): { sites: string[] } | undefined {
  const sites = [...new Set(names)].map((name) => knownSite(nodes, name));
  return sites.length === 0 ? undefined : { sites };
}
