import { setTimeout as sleep } from "node:timers/promises";
import { spanText } from "../../core/span-text.ts";
import type { Millis } from "../../core/units.ts";
import type { ControlClient } from "../../io/control/control-client.ts";
import { type ChangeWatch, isWatchOpen, watchWords } from "../../model/cluster/change-watch.ts";
import { hasQuorum } from "../../model/reports/service-report.ts";
import { servingInstances } from "../../model/reports/serving-instances.ts";
import type { StatusReport } from "../../model/reports/status-report.ts";
import { listed } from "../../model/text/obstacles.ts";
import { CliError, shownError } from "../common/cli-error.ts";
import { settle } from "../common/settle.ts";

const POLL_MS: Millis = 250;
const CONTINUES =
  "the DC still rolls the change back if it fails; for the outcome, see: paceline config history";

export function watchAnnouncement({ resources, services, observeMs }: ChangeWatch): string {
  const names = [...resources.map(({ id }) => id), ...services];
  return names.length === 0
    ? "no serving resource is affected, so there will be no rollback\n"
    : `the DC watches ${listed(names)}, and keeps the change after ${spanText(observeMs)} without a failure\n`;
}

/** Waits for the DC's verdict on a version, and fails unless it is kept. `seen` receives each state. */
export async function followWatch(
  client: ControlClient,
  version: number,
  timeoutMs: Millis,
  seen: (watch: ChangeWatch) => void,
): Promise<void> {
  for (
    const deadline = performance.now() + timeoutMs;
    performance.now() < deadline;
    await sleep(POLL_MS)
  ) {
    const watch = await readWatch(client, version);
    if (watch === undefined) continue;
    seen(watch);
    if (watch.state === "kept") return;
    if (!isWatchOpen(watch)) throw await failureOf(client, version, watch, deadline);
  }
  throw new CliError(
    "TIMED_OUT",
    `version ${version} is still being watched after ${spanText(timeoutMs)}`,
    CONTINUES,
  );
}

async function readWatch(client: ControlClient, version: number): Promise<ChangeWatch | undefined> {
  try {
    const history = await client.request({ method: "config-history" });
    return history.find((each) => each.version === version)?.watch;
  } catch (error) {
    const { code, message } = shownError(error);
    if (["NO_DC", "NOT_QUORATE", "NO_ANSWER", "TIMED_OUT"].includes(code)) return undefined;
    throw new CliError(
      code,
      `version ${version} was applied, but its outcome is unknown: ${message}`,
      CONTINUES,
    );
  }
}

async function failureOf(
  client: ControlClient,
  version: number,
  watch: ChangeWatch,
  deadline: number,
): Promise<CliError> {
  const message = `version ${version} ${watchWords(watch)}`;
  if (watch.state === "superseded")
    return new CliError("CONFLICT", message, "see: paceline config history");
  if (watch.state !== "reverted")
    return new CliError("NOT_REVERTED", message, "see: paceline status");
  const problem = await awaitReturn(client, watch, deadline).catch(
    (error: unknown) => shownError(error).message,
  );
  if (problem !== undefined)
    return new CliError(
      "NOT_RESTORED",
      `${message}; after the rollback, ${problem}`,
      "see: paceline status",
    );
  const hint = `version ${version + 1} restores version ${version - 1}, and the resources serve again; the failed text is kept: paceline config show ${version}`;
  return new CliError("REVERTED", message, hint);
}

/** Retries, checks and promotions may follow after the cluster has settled. Returns the remaining problem. */
async function awaitReturn(
  client: ControlClient,
  watch: ChangeWatch,
  deadline: number,
): Promise<string | undefined> {
  for (let until = deadline; ; await sleep(POLL_MS)) {
    const down = stillDown(
      watch,
      await settle(client, Math.max(POLL_MS, deadline - performance.now())),
    );
    if (down.length === 0) return undefined;
    until = Math.min(until, performance.now() + 2 * watch.observeMs);
    if (performance.now() >= until) return `${listed(down)} did not return either`;
  }
}

function stillDown({ resources, services }: ChangeWatch, report: StatusReport): string[] {
  const isStoppedOnPurpose = (id: string): boolean =>
    report.resources.some(
      ({ resource, targetRole }) => resource === id && targetRole === "Stopped",
    );
  const down = resources.flatMap(({ id, formerId = id, wasPromoted }) =>
    isStoppedOnPurpose(formerId) ||
    servingInstances(report, formerId).some(({ role }) => !wasPromoted || role === "Promoted")
      ? []
      : formerId,
  );
  const broken = (report.services ?? []).filter(
    (each) => services.includes(each.name) && !hasQuorum(each),
  );
  return [...down, ...broken.map(({ name }) => name)];
}
