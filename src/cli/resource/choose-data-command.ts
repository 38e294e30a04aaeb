import { setTimeout as sleep } from "node:timers/promises";
import { oneLine } from "../../core/listed-text.ts";
import { findProblems } from "../../health/problems.ts";
import { isPrimary } from "../../health/report-facts.ts";
import type { ControlClient } from "../../io/control/control-client.ts";
import { reportAttribute } from "../../model/agents/agent-report.ts";
import type { ResourceReport, StatusReport } from "../../model/reports/status-report.ts";
import { type AwaitedState, awaitState } from "../common/awaited-state.ts";
import { type CliContext, printJson, withClient } from "../common/cli-context.ts";
import { CliError, usageError } from "../common/cli-error.ts";
import { EXIT, type ExitCode } from "../common/cli-exit-codes.ts";
import { showDryRun } from "../common/dry-run.ts";
import { currentStatus } from "../common/override-change.ts";
import { type DryRunOptions, type WaitOptions, waitMs } from "../common/program-options.ts";
import { knownNode, knownRows } from "../common/report-names.ts";

const POLL_MS = 200;
const POLLS = 600;
/** An agent's start returns before its server answers. A long recovery is not waited for. */
const SERVER_POLLS = 50;

/**
 * `paceline resource choose-data RESOURCE NODE`. An agent that needs this decision sets the
 * attribute `paceline-choice-ID` on each node that can be chosen. The answer repeats that offer,
 * so it cannot apply to a later situation.
 */
export async function chooseData(
  context: CliContext,
  target: string,
  nodeName: string,
  options: DryRunOptions & WaitOptions & { readonly acceptLoss: boolean },
): Promise<ExitCode> {
  const { acceptLoss, dryRun } = options;
  return await withClient(context, async (client) => {
    const status = await statusAfterStart(client, target, nodeName);
    const node = knownNode(status, nodeName);
    const { attributes } = status.nodes.find(({ name }) => name === node)!;
    const [choice] = knownRows(status, target).flatMap(({ resource }) => {
      const offer = attributes[`paceline-choice-${resource}`];
      return offer === undefined ? [] : [{ resource, offer }];
    });
    if (choice === undefined)
      return withoutChoice(context, knownRows(status, target), target, node);
    const { resource, offer } = choice;
    const isAllowed = (each: string): boolean => acceptLoss || each.startsWith("first ");
    const effect = `${target} continues with the data on ${node}; the other nodes copy it`;
    if (dryRun && isAllowed(offer)) {
      const effects = [
        effect,
        ...(offer.startsWith("first ") ? [] : losses(status, resource, node)),
      ];
      return showDryRun(context, effects, { resource, node });
    }
    if (!isAllowed(offer) || !(await answer(client, { node, resource, offer }, isAllowed))) {
      throw usageError(
        `${node} may lack confirmed writes of ${target}`,
        `to continue without them: paceline resource choose-data ${target} ${node} --accept-loss`,
      );
    }
    if (!context.json) context.out(`${effect}\n`);
    const timeoutMs = waitMs(options);
    if (timeoutMs !== undefined) await awaitState(client, timeoutMs, promotion(resource, node));
    if (context.json) printJson(context, { resource, node });
    else if (timeoutMs !== undefined) context.out(`${target} is promoted on ${node}\n`);
    return EXIT.ok;
  });
}

/** The cluster cannot count the missing writes, but the agent says why there may be some. */
function losses(status: StatusReport, resource: string, node: string): string[] {
  const reasons = findProblems(status)
    .filter((each) => each.code === "AGENT_MESSAGE" && each.severity === "error")
    .filter((each) => each.resource === resource && each.node === node)
    .map(({ text }) => ` (${oneLine(text)})`);
  return [`confirmed writes that ${node} lacks are lost${reasons[0] ?? ""}`];
}

