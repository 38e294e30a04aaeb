import type { WallTime } from "../core/units.ts";
import type { ControlReply, ControlRequest } from "../model/reports/control.ts";
import type { StatusReport, StatusWarning } from "../model/reports/status-report.ts";
import type { DefinitionFile } from "./definition/definition-file.ts";
import type { Driver } from "./driver.ts";
import type { LocalTroubles } from "./local-troubles.ts";
import type { RealWorld } from "./real-world.ts";

/** `traces`: the directory with traces of agents. */
interface LocalKnowledge {
  readonly file: DefinitionFile;
  readonly troubles: LocalTroubles;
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
  { file, troubles, traces: traceDirectory }: LocalKnowledge,
  at: WallTime,
): ControlReply {
  if (request.method !== "status" || !reply.ok) return reply;
  const report = reply.result as StatusReport;
  const definition =
    report.definition !== null && file.problem === undefined && file.differs()
      ? { ...report.definition, localFileDiffers: true }
      : report.definition;
  const kept = keptWarnings(file, report.node);
  const own = [...troubles.warnings(at), ...outdatedWarnings(file, report.node), ...kept];
  const others = report.warnings.filter(
    ({ code, node }) => !own.some((each) => each.code === code && each.node === node),
  );
  const warnings = [...own, ...others];
  const traces = traceDirectory === undefined ? {} : { traceDirectory };
  return { ok: true, result: { ...report, definition, warnings, ...traces } };
}

function outdatedWarnings({ path, problem }: DefinitionFile, node: string): StatusWarning[] {
  if (problem === undefined) return [];
  const message = `${path} on ${node} is out of date, because it cannot be replaced: ${problem}`;
  const hint =
    "make the file and its directory writable (a bind mount must cover the directory); it is then updated automatically";
  return [{ code: "FILE_NOT_WRITTEN", severity: "warn", message, hint, node }];
}

/** Warns of a local edit that was superseded by another change of the definition. */
function keptWarnings({ path, keptAs }: DefinitionFile, node: string): StatusWarning[] {
  if (keptAs === undefined) return [];
  return [
    {
      code: "EDIT_NOT_APPLIED",
      severity: "warn",
      message: `the edited ${path} on ${node} was not applied, and is kept as ${keptAs}`,
      hint: `see the difference: paceline config diff ${keptAs}; then apply that file, or delete it`,
      node,
    },
  ];
}
