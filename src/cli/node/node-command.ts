import { isTrue } from "../../core/written-boolean.ts";
import type { ControlClient } from "../../io/control/control-client.ts";
import type { OverrideKind } from "../../model/cluster/cib.ts";
import { siteOf, targetedSite } from "../../model/definition/node-sites.ts";
import type { ResourceReport, StatusReport } from "../../model/reports/status-report.ts";
import { endBeforeCommit, planChange, reviewDestinations } from "../common/change-plan.ts";
import {
  authorOf,
  type CliContext,
  confirmOrThrow,
  printJson,
  withClient,
} from "../common/cli-context.ts";
import { CliError } from "../common/cli-error.ts";
import { EXIT, type ExitCode } from "../common/cli-exit-codes.ts";
import { showDryRun } from "../common/dry-run.ts";
import { reviewHandOver } from "../common/hand-over-review.ts";
import { verifyNodeEmpty } from "../common/node-verdicts.ts";
import {
  changeOverrides,
  commitChange,
  currentStatus,
  nothingToDo,
  overrideFor,
  type Verify,
} from "../common/override-change.ts";
import { reviewDemotion } from "../common/primary-moves.ts";
import type { DryRunOptions, OverrideOptions, YesOptions } from "../common/program-options.ts";
import { knownNode } from "../common/report-names.ts";
import { returnNodes, statusOnceQuorate } from "../common/returning-nodes.ts";
import { reviewDrain, reviewWitnessDrain } from "./drain-review.ts";
import { notWaiting } from "./state-commands.ts";

/** A drain waits as long as slow databases need to stop. */
const DRAIN_WAIT_MS = 600_000;

export async function standbyNode(
  context: CliContext,
  name: string | undefined,
  options: OverrideOptions,
  purpose?: "drain",
): Promise<ExitCode> {
  return await withClient(context, async (client) => {
    const report = await currentStatus(client);
    const node = knownNode(report, name);
    if (purpose && report.nodes.some((each) => each.name === node && each.role === "witness")) {
      await reviewWitnessDrain(context, client, { report, node }, options);
      return nothingToDo(context, `${node} is a witness, so nothing runs there`);
    }
    const isLeaving = ({ nodes }: ResourceReport): boolean => nodes.includes(node);
    const current = await reviewHandOver(context, client, report, isLeaving, options);
    const leaving = current.resources.filter(isLeaving);
    reviewDemotion(context, current, leaving, purpose && !options.force ? "checked" : "forced");
    const spec = { kind: "standby", target: node, ...(purpose && { purpose }) } as const;
    const plan = await planChange(client, current, {
      override: overrideFor(context, spec, options),
    });
    reviewDestinations(context, plan, options);
    const verify = purpose
      ? await reviewDrain(context, client, { plan, node }, options)
      : verifyNodeEmpty(node);
    return (
      (await endBeforeCommit(context, plan, options)) ??
      (await commitChange(context, client, plan, options, verify))
    );
  });
}

export async function drainNode(
  context: CliContext,
  name: string | undefined,
  options: OverrideOptions,
): Promise<ExitCode> {
  const drain = { reason: "drain", ...options, wait: options.wait ?? DRAIN_WAIT_MS };
  return await standbyNode(context, name, drain, "drain");
}

export async function maintainNode(
  context: CliContext,
  name: string | undefined,
  options: OverrideOptions,
): Promise<ExitCode> {
  return await withClient(context, async (client) => {
    const report = await currentStatus(client);
    const target = knownNode(report, name);
    const override = overrideFor(context, { kind: "maintenance", target }, options);
    return await changeOverrides(context, client, { report, override, verify: isQuiet }, options);
  });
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

const FROM_FILE =
  "if no running node has any state left, the cluster starts from the nodes' own cluster.yaml, so read those files first";
const ERASE_ABSENT =
  "a node that is absent now must not return with its old state: delete its /var/lib/paceline first";

/** `paceline node recover`. */
export async function recoverNodes(
  context: CliContext,
  options: YesOptions & DryRunOptions,
): Promise<ExitCode> {
  const effect =
    "changes that no running node has stored will be lost, so resources that were stopped by hand may start";
  if (options.dryRun) {
    const report = await withClient(context, (client) => client.request({ method: "status" }));
    if (!report.warnings.some(({ code }) => code === "STATE_LOST"))
      throw notWaiting(`${report.node} is not waiting for lost state`);
    return showDryRun(context, [effect, FROM_FILE, ERASE_ABSENT]);
  }
  const question = `Without the lost state, ${effect}. Continue?`;
  if (!(await confirmOrThrow(context, question, options.yes === true))) {
    context.err("nothing was done\n");
    return EXIT.failed;
  }
  const result = await withClient(context, (client) =>
    client.request({ method: "recover", author: authorOf(context) }),
  );
  if (context.json) printJson(context, result);
  else context.out(`accepted the loss on ${result.nodes.join(", ")}; see: paceline status\n`);
  context.err(`warning: ${ERASE_ABSENT}\n`);
  return EXIT.ok;
}

async function removeForNode(
  context: CliContext,
  kind: OverrideKind,
  name: string | undefined,
  given: OverrideOptions,
): Promise<ExitCode> {
  return await withClient(context, async (client) => {
    const [report, options] = await statusOnceQuorate(client, given);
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
    const isKept =
      found.length === 0 && (await hasPermanentMode(client, report, knownNode(report, name), kind));
    if (isKept) {
      const effect = `the permanent attribute ${kind} of ${wanted} is removed`;
      if (options.dryRun) return showDryRun(context, [effect]);
      await client.request({
        method: "attribute",
        action: "delete",
        scope: "permanent",
        name: kind,
        node: wanted,
      });
      context.err(`${effect}\n`);
    } else if (found.length === 0) refuseIfDefined(report, knownNode(report, name), kind);
    const unset = `${wanted} is not in ${kind}`;
    return await returnNodes(
      context,
      client,
      { report, nodes: [wanted], remove: found, unset },
      options,
    );
  });
}

function siteInStandby({ nodes, overrides }: StatusReport, node: string): string | undefined {
  const site = siteOf(nodes, node);
  return overrides.some(({ target }) => targetedSite(target) === site) ? site : undefined;
}

async function hasPermanentMode(
  client: ControlClient,
  { nodes }: StatusReport,
  node: string,
  name: OverrideKind,
): Promise<boolean> {
  if (!isTrue(nodes.find((each) => each.name === node)?.attributes[name])) return false;
  const { value } = await client.request({
    method: "attribute",
    action: "get",
    scope: "permanent",
    name,
    node,
  });
  return isTrue(value ?? undefined);
}

function refuseIfDefined(report: StatusReport, node: string, kind: OverrideKind): void {
  const { state, why } = report.nodes.find((each) => each.name === node) ?? {};
  if (state !== kind) return;
  if (why?.code === "ON_FAIL") {
    const message = `${node} is in standby because an operation with on-fail: standby has failed there`;
    throw new CliError(
      "NOT_REACHED",
      message,
      `correct the cause, then: paceline resource cleanup --node ${node}`,
    );
  }
  throw new CliError(
    "IN_DEFINITION",
    `${node} is in ${kind} by the definition, not by hand`,
    `change attributes of ${node} there: paceline config edit`,
  );
}

const isQuiet: Verify = () => "everything there is left as it is";
