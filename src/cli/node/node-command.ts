import type { OverrideKind } from "../../model/cluster/cib.ts";
import { siteOf, targetedSite } from "../../model/definition/node-sites.ts";
import type { StatusReport } from "../../model/reports/status-report.ts";
import {
  authorOf,
  type CliContext,
  confirmOrThrow,
  printJson,
  withClient,
} from "../common/cli-context.ts";
import { CliError } from "../common/cli-error.ts";
import { EXIT, type ExitCode } from "../common/cli-exit-codes.ts";
import { reviewDestinations } from "../common/destination-review.ts";
import { verifyNodeEmpty } from "../common/node-verdicts.ts";
import {
  currentStatus,
  nothingToDo,
  removeOverrides,
  setOverride,
  type Verify,
} from "../common/override-change.ts";
import { reviewDemotion } from "../common/primary-moves.ts";
import type { OverrideOptions, YesOptions } from "../common/program-options.ts";
import { knownNode } from "../common/report-names.ts";

/** A drain waits as long as slow databases need to stop. */
const DRAIN_WAIT_MS = 600_000;

export async function standbyNode(
  context: CliContext,
  name: string | undefined,
  options: OverrideOptions,
): Promise<ExitCode> {
  return await setForNode(context, "standby", name, options, verifyNodeEmpty);
}

export async function drainNode(
  context: CliContext,
  name: string | undefined,
  options: OverrideOptions,
): Promise<ExitCode> {
  const drain = { reason: "drain", ...options, isDrain: true, wait: options.wait ?? DRAIN_WAIT_MS };
  return await setForNode(context, "standby", name, drain, verifyNodeEmpty);
}

export async function maintainNode(
  context: CliContext,
  name: string | undefined,
  options: OverrideOptions,
): Promise<ExitCode> {
  return await setForNode(context, "maintenance", name, options, () => isQuiet);
}

export async function onlineNode(
  context: CliContext,
  name: string | undefined,
  options: OverrideOptions,
): Promise<ExitCode> {
  return await removeForNode(context, "standby", name, options);
}

export async function readyNode(
  context: CliContext,
  name: string | undefined,
  options: OverrideOptions,
): Promise<ExitCode> {
  return await removeForNode(context, "maintenance", name, options);
}

/** `paceline node recover`. */
export async function recoverNodes(context: CliContext, options: YesOptions): Promise<ExitCode> {
  const question =
    "Changes that no running node has stored will be lost, so resources that were stopped by hand may start. Continue?";
  if (!(await confirmOrThrow(context, question, options.yes === true))) {
    context.err("nothing was done\n");
    return EXIT.failed;
  }
  const result = await withClient(context, (client) =>
    client.request({ method: "recover", author: authorOf(context) }),
  );
  if (context.json) printJson(context, result);
  else context.out(`accepted the loss on ${result.nodes.join(", ")}; see: paceline status\n`);
  return EXIT.ok;
}

async function setForNode(
  context: CliContext,
  kind: OverrideKind,
  name: string | undefined,
  options: OverrideOptions & { readonly isDrain?: boolean },
  verify: (node: string) => Verify,
): Promise<ExitCode> {
  return await withClient(context, async (client) => {
    const report = await client.request({ method: "status" });
    const node = knownNode(report, name);
    const leaving = report.resources.filter(({ nodes }) => nodes.includes(node));
    const spec = { kind, target: node };
    if (kind === "standby") {
      reviewDemotion(context, report, leaving, options.isDrain ? "checked" : "forced");
      await reviewDestinations(context, client, report, spec, options);
    }
    return await setOverride(context, client, spec, options, verify(node));
  });
}

async function removeForNode(
  context: CliContext,
  kind: OverrideKind,
  name: string | undefined,
  options: OverrideOptions,
): Promise<ExitCode> {
  return await withClient(context, async (client) => {
    const report = await currentStatus(client);
    const wanted = name ?? report.node;
    // An override remains after its node is removed from the definition.
    const found = report.overrides.filter((each) => each.kind === kind && each.target === wanted);
    const site = kind === "standby" ? siteInStandby(report, wanted) : undefined;
    if (site !== undefined) {
      const message = `${wanted} is in standby with its site ${site}`;
      if (found.length === 0)
        throw new CliError("SITE_IN_STANDBY", message, `paceline site online ${site}`);
      context.err(`${message}; to end that too: paceline site online ${site}\n`);
    }
    if (found.length > 0) return await removeOverrides(context, client, found, options);
    return nothingToDo(context, notSet(report, knownNode(report, name), kind));
  });
}

function siteInStandby({ nodes, overrides }: StatusReport, node: string): string | undefined {
  const site = siteOf(nodes, node);
  return overrides.some(({ target }) => targetedSite(target) === site) ? site : undefined;
}

function notSet(report: StatusReport, node: string, kind: OverrideKind): string {
  const state = report.nodes.find((each) => each.name === node)?.state;
  if (state !== kind) return `${node} is not in ${kind}: nothing to end`;
  throw new CliError(
    "IN_DEFINITION",
    `${node} is in ${kind} by the definition, not by hand`,
    `change attributes of ${node} there: paceline config edit`,
  );
}

const isQuiet: Verify = () => "everything there is left as it is";