/** The agents elect the chosen copy in their next monitors, which are not part of any transition. */
function promotion(resource: string, node: string): AwaitedState {
  const goal = `${resource} is promoted on ${node}`;
  const isChosen = (row: ResourceReport): boolean =>
    row.resource === resource && row.nodes.includes(node) && isPrimary(row);
  return {
    goal,
    missing: ({ resources }) =>
      resources.some(isChosen)
        ? []
        : [
            {
              code: "NO_PRIMARY",
              text: "it is not promoted yet",
              help: `paceline explain ${resource}`,
            },
          ],
  };
}

function withoutChoice(
  context: CliContext,
  rows: readonly ResourceReport[],
  target: string,
  node: string,
): ExitCode {
  const message = `${target} is not waiting for a choice, or ${node} has no usable data`;
  if (rows.some(({ managed }) => !managed)) {
    const hint = `its agent offers a choice only while it is managed, and keeps a copy that was promoted by hand until then: paceline resource manage ${target}`;
    throw new CliError("NO_CHOICE", message, hint);
  }
  const primary = rows.find(
    ({ nodes, replication }) => nodes.includes(node) && replication?.state === "primary",
  );
  if (primary === undefined) throw new CliError("NO_CHOICE", message, "see `paceline status`");
  if (context.json) printJson(context, { resource: primary.resource, node });
  else context.out(`${target} already continues with the data on ${node}: nothing was changed\n`);
  return EXIT.ok;
}

/** The agent makes its offer when it starts, which a preceding command may only just have requested. */
async function statusAfterStart(
  client: ControlClient,
  target: string,
  nodeName: string,
): Promise<StatusReport> {
  for (let poll = 0; ; poll++) {
    const status = await currentStatus(client);
    const node = knownNode(status, nodeName);
    const hasStarted = knownRows(status, target).some(
      ({ nodes, pending }) => nodes.includes(node) && !pending,
    );
    const isReady = hasStarted || status.transition.state === "idle";
    const { attributes } = status.nodes.find(({ name }) => name === node)!;
    const isServerStarting =
      poll < SERVER_POLLS &&
      knownRows(status, target).some(({ resource }) =>
        attributes[reportAttribute("peer", resource)]?.startsWith("starting "),
      );
    if ((isReady && !isServerStarting) || poll === POLLS) return status;
    await sleep(POLL_MS);
  }
}

/** Whether only the serial of `KIND SERIAL COPY` differs. Any other change may put more data at stake. */
export function isRenewal(offer: string, latest: string): boolean {
  const withoutSerial = (each: string): string => each.replace(/^(\w+) \d{1,11} /, "$1 ");
  return latest !== offer && withoutSerial(latest) === withoutSerial(offer);
}

/** Returns false if the agent learns of a newer copy in the meantime, and changes its offer to one that is not allowed. */
async function answer(
  client: ControlClient,
  { node, resource, offer }: Readonly<Record<"node" | "resource" | "offer", string>>,
  isAllowed: (offer: string) => boolean,
): Promise<boolean> {
  const chosen = {
    method: "attribute",
    scope: "transient",
    node,
    name: `paceline-chosen-${resource}`,
  } as const;
  const read = async (name: string): Promise<string | null> =>
    (await client.request({ ...chosen, name, action: "get" })).value;
  const accept = (each: string) =>
    client.request({ ...chosen, action: "set", value: `${each} ${node}` });
  let answered = offer;
  await accept(offer);
  let isAccepted: boolean | undefined;
  for (let poll = 0; poll < POLLS && isAccepted === undefined; poll++) {
    await sleep(POLL_MS);
    const latest = await read(`paceline-choice-${resource}`);
    if ((await read(chosen.name)) === "done") isAccepted = true;
    else if (!isAllowed(latest ?? offer)) isAccepted = false;
    else if (latest !== null && isRenewal(answered, latest)) {
      // A failed election renews the offer.
      answered = latest;
      await accept(latest);
    }
  }
  await client.request({ ...chosen, action: "delete" });
  if (isAccepted !== undefined) return isAccepted;
  throw new CliError(
    "TIMED_OUT",
    `the agent on ${node} has not confirmed the choice`,
    "see `paceline status`",
  );
}
