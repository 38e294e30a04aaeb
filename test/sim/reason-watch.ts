import type { NodeInput, NodeOutput } from "../../src/controller/contracts/node-io.ts";
import type { NodeMachine } from "../../src/controller/node.ts";
import type { ControlReply, ExplainReport } from "../../src/model/reports/control.ts";
import { holdsOn, holdWords } from "../../src/model/reports/hold-catalogue.ts";
import type { ResourceReport, StatusReport } from "../../src/model/reports/status-report.ts";
import { explainView } from "../../src/views/explain/explain-view.ts";
import { createPaint } from "../../src/views/format/paint.ts";
import { statusView } from "../../src/views/status/status-view.ts";
import type { NodeLayer } from "./composed-daemon.ts";

const EVERY_MS = 300;
const [STATUS, EXPLAIN] = [-1, -2];
const paint = createPaint(false);

/**
 * Asks each coordinator for its status, and throws if something should run, does not, and has no reason there.
 * `seen` receives the code of each hold that was reported.
 */
export function watchReasons(layer: NodeLayer, seen: Set<string>): NodeLayer {
  const node = layer as NodeMachine;
  let askedAt = Number.NEGATIVE_INFINITY;
  /** A plan follows its cause within milliseconds, so a gap counts only if two reports in a row have it. */
  let lastGap: string | undefined;
  let explained: { status: StatusReport; row: ResourceReport } | undefined;

  const judge = (status: StatusReport): NodeInput | undefined => {
    if (status.dc !== status.node && status.acting !== status.node) return undefined;
    const gap = missingReason(status);
    if (gap !== undefined && gap === lastGap)
      throw new Error(`${gap}\n${statusView(status, paint)}`);
    lastGap = gap;
    for (const { code } of status.transition.holds ?? []) seen.add(code);
    const row = status.resources.find(({ resource }) => holdsOn(status.transition, resource)[0]);
    if (row === undefined || status.transition.waitsFor?.code === "NO_STATUS") return undefined;
    explained = { status, row };
    const request = { method: "explain", resource: row.resource } as const;
    return { kind: "request", requestId: EXPLAIN, request };
  };

  const step = (now: number, input: NodeInput): NodeOutput[] =>
    node.step(now, input).flatMap((output) => {
      if (output.kind !== "reply" || output.requestId >= 0) return output;
      if (output.requestId === EXPLAIN) checkExplanation(output.reply, explained!);
      const isStatus = output.requestId === STATUS && output.reply.ok;
      const next = isStatus ? judge((output.reply as { result: StatusReport }).result) : undefined;
      return next === undefined ? [] : step(now, next);
    });

  return {
    nextDeadline: () => node.nextDeadline(),
    step(now, input) {
      const outputs = step(now, input);
      const hasExited = outputs.some(({ kind }) => kind === "exit");
      if (now < askedAt + EVERY_MS || hasExited || input.kind === "clock") return outputs;
      const { coordinates, settled } = node.observe();
      if (coordinates === undefined || (settled && now < askedAt + 10 * EVERY_MS)) return outputs;
      askedAt = now;
      const request = { method: "status" } as const;
      return [...outputs, ...step(now, { kind: "request", requestId: STATUS, request })];
    },
  };
}

function missingReason(status: StatusReport): string | undefined {
  const { state, running, waitsFor, id } = status.transition;
  if (waitsFor !== undefined && !shows(statusView(status, paint), holdWords(waitsFor)!))
    return `the status does not show the hold ${waitsFor.code}`;
  if (state === "running" && running.length === 0)
    return `transition ${id} has not settled, runs nothing and has no hold`;
  for (const row of status.resources) {
    const isWanted = row.targetRole !== "Stopped" && !row.orphan && row.clone === null;
    if (!isWanted || row.role !== "Stopped" || row.pending !== null || row.blocked !== null)
      continue;
    const why = row.whyStopped;
    if (why === undefined) return `${row.id} is stopped without a reason`;
    if (why.code === "STARTS" && why.hold === undefined && running.length === 0)
      return `${row.id} does not start in transition ${id}, and waits for nothing`;
  }
  return undefined;
}

function checkExplanation(
  reply: ControlReply,
  { status, row }: { status: StatusReport; row: ResourceReport },
): void {
  if (!reply.ok) {
    if (reply.code === "NOT_READY")
      throw new Error(`explain fails during a hold: ${reply.message}`);
    return;
  }
  const text = explainView({ report: reply.result as ExplainReport, status, rows: [row] }, paint);
  for (const hold of holdsOn(status.transition, row.resource)) {
    const isShown = hold.code === "BLOCKED" ? row.blocked !== null : shows(text, holdWords(hold)!);
    if (!isShown) throw new Error(`explain does not show the hold ${hold.code}:\n${text}`);
  }
}

function shows(text: string, words: string): boolean {
  return text.replace(/\s+/g, " ").includes(words);
}
