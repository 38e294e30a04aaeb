import { engineOf, PART_SUFFIXES } from "../../config/resources/database-engines.ts";
import { isPlainMap, type Plain, type PlainMap } from "../../config/write/flow-text.ts";
import type { Millis } from "../../core/units.ts";
import type { ControlClient } from "../../io/control/control-client.ts";
import type { Override } from "../../model/cluster/cib.ts";
import type { SummaryRow } from "../../model/reports/plan.ts";
import { changesView } from "../../views/explain/changes-view.ts";
import type { CliContext } from "../common/cli-context.ts";
import { CliError, shownError } from "../common/cli-error.ts";
import type { ExitCode } from "../common/cli-exit-codes.ts";
import { overrideFor } from "../common/override-change.ts";
import { waitMs } from "../common/program-options.ts";
import { rowsOf } from "../common/report-names.ts";
import { verifyStopped } from "../common/resource-verdicts.ts";
import { settle } from "../common/settle.ts";
import type { ApplyOptions, ApplySteps } from "../config/config-command.ts";
import { editDefinition, STOP_WAIT_MS } from "./apply-draft.ts";
import {
  type DefinitionDraft,
  listOf,
  mapOf,
  removeConstraints,
  removeItems,
} from "./definition-draft.ts";
import { writtenResource } from "./resource-edits.ts";

/** `paceline resource delete ID…`. */
export async function deleteCommand(
  context: CliContext,
  ids: readonly string[],
  options: ApplyOptions,
): Promise<ExitCode> {
  return await editDefinition(context, options, `resource delete ${ids.join(" ")}`, (draft) => {
    deleteResources(draft, ids);
    const timeoutMs = waitMs(options) ?? STOP_WAIT_MS;
    return { commit: afterStopping(context, ids, timeoutMs) };
  });
}

/**
 * Stops several running instances before they are removed, so that a failed stop deletes nothing. A DC before 0.4 would
 * also stop them in no order.
 */
function afterStopping(
  context: CliContext,
  ids: readonly string[],
  timeoutMs: Millis,
): NonNullable<ApplySteps["commit"]> {
  return async (client, send) => {
    const report = await client.request({ method: "status" });
    const running = (id: string) =>
      rowsOf(report, id).filter(({ nodes, managed }) => managed && nodes.length > 0);
    if (ids.flatMap(running).length < 2) return await send({});
    // A deletion that would be refused must not stop anything.
    await send({ dryRun: true });
    const targets = ids.filter((id) => running(id).length > 0);
    const stops = targets.map((target) => ({
      ...overrideFor(context, { kind: "stop", target }, { reason: "delete" }),
      // This takes effect only if the command is killed.
      expires: report.at + timeoutMs * 2,
    }));
    const replaced = report.overrides.filter(
      ({ kind, target }) => (kind === "start" || kind === "stop") && targets.includes(target),
    );
    const undo = () =>
      client.request({ method: "override-remove", ids: stops.map(({ id }) => id) });
    if (!context.json) context.out(`stopping ${targets.join(", ")} first\n`);
    const result = await stopAll(context, client, stops, timeoutMs)
      .then(async (stoppedFirst) => ({ ...(await send({})), stoppedFirst }))
      .catch(async (error: unknown) => {
        await undo();
        for (const { at: _, ...override } of replaced)
          await client.request({ method: "override-set", override });
        throw error;
      });
    await undo();
    return result;
  };
}

async function stopAll(
  context: CliContext,
  client: ControlClient,
  stops: readonly Omit<Override, "at">[],
  timeoutMs: Millis,
): Promise<SummaryRow[]> {
  const shown: SummaryRow[] = [];
  try {
    for (const override of stops) {
      const { changes } = await client.request({ method: "override-set", override });
      shown.push(...changes);
      if (!context.json)
        for (const line of changesView(changes, context.paint)) context.out(`${line}\n`);
    }
    const report = await settle(client, timeoutMs);
    for (const verdict of stops.map(({ target }) => verifyStopped(target)(report))) {
      if (verdict instanceof CliError) throw verdict;
    }
    return shown;
  } catch (error) {
    const { code, message } = shownError(error);
    throw new CliError(code, `nothing was deleted: ${message}`, "see: paceline status");
  }
}

/** As in pcs, this also deletes members, groups and clones that become empty, and references to any of them. */
export function deleteResources(draft: DefinitionDraft, ids: readonly string[]): void {
  const { values } = draft;
  const resources = mapOf(values["resources"]);
  const gone = new Set(ids);
  // The loop also visits the ids that it adds.
  for (const id of gone) {
    const { group, clone } = writtenResource(draft, id);
    for (const member of listOf(group ?? clone)) {
      if (resources[String(member)] !== undefined) gone.add(String(member));
    }
  }
  for (const id of [...gone].filter((each) => engineOf(Object.keys(mapOf(resources[each]))))) {
    for (const part of PART_SUFFIXES.map((suffix) => id + suffix))
      if (resources[part] === undefined) gone.add(part);
  }
  const isGone = (name: Plain | undefined) =>
    typeof name === "string" && gone.has(name.split(":")[0]!);
  for (const key of ["group", "clone"]) {
    for (const [id, entry] of Object.entries(resources)) {
      if (removeItems(mapOf(entry), key, isGone)) gone.add(id);
    }
  }
  for (const id of gone) delete resources[id];
  const tags = mapOf(values["tags"]);
  for (const tag of Object.keys(tags)) if (removeItems(tags, tag, isGone)) gone.add(tag);
  const drills = mapOf(values["drills"]);
  for (const [name, drill] of Object.entries(drills))
    if (isGone(mapOf(drill)["target"])) delete drills[name];
  for (const kind of Object.keys(mapOf(values["constraints"])))
    removeFromConstraints(draft, kind, isGone);
}

/** Removes the constraints that name a resource. A constraint with sets only loses that member. */
export function removeFromConstraints(
  draft: DefinitionDraft,
  kind: string,
  isGone: (name: Plain | undefined) => boolean,
): void {
  const isEmptied = (set: Plain) => listOf(isPlainMap(set) ? set["members"] : set).every(isGone);
  const isObsolete = (each: PlainMap) =>
    each["sets"] === undefined
      ? ["resource", "with", "first", "then"].some((key) => isGone(each[key]))
      : listOf(each["sets"]).every(isEmptied);
  removeConstraints(draft.values, kind, isObsolete);
  const others = listOf(mapOf(draft.values["constraints"])[kind]).map(mapOf);
  draft.save();
  for (const each of others) removeItems(each, "sets", isEmptied);
  draft.save();
  for (const set of others.flatMap((each) => listOf(each["sets"]))) {
    if (Array.isArray(set)) set.splice(0, set.length, ...set.filter((name) => !isGone(name)));
    else removeItems(mapOf(set), "members", isGone);
  }
}
