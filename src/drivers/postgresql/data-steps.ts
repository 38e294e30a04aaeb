import { existsSync, readdirSync, statSync } from "node:fs";
import { errorText } from "../../core/error-text.ts";
import { OutputTail } from "../../io/process/process-output.ts";
import { runProgram } from "../../io/process/run-program.ts";
import type { Position } from "../../replication/database-engine.ts";
import { BLANK, unlessBlank } from "../../replication/database-record.ts";
import type { DataSteps, UnlabelledData } from "../../replication/replication-steps.ts";
import type { Driven } from "../common/agent-calls.ts";
import { succeeds } from "../common/driver-attempts.ts";
import { isHalfRewound, LABEL_FILE, readLabel, voidLabel, writeLabel } from "./copy-label.ts";
import type { JobOrder } from "./data-jobs.ts";
import type { PostgresqlHost } from "./postgresql-host.ts";
import { describeSetAside } from "./set-aside.ts";
import { parseLsn } from "./wal-position.ts";

export function dataSteps(host: PostgresqlHost): Driven<DataSteps> {
  const { files } = host;
  const output = (): string[] => files.lines("job-output").filter(Boolean);
  return {
    readLabel: (record) => readLabel(host, record),
    writeLabel(generation) {
      try {
        return writeLabel(host, host.data, { generation, timeline: 0 });
      } catch {
        return undefined;
      }
    },
    async voidLabel() {
      await succeeds(() => voidLabel(host));
    },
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
  return {
    phase:
      host.dataHas("standby.signal") || host.dataHas("backup_label") ? "duplicate" : "original",
    system,
    position: needsEnd
      ? await cachedEndOfWal(host, timeline, checkpoint)
      : `${timeline}:${parseLsn(checkpoint)}`,
    wasManaged: host.dataHas(LABEL_FILE),
  };
}

async function cachedEndOfWal(
  host: PostgresqlHost,
  timeline: number,
  checkpoint: string,
): Promise<Position | undefined> {
  const { ino, ctimeMs } = statSync(`${host.data}/global/pg_control`);
  const stamp = `${ino}.${ctimeMs}`;
  const [cachedStamp, cached] = host.files.recall("wal-end")?.split(" ") ?? [];
  if (cachedStamp === stamp) return unlessBlank(cached);
  const end = await endOfWal(host, timeline, checkpoint).catch(() => undefined);
  host.files.remember("wal-end", `${stamp} ${end ?? BLANK}`);
  return end;
}

/** The last record in the WAL of a stopped server. */
async function endOfWal(
  { data, bin, owner }: PostgresqlHost,
  timeline: number,
  checkpoint: string,
): Promise<Position | undefined> {
  const wal = `${data}/pg_wal`;
  const prefix = readdirSync(wal)
    .filter((name) => /^[0-9A-F]{24}$/.test(name))
    .sort()
    .at(-1)
    ?.slice(0, 8);
  if (prefix === undefined) return undefined;
  const newest = Number.parseInt(prefix, 16);
  const start =
    newest === timeline
      ? checkpoint
      : owner.read(`${wal}/${prefix}.history`).split("\n").at(-1)!.split("\t")[1];
  const tail = new OutputTail(2 ** 20);
  const { code } = await runProgram(
    owner.command([`${bin}/pg_waldump`, "-p", wal, "-t", String(newest), "-s", start ?? ""]),
    {
      env: { ...owner.env, LC_ALL: "C" },
      stdout: tail.push,
      timeoutMs: 20_000,
      fastPath: true,
    },
  );
  const last = tail.text().trimEnd().split("\n").at(-1)!;
  const bytes = parseLsn(/^rmgr:[^,]*,[^,]*, lsn: ([0-9A-F/]*),/.exec(last)?.[1]);
  // The end of the WAL is an error to this program.
  return (code === 0 || code === 1) && bytes !== undefined ? `${newest}:${bytes}` : undefined;
}
