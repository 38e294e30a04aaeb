import { loadDefinition } from "../../config/load-definition.ts";
import { findRenames } from "../../config/rename/find-renames.ts";
import { definitionSecrets } from "../../config/yaml/definition-secrets.ts";
import type { ControlClient } from "../../io/control/control-client.ts";
import type {
  CheckResourcesRequest,
  ResourceCheck,
  UncheckedReason,
} from "../../model/agents/resource-check.ts";
import { confirmStoppedCommand } from "../../model/agents/stop-block.ts";
import type { Diagnostic } from "../../model/definition/diagnostic.ts";
import { newNames } from "../../model/definition/rename.ts";
import { SecretValues } from "../../model/definition/secret-values.ts";
import type { StatusReport } from "../../model/reports/status-report.ts";
import { checkWarningLines } from "../../views/explain/resource-checks-view.ts";
import { type CliContext, withClient } from "../common/cli-context.ts";
import { CliError, shownError } from "../common/cli-error.ts";
import { type CheckedSource, definitionToEdit } from "../common/definition-source.ts";
import { checkWithAgents } from "./agent-checks.ts";
import { showDiagnostics } from "./config-check.ts";
import { type CertainOutage, EditImpact } from "./edit-impact.ts";
import { checkFailovers } from "./failover-checks.ts";
import { reviewSettings } from "./setting-review.ts";

export interface EditReview {
  readonly checks: readonly ResourceCheck[];
  /** The new name of each resource that the edit renames. */
  readonly newNames: ReadonlyMap<string, string>;
  /** Whether a node found a problem, or the text has a warning that the definition in force does not have. */
  hasNewWarning(): Promise<boolean>;
}

const NOTHING_TO_REVIEW: EditReview = {
  checks: [],
  newNames: new Map(),
  hasNewWarning: async () => false,
};

/**
 * Has the nodes check the new and changed resources and checks of a valid definition, and prints their warnings. Throws if the
 * edit is certain to take a running resource down.
 */
export async function reviewEdit(context: CliContext, source: CheckedSource): Promise<EditReview> {
  const text = await storedText(context);
  if (text === undefined || text === source.text) return NOTHING_TO_REVIEW;
  const inForce = storedSource(text, "(definition in force)");
  const hasWarned = await reviewSettings(context, inForce.definition, source.definition);
  const checks = await checkOnNodes(context, inForce, source);
  const hasNewWarning = async (): Promise<boolean> => {
    if (hasWarned || checks.some(({ problems }) => problems.length > 0)) return true;
    if (source.diagnostics.length === 0) return false;
    const known = new Set((await withLocalWarnings(context, inForce)).diagnostics.map(identityOf));
    return source.diagnostics.some((each) => !known.has(identityOf(each)));
  };
  const renames =
    inForce.definition && source.definition && findRenames(inForce.definition, source.definition);
  return { checks, newNames: newNames(renames ?? [], "resource"), hasNewWarning };
}

/** Like `reviewEdit`, for an earlier version. It also prints the warnings about that text. */
export async function reviewRollback(context: CliContext, version: number): Promise<EditReview> {
  const text = await storedText(context, { version });
  if (text === undefined) return NOTHING_TO_REVIEW;
  const source = await withLocalWarnings(context, storedSource(text, `(version ${version})`));
  if (!context.json) showDiagnostics(context, source);
  return await reviewEdit(context, source);
}

/** Leaves out the warnings that the definition in force has too, for a command that changes only a part of it. */
export async function withoutKnownWarnings(
  context: CliContext,
  source: CheckedSource,
  textInForce: string,
): Promise<CheckedSource> {
  if (source.diagnostics.length === 0) return source;
  const inForce = await withLocalWarnings(context, storedSource(textInForce, source.file));
  const known = new Set(inForce.diagnostics.map(identityOf));
  const isNew = (each: Diagnostic) => each.severity === "error" || !known.has(identityOf(each));
  return { ...source, diagnostics: source.diagnostics.filter(isNew) };
}

