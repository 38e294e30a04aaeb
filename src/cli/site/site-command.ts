import { nodesAt, siteTarget } from "../../model/definition/node-sites.ts";
import { type CliContext, withClient } from "../common/cli-context.ts";
import type { ExitCode } from "../common/cli-exit-codes.ts";
import { reviewDestinations } from "../common/destination-review.ts";
import { verifySiteEmpty } from "../common/node-verdicts.ts";
import {
  currentStatus,
  nothingToDo,
  removeOverrides,
  setOverride,
} from "../common/override-change.ts";
import { reviewDemotion } from "../common/primary-moves.ts";
import type { OverrideOptions } from "../common/program-options.ts";
import { knownSite } from "../common/report-names.ts";

export async function standbySite(
  context: CliContext,
  name: string,
  options: OverrideOptions,
): Promise<ExitCode> {
  return await withClient(context, async (client) => {
    const report = await client.request({ method: "status" });
    const site = knownSite(report.nodes, name);
    const nodes = nodesAt(report.nodes, site);
    const leaving = report.resources.filter((row) =>
      row.nodes.some((each) => nodes.includes(each)),
    );
    reviewDemotion(context, report, leaving, "forced");
    const spec = { kind: "standby", target: siteTarget(site) } as const;
    await reviewDestinations(context, client, report, spec, options);
    return await setOverride(context, client, spec, options, verifySiteEmpty(site));
  });
}

export async function onlineSite(
  context: CliContext,
  name: string,
  options: OverrideOptions,
): Promise<ExitCode> {
  return await withClient(context, async (client) => {
    const { nodes, overrides } = await currentStatus(client);
    const standbys = overrides.filter(({ kind }) => kind === "standby");
    // An override remains after its site is removed from the definition.
    const found = standbys.filter(({ target }) => target === siteTarget(name));
    if (found.length === 0) knownSite(nodes, name);
    for (const { target } of standbys.filter((each) => nodesAt(nodes, name).includes(each.target)))
      context.err(
        `${target} has a standby of its own; to end it: paceline node online ${target}\n`,
      );
    if (found.length > 0) return await removeOverrides(context, client, found, options);
    return nothingToDo(context, `site ${name} is not in standby: nothing to end`);
  });
}
