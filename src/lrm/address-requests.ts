import { ANNOUNCE_MODE, type AnnounceMode } from "../model/announcement.ts";
import type { OperationRequest } from "../model/operation.ts";
import type { ActiveResources } from "./active-resources.ts";
import { ownRequest } from "./as-started.ts";
import type { InstanceTable } from "./instance-table.ts";
import type { LocalInput } from "./local-events.ts";
import type { LocalInstance } from "./local-instance.ts";

/** The operations that a node runs on its active addresses without an order, with the parameters of their starts. */
export function addressRequests(
  input: Extract<LocalInput, { kind: "announce" | "restore" | "release" }>,
  active: ActiveResources,
  instances: InstanceTable,
  term: number,
): OperationRequest[] {
  const resources =
    input.kind === "restore" ? [input.resource] : (input.resources ?? active.stopOrder());
  return resources.flatMap((resource) => {
    const started = active.requestOf(resource);
    const instance = instances.find(resource);
    if (started === undefined || instance?.isStopping) return [];
    if (input.kind === "release") return [active.stops.request(started, "stop", term)];
    // An operation that changes the resource takes care of the address itself.
    if (instance?.isChanging()) return [];
    const request = ownRequest(started, input.kind, term);
    if (input.kind === "announce") return announcement(request, input.mode, instance);
    return instance?.isRestoring() ? [] : [request];
  });
}

function announcement(
  request: OperationRequest,
  mode: AnnounceMode | undefined,
  instance: LocalInstance | undefined,
): OperationRequest[] {
  const { agent, meta } = request;
  const isQueued = instance?.queue.some(
    (each) => each.request.operation === "announce" && each.request.meta[ANNOUNCE_MODE] === mode,
  );
  if (isQueued || agent.provider !== "paceline" || agent.type !== "vip") return [];
  return [mode === undefined ? request : { ...request, meta: { ...meta, [ANNOUNCE_MODE]: mode } }];
}