async function storedText(
  context: CliContext,
  wanted: { readonly version?: number } = {},
): Promise<string | undefined> {
  try {
    return (await definitionToEdit(context, wanted)).text;
  } catch (error) {
    if (shownError(error).code === "NO_DEFINITION") return undefined;
    throw error;
  }
}

function storedSource(text: string, file: string): CheckedSource {
  const loaded = loadDefinition(text, { file, inForce: true });
  return { ...loaded, file, text, definition: loaded.definition };
}

async function withLocalWarnings(
  context: CliContext,
  source: CheckedSource,
): Promise<CheckedSource> {
  return checkFailovers(await checkWithAgents(source), context.now());
}

/** Leaves out the position, which any edit may shift. */
function identityOf({ code, message }: Diagnostic): string {
  return `${code} ${message}`;
}

async function checkOnNodes(
  context: CliContext,
  { definition: before }: CheckedSource,
  { definition: after, text }: CheckedSource,
): Promise<ResourceCheck[]> {
  // The DC refuses the definition of another cluster.
  if (after === undefined || before?.cluster !== after.cluster) return [];
  return await withClient(context, async (client) => {
    const report = await client.request({ method: "status" });
    const impact = new EditImpact(before, after, report);
    const answers = await Promise.all(
      impact.requests().map((request) => askNode(client, report, request)),
    );
    // The daemons do not know all secrets of the new text yet.
    const checks = new SecretValues(definitionSecrets(text).distinctive).inData(answers.flat());
    const lines = [...checkWarningLines(checks, context.paint), ...blockReminders(report)];
    if (!context.json) for (const line of lines) context.err(`${line}\n`);
    const outage = impact.certainOutage(checks);
    if (outage !== undefined) throw refusal(outage, checks);
    return checks;
  });
}

/** The plan for a corrected resource is empty, because no edit ends its block. */
function blockReminders({ resources }: StatusReport): Set<string> {
  return new Set(
    resources.flatMap(({ resource, blocked }) =>
      blocked?.why?.code === "NEVER_RAN"
        ? `note: ${resource} stays blocked; check that nothing of it runs on ${blocked.why.nodes.join(", ")}, then: ${confirmStoppedCommand(resource)}`
        : [],
    ),
  );
}

async function askNode(
  client: ControlClient,
  report: StatusReport,
  request: Required<CheckResourcesRequest>,
): Promise<readonly ResourceCheck[]> {
  const { node, setups, checks } = request;
  const ofChecks = checks.map(({ kind, name }) => ({ resource: name, kind }));
  const all = [...setups.map(({ resource }) => ({ resource })), ...ofChecks];
  const leftOut = (unchecked: UncheckedReason, subjects = all): ResourceCheck[] =>
    subjects.map((subject) => ({
      ...subject,
      node,
      validation: "not-run",
      problems: [],
      unchecked,
    }));
  const { state = "offline", features } = report.nodes.find(({ name }) => name === node) ?? {};
  if (state === "offline" || state === "unclean") return leftOut("offline");
  // A member lists its features once it accepts orders.
  if (features === undefined) return leftOut("no-answer");
  try {
    const results = await client.request(request);
    const triesChecks = results.some(({ kind }) => kind !== undefined);
    return triesChecks ? results : [...results, ...leftOut("older-release", ofChecks)];
  } catch (error) {
    const { code } = shownError(error);
    return leftOut(code === "NODE_OFFLINE" ? "offline" : "no-answer");
  }
}

function refusal(outage: CertainOutage, checks: readonly ResourceCheck[]): CliError {
  const { broken, brokenChecks, lost } = outage;
  const causes = [
    ...(broken.length > 0 ? [`no node could start ${broken.join(", ")}`] : []),
    ...(brokenChecks.length > 0
      ? [`no eligible node could execute the check ${brokenChecks.join(", ")}`]
      : []),
  ];
  const message = `this change would stop ${lost.join(", ")} permanently, because ${causes.join(", and ")}: nothing was changed`;
  const hint = `correct the definition or the nodes; to apply it as it is, first stop what it would stop: paceline resource stop ${lost[0]}`;
  return Object.assign(new CliError("CERTAIN_OUTAGE", message, hint), {
    details: { ...outage, checks },
  });
}
