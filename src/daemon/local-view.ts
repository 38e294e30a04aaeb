import type { WallTime } from "../core/units.ts";
import { HOST_ENTRIES } from "../health/catalogue/host-entries.ts";
import { overlay } from "../health/host-warnings.ts";
import type { ControlReply, ControlRequest } from "../model/reports/control.ts";
import type { StatusReport } from "../model/reports/status-report.ts";
import type { DefinitionFile } from "./definition/definition-file.ts";
import type { Driver } from "./driver.ts";
import type { LocalProblems } from "./local-problems.ts";
import type { RealWorld } from "./real-world.ts";

/** `traces`: the directory with traces of agents. */
interface LocalKnowledge {
  readonly file: DefinitionFile;
  readonly localProblems: LocalProblems;
  readonly traces?: string;
}

/** These return stored values, which administrators and agents need unchanged. */
const VERBATIM: ReadonlySet<string> = new Set(["config-show", "setting", "attribute", "record"]);

/** Answers the control requests that arrive at this node. */
export function localHandler(
  world: RealWorld,
  driver: Driver,
  knowledge: LocalKnowledge,
): (request: ControlRequest) => Promise<ControlReply> {
  return async (asked) => {
    const request = world.definitionSync.guard(asked);
    if (!("method" in request)) return request;
    const reply = await new Promise<ControlReply>((resolve) => {
      driver.push({ kind: "request", requestId: world.expectReply(resolve), request });
    });
    const seen = withLocalView(request, reply, knowledge, Date.now());
    return VERBATIM.has(request.method) ? seen : world.mask.data(seen);
  };
}

/** Adds local facts to a status report: unapplied edits of cluster.yaml, and this node's own problems. */
export function withLocalView(
  request: ControlRequest,
  reply: ControlReply,
  { file, localProblems, traces: traceDirectory }: LocalKnowledge,
  at: WallTime,
): ControlReply {
  if (request.method !== "status" || !reply.ok) return reply;
  const report = reply.result as StatusReport;
  const found = localProblems.warnings(at, file);
  const own = found.filter(({ code }) => code !== "LOCAL_FILE_DIFFERS");
  const definition = report.definition && {
    ...report.definition,
    localFileDiffers: own.length < found.length,
  };
  // The DC's copy of this node's problems may be outdated.
  const others = report.warnings.filter(
    ({ code, node }) => node !== report.node || !(code in HOST_ENTRIES),
  );
  const traces = traceDirectory === undefined ? {} : { traceDirectory };
  return { ok: true, result: { ...report, definition, warnings: overlay(own, others), ...traces } };
}
