import type { ControlClient } from "../../io/control/control-client.ts";
import type { SummaryRow } from "../../model/reports/plan.ts";
import type { StatusReport } from "../../model/reports/status-report.ts";
import { changesView } from "../../views/explain/changes-view.ts";
import { authorOf } from "../common/cli-context.ts";
import { CliError } from "../common/cli-error.ts";
import { commitChange, overrideFor } from "../common/override-change.ts";
import { settle } from "../common/settle.ts";
import { PAUSE_MS } from "./adopting-host.ts";
import { type Adoption, RESUME, requireConsent, showActive, timeoutOf } from "./adoption.ts";
import type { ManagerName } from "./former-manager.ts";
import { managingText } from "./observing-definition.ts";

/** Health checks need a few runs after the daemon's start before they pass. */
const PLAN_ATTEMPTS = 10;
const PLAN_INTERVAL_MS = 1_000;

/** The request that changes the definition; by default, it ends the maintenance mode. */
export async function takeOverRequest(
  { context, manager }: Adoption,
  client: ControlClient,
  change: (text: string, manager: ManagerName) => string = managingText,
) {
  const { text, version } = await client.request({ method: "config-show" });
  return {
    method: "config-apply",
    text: change(text, manager.name),
    baseVersion: version,
    author: authorOf(context),
    comment: `adopted from ${manager.name}`,
  } as const;
}

/** Throws unless paceline's probes have found the resources that the former manager runs. */
export async function checkProbes(adoption: Adoption, client: ControlClient): Promise<void> {
  const { context, manager, definition, node, options } = adoption;
  const { resources } = await settledStatus(adoption, client);
  const found = resources.flatMap((each) => each.nodes.map((on) => ({ ...each, node: on })));
  showActive(context, "Found by paceline", found);
  const missed = (await manager.active(definition, node)).filter(
    (each) => !found.some((one) => one.resource === each.resource && one.node === each.node),
  );
  if (missed.length === 0 || options.allowChanges === true) return;
  const list = missed.map((each) => `${each.resource} on ${each.node}`).join(", ");
  throw refusal(adoption, `paceline did not find ${list}`);
}

/** Throws if ending the maintenance mode would touch a resource. Offers to pin resources that would move. */
export async function checkPlan(adoption: Adoption, client: ControlClient): Promise<void> {
  const { context, options } = adoption;
  const pinned = new Set<string>();
  for (;;) {
    const { report, changes } = await steadyPlan(adoption, client);
    if (changes.length === 0) return;
    context.out(`\npaceline would do this:\n${changesView(changes, context.paint).join("\n")}\n`);
    const pins = [...pinsFor(changes, report)].filter(([target]) => !pinned.has(target));
    if (options.allowChanges === true) return;
    if (pins.length === 0) throw refusal(adoption, "paceline would change resources");
    const list = pins.map(([target, node]) => `${target} on ${node}`).join(", ");
    await requireConsent(adoption, `Keep ${list} with an override?`);
    for (const [target, node] of pins) {
      const spec = { kind: "migrate", target, node } as const;
      const override = overrideFor(context, spec, { reason: "kept in place by paceline adopt" });
      await commitChange(context, client, { report, override, changes: [] }, {});
      pinned.add(target);
    }
  }
}

/** If the DC is slow to answer, a node reports its own view, which lacks the resources of the others. */
async function settledStatus(adoption: Adoption, client: ControlClient): Promise<StatusReport> {
  for (let attempt = 1; ; attempt++) {
    const report = await settle(client, timeoutOf(adoption));
    if (report.isOwnView !== true) return report;
    if (attempt === PLAN_ATTEMPTS)
      throw new CliError("TIMED_OUT", "the DC does not report the status in time", RESUME);
  }
}

async function steadyPlan(adoption: Adoption, client: ControlClient) {
  for (let attempt = 1; ; attempt++) {
    const report = await settledStatus(adoption, client);
    const request = await takeOverRequest(adoption, client);
    const { changes } = await client.request({ ...request, dryRun: true });
    if (changes.length === 0 || attempt === PLAN_ATTEMPTS) return { report, changes };
    for (let ms = 0; ms < PLAN_INTERVAL_MS; ms += PAUSE_MS) await adoption.host.pause();
  }
}

/** The current node of each resource or group that would move. Clone instances cannot be pinned. */
function pinsFor(changes: readonly SummaryRow[], { resources }: StatusReport) {
  const pins = new Map<string, string>();
  for (const { action, resource, from } of changes) {
    const row = resources.find(({ id }) => id === resource);
    if (from === undefined || row?.clone !== null || row.nodes.length > 1) continue;
    if (action === "move" || action === "migrate") pins.set(row.group ?? row.resource, from);
  }
  return pins;
}

function refusal({ manager }: Adoption, reason: string): CliError {
  const state = manager.isRunning()
    ? `${manager.name} is still running here`
    : "nothing fails over until the hand-over is finished";
  return new CliError(
    "ADOPT_CHANGES",
    `${reason}; ${state}`,
    "see paceline status and the remarks at the top of cluster.yaml, correct the cause, and run paceline adopt again; to accept the difference, add --allow-changes",
  );
}
