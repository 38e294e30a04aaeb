import { existsSync, readdirSync, statSync } from "node:fs";
import { errorText } from "../../core/error-text.ts";
import type { DataSteps, UnlabelledData } from "../../replication/replication-steps.ts";
import type { Driven } from "../common/agent-calls.ts";
import { succeeds } from "../common/driver-attempts.ts";
import {
  isHalfRewound,
  LABEL_FILE,
  markChecked,
  markForked,
  readLabel,
  voidLabel,
  writeLabel,
} from "./copy-label.ts";
import type { JobOrder } from "./data-jobs.ts";
import type { PostgresqlHost } from "./postgresql-host.ts";
import { describeSetAside } from "./set-aside.ts";
import { noteUsedTimeline } from "./timeline-choice.ts";
import { lastRecord } from "./wal-end.ts";
import { parseLsn } from "./wal-position.ts";

export function dataSteps(host: PostgresqlHost): Driven<DataSteps> {
  const { files } = host;
  const output = (): string[] => files.lines("job-output").filter(Boolean);
  return {
    readLabel: (record) => readLabel(host, record),
    writeLabel(generation, usedTimeline) {
      try {
        if (usedTimeline) noteUsedTimeline(host, usedTimeline);
        return writeLabel(host, host.data, { generation, timeline: 0 });
      } catch {
        return undefined;
      }
    },
    async voidLabel() {
      await succeeds(() => voidLabel(host));
    },
    markForked: (copy) => succeeds(() => markForked(host, copy)),
    markChecked: (copy, timeline) => succeeds(() => markChecked(host, copy, timeline)),
    inspectData: (position) =>
      inspectData(host, position === "end").catch(() => ({ phase: "damaged" })),
    startJob: (job, record) => startJob(host, { args: host.call.args, job, record }),
    runningJob() {
      if (files.livePid("job") === undefined) return undefined;
      const percent = /.*\((\d+)%\)/s.exec(output().slice(-5).join("\n"))?.[1];
      return { epoch: files.recall("job-epoch") ?? "", percent: Number(percent ?? 0) };
    },
    jobFailure() {
      if (!files.has("job-failed")) return undefined;
      return output().find((line) => / \| |error:/.test(line)) ?? output().at(-1) ?? "";
    },
    describeSetAside: () => describeSetAside(host),
    async abortJob() {
      if (files.has("job")) await succeeds(() => host.end("job"));
    },
  };
}

function startJob({ files, call }: PostgresqlHost, order: JobOrder): void {
  // With PACELINE_AGENT_FILE, a restarted daemon could take the job for an unfinished call.
  const env = { ...call.env, PACELINE_AGENT_FILE: undefined, LC_MESSAGES: "C" };
  files.remember("job-epoch", order.record.epoch);
  files.remember("job-output");
  try {
    files.startDetached(
      "job",
      "job-output",
      [process.execPath, process.argv[1]!, "--job", JSON.stringify(order)],
      env,
    );
  } catch (error) {
    files.remember("job-output", errorText(error));
    files.hasLasted("job-failed", 0);
  }
}

async function inspectData(host: PostgresqlHost, needsEnd: boolean): Promise<UnlabelledData> {
  if (!existsSync(host.data) || readdirSync(host.data).every((name) => name === "lost+found"))
    return { phase: "empty" };
  const control = await host.controlData();
  const checkpoint = control.get("Latest checkpoint location");
  const system = control.get("Database system identifier");
  if (isHalfRewound(host) || checkpoint === undefined || system === undefined)
    return { phase: "damaged" };
  const timeline = Number(control.get("Latest checkpoint's TimeLineID"));
  const isBackup = host.dataHas("backup_label") || host.dataHas("recovery.signal");
  const isDuplicate = isBackup || host.dataHas("standby.signal");
  const wasManaged = host.dataHas(LABEL_FILE);
  const { ino, ctimeMs } = statSync(`${host.data}/global/pg_control`);
  return {
    phase: isDuplicate ? "duplicate" : "original",
    system,
    position: needsEnd
      ? (await lastRecord(host, `${ino}.${ctimeMs}`))?.start
      : `${timeline}:${parseLsn(checkpoint)}`,
    wasManaged,
    isBackup,
    unreplicated: isDuplicate || wasManaged ? undefined : describeUnloggedTables(host),
  };
}

/** An unlogged table has an empty initialization fork; that of an index or sequence has contents. */
function describeUnloggedTables({ data }: PostgresqlHost): string | undefined {
  const below = (path: string): string[] =>
    statSync(path, { throwIfNoEntry: false })?.isDirectory()
      ? readdirSync(path).map((name) => `${path}/${name}`)
      : [];
  const sizeOf = (path: string): number => statSync(path, { throwIfNoEntry: false })?.size ?? 0;
  const hasRows = [`${data}/base`, ...below(`${data}/pg_tblspc`).flatMap(below)]
    .flatMap(below)
    .flatMap(below)
    .some(
      (path) =>
        path.endsWith("_init") && sizeOf(path) === 0 && sizeOf(path.slice(0, -"_init".length)) > 0,
    );
  return hasRows ? "unlogged tables" : undefined;
}
