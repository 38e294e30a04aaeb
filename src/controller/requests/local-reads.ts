import type { Cib } from "../../model/cluster/cib.ts";
import type { ControlFailure, ControlReply, ControlRequest } from "../../model/reports/control.ts";
import { fail, ok } from "../contracts/replies.ts";
import { fencingHistory } from "../fencing/unfinished-reboots.ts";
import type { RequestPorts } from "./handler-ports.ts";

/** Answers the requests that any node can serve from its local state. */
export function readLocally(
  ports: Pick<RequestPorts, "cib" | "timeline">,
  request: Extract<
    ControlRequest,
    { method: "config-show" | "config-history" | "timeline" | "fence-history" }
  >,
): ControlReply {
  const cib = ports.cib();
  if (request.method === "timeline") return ok(ports.timeline().last(request.limit ?? 100));
  if (request.method === "fence-history") return ok(fencingHistory(cib));
  const all = [...cib.history, ...(cib.definition === undefined ? [] : [cib.definition])];
  if (request.method === "config-history") return ok(all.map(({ text: _text, ...rest }) => rest));
  const wanted = request.version ?? cib.definition?.version;
  const found = all.find((entry) => entry.version === wanted);
  if (found !== undefined) return ok(found);
  return wanted === undefined
    ? fail(
        "NO_DEFINITION",
        "the cluster has committed no definition yet",
        "`paceline status` shows whether there is a DC",
      )
    : unknownVersion(wanted);
}

export function unknownVersion(version: number): ControlFailure {
  return fail("UNKNOWN_VERSION", `there is no version ${version}`, "see `paceline config history`");
}

export function versionOf(cib: Cib, version: number) {
  if (cib.definition?.version === version) return cib.definition;
  return cib.history.find((entry) => entry.version === version);
}
