import { readFileSync } from "node:fs";
import { readFile, writeFile } from "node:fs/promises";
import { arch, hostname, release } from "node:os";
import { gzipSync } from "node:zlib";
import { definitionSecrets } from "../../config/yaml/definition-secrets.ts";
import type { Millis, WallTime } from "../../core/units.ts";
import { VERSION_WITH_COMMIT } from "../../core/version.ts";
import { hostEnvironment } from "../../io/agents/environment-file.ts";
import type { ControlClient } from "../../io/control/control-client.ts";
import { type ArchivedFile, tarArchive } from "../../io/storage/tar-archive.ts";
import { SecretValues } from "../../model/definition/secret-values.ts";
import type { ExplainReport, TimelineEntry } from "../../model/reports/control.ts";
import type { StatusReport } from "../../model/reports/status-report.ts";
import { availabilityReport, WHOLE_TIMELINE } from "../../monitoring/availability.ts";
import { createPaint } from "../../views/format/paint.ts";
import { availabilityView } from "../../views/reports/availability-view.ts";
import { failoverLines } from "../../views/reports/failover-view.ts";
import { timelineView } from "../../views/reports/timeline-view.ts";
import { statusView } from "../../views/status/status-view.ts";
import { type CliContext, printJson, withClient } from "../common/cli-context.ts";
import { CliError, shownError } from "../common/cli-error.ts";
import { EXIT, type ExitCode } from "../common/cli-exit-codes.ts";
import { DEFAULT_DEFINITION } from "../common/definition-source.ts";
import { type ClusterLog, clusterLog, logSpan, ownLog } from "./bundle-logs.ts";

/** The data collected from the cluster. A field is undefined if its request failed. */
interface Answers {
  readonly definition?: string | undefined;
  readonly status?: StatusReport | undefined;
  readonly timeline?: readonly TimelineEntry[] | undefined;
  readonly explained?: readonly ExplainReport[];
  readonly logs: ClusterLog;
  readonly problems: readonly string[];
}

const EXPLAINED_MAX = 20;

/** `paceline report --bundle FILE`. It also works without a daemon, when it is needed most. */
export async function bundleCommand(
  context: CliContext,
  file: string,
  since: Millis,
): Promise<ExitCode> {
  const answers = await askAll(context);
  const node = answers.status?.node ?? hostname();
  const folder = `paceline-${node.replace(/[^\w.-]/g, "_").slice(0, 60)}`;
  const files = filesOf(answers, context.now(), since);
  const archive = tarArchive(
    files.map(({ path, text }) => ({ path: `${folder}/${path}`, text })),
    context.now(),
  );
  try {
    await writeFile(file, gzipSync(archive), { flag: "wx", mode: 0o600 });
  } catch (error) {
    if ((error as { code?: unknown }).code !== "EEXIST") throw error;
    throw new CliError("FILE_EXISTS", `${file} already exists: nothing was written`);
  }
  const { problems } = answers;
  const others = answers.logs.missing;
  const names = files.map(({ path }) => path);
  if (context.json) printJson(context, { file, node, files: names, problems, others });
  else {
    for (const problem of problems) context.err(`missing: ${problem}\n`);
    context.out(`wrote ${file}: ${names.join(", ")}\n`);
    context.out("known secrets are masked; read it before you send it\n");
    if (others.length > 0)
      context.out(`to collect the missing logs, run the same command on ${others.join(", ")}\n`);
  }
  return EXIT.ok;
}

async function askAll(context: CliContext): Promise<Answers> {
  const problems: string[] = [];
  const or = async <Result>(what: string, answer: Promise<Result>): Promise<Result | undefined> => {
    try {
      return await answer;
    } catch (error) {
      problems.push(`${what}: ${shownError(error).message}`);
      return undefined;
    }
  };
  const asked = withClient(context, async (client) => {
    const [shown, status, timeline] = await Promise.all([
      or("definition", client.request({ method: "config-show" })),
      or("status", client.request({ method: "status" })),
      or("timeline", client.request({ method: "timeline", limit: WHOLE_TIMELINE })),
    ]);
    const explained = (await or("explain", explainTroubled(client, status))) ?? [];
    const logs = await clusterLog(context, client, status, logSpan(timeline, context.now()));
    return { definition: shown?.text, status, timeline, explained, logs };
  });
  const answers = await or("the cluster", asked);
  const logs = answers?.logs ?? (await ownLog(context, logSpan(undefined, context.now())));
  problems.push(...logs.problems);
  const definition =
    answers?.definition ?? (await or("definition file", readFile(DEFAULT_DEFINITION, "utf8")));
  return { ...answers, definition, logs, problems };
}

/** Collects the explanation and latest agent output of each resource that has a problem. */
async function explainTroubled(
  client: ControlClient,
  status: StatusReport | undefined,
): Promise<ExplainReport[]> {
  const troubled = (status?.resources ?? []).filter(
    ({ failed, blocked, stoppedReason, failcounts }) =>
      failed || blocked !== null || stoppedReason !== null || failcounts.length > 0,
  );
  const names = [...new Set(troubled.map(({ resource }) => resource))].slice(0, EXPLAINED_MAX);
  const reports: ExplainReport[] = [];
  for (const resource of names) reports.push(await client.request({ method: "explain", resource }));
  return reports;
}

function filesOf(answers: Answers, now: WallTime, since: Millis): ArchivedFile[] {
  const { definition, status, timeline = [], explained = [], logs, problems } = answers;
  const { masked, values } = definitionSecrets(definition ?? "");
  const secrets = new SecretValues([...values, ...hostEnvironment().secrets]);
  const paint = createPaint(false);
  const files: ArchivedFile[] = [
    { path: "versions.txt", text: versions(status) },
    { path: "log.txt", text: secrets.inText(logs.text) },
  ];
  const add = (path: string, text: string): void => {
    files.push({ path, text });
  };
  if (definition !== undefined) add("definition.yaml", secrets.inText(masked));
  if (status !== undefined) {
    const lines = failoverLines(status, paint).map((line) => `${line}\n`);
    add("status.txt", secrets.inText(`${statusView(status, paint)}${lines.join("")}`));
    add("status.json", secrets.asJson(status));
    const report = availabilityReport(status, timeline, status.at - since);
    add("report.txt", secrets.inText(availabilityView(report, paint)));
  }
  if (timeline.length > 0) {
    add("history.txt", secrets.inText(timelineView(timeline, now, paint)));
    add("history.json", secrets.asJson(timeline));
  }
  if (explained.length > 0) add("explain.json", secrets.asJson(explained));
  if (problems.length > 0) add("missing.txt", secrets.inText(`${problems.join("\n")}\n`));
  return files;
}

function versions(status: StatusReport | undefined): string {
  const nodes = (status?.nodes ?? []).map(
    ({ name, version, state }) => `${name}: ${version ?? "version unknown"}, ${state}`,
  );
  return [
    `paceline ${VERSION_WITH_COMMIT}, daemon ${status?.version ?? "did not answer"}`,
    `Node.js ${process.version}, Linux ${release()} ${arch()}, ${distribution()}`,
    ...nodes,
    "",
  ].join("\n");
}

/** os-release(5). */
function distribution(): string {
  try {
    const text = readFileSync("/etc/os-release", "utf8");
    return /^PRETTY_NAME="?([^"\n]*)/m.exec(text)?.[1] ?? "distribution unknown";
  } catch {
    return "distribution unknown";
  }
}
