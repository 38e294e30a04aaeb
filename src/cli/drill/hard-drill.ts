import { setTimeout as sleep } from "node:timers/promises";
import type { Millis } from "../../core/units.ts";
import type { ControlClient } from "../../io/control/control-client.ts";
import { CUT_OFF_MAX_MS, type DrillRequest } from "../../model/definition/drill-result.ts";
import type { WhatIfReport } from "../../model/reports/control.ts";
import type { StatusReport } from "../../model/reports/status-report.ts";
import { authorOf, type CliContext, withClient } from "../common/cli-context.ts";
import { CliError } from "../common/cli-error.ts";
import { settle } from "../common/settle.ts";
import { restorePlacement, SETTLE_MS } from "./drill-return.ts";
import type { DrillMoves } from "./drill-run.ts";
import type { Drill } from "./drill-target.ts";

type CutOff = Extract<DrillRequest, { action: "cut-off" }>;

/**
 * The cut-off lasts FACTOR times the predicted takeover time, plus EXTRA_MS to observe the result.
 */
const FACTOR = 2;
const EXTRA_MS: Millis = 15_000;

/** A machine that was fenced has to boot. */
const RETURN_MS: Millis = 900_000;
const LOOK_EVERY_MS: Millis = 100;

/**
 * Builds the cut-off request and validates it with a dry run, which fails if more than this node
 * would be affected.
 */
export async function cutOffOf(
  context: CliContext,
  client: ControlClient,
  { node }: Drill,
  { phases }: WhatIfReport,
  mayFence: boolean,
): Promise<CutOff> {
  const { node: here } = await client.request({ method: "status" });
  if (here === node) {
    const message = `cutting off ${node} would cut off this command too`;
    throw new CliError("CUT_OFF_HERE", message, "run the drill on another node");
  }
  const expectedMs = phases.reduce((sum, { ms }) => sum + ms, 0);
  const forMs = Math.min(CUT_OFF_MAX_MS, Math.ceil(FACTOR * expectedMs + EXTRA_MS));
  const author = authorOf(context);
  const request = { method: "drill", action: "cut-off", node, forMs, author, mayFence } as const;
  await client.request({ ...request, dryRun: true });
  return request;
}

/** The moves of a hard drill: the node is cut off from its peers and rejoins automatically. */
export function hardMoves(
  context: CliContext,
  client: ControlClient,
  drill: Drill,
  cutOff: CutOff,
): DrillMoves {
  const { node } = drill;
  return {
    away: async (interruption) => {
      await client.request(cutOff);
      const isGone = (report: StatusReport): boolean => !isOnline(report, node);
      await interruption.during(
        until(context, isGone, cutOff.forMs, `the other nodes did not lose ${node}`),
      );
      await interruption.during(settle(client, SETTLE_MS));
    },
    back: async () => {
      const isBack = (report: StatusReport): boolean => isOnline(report, node);
      await until(context, isBack, cutOff.forMs + RETURN_MS, `${node} did not rejoin the cluster`);
      await restorePlacement(context, drill);
    },
  };
}

/**
 * Meaningful only in a report with a DC: a daemon that has just lost its DC knows little about its
 * peers.
 */
function isOnline({ nodes }: StatusReport, node: string): boolean {
  return nodes.find(({ name }) => name === node)?.state === "online";
}

async function until(
  context: CliContext,
  isSo: (report: StatusReport) => boolean,
  withinMs: Millis,
  otherwise: string,
): Promise<void> {
  for (const started = performance.now(); ; await sleep(LOOK_EVERY_MS)) {
    const report = await withClient(context, (client) =>
      client.request({ method: "status" }),
    ).catch((error: unknown) => {
      if (performance.now() - started > withinMs) throw error;
      return undefined;
    });
    if (report !== undefined && report.dc !== null && isSo(report)) return;
    if (performance.now() - started > withinMs) {
      const help = "see paceline status, and the log of that node";
      throw new CliError("NOT_AS_EXPECTED", otherwise, help);
    }
  }
}
