import { parseBoolean } from "../core/written-boolean.ts";
import type { OperationRequest } from "../model/agents/operation.ts";
import { isProviderAddress } from "../model/definition/provider-address.ts";
import { isLocalAddress } from "../model/definition/vip-addresses.ts";
import { ANNOUNCE_MODE, type AnnounceMode } from "../model/network/announcement.ts";
import type { ActiveResources } from "./active-resources.ts";
import { ownRequest } from "./as-started.ts";
import { nextStops } from "./emergency-stop.ts";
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
  if (input.kind === "release" && input.isOrdered) {
    return nextStops(active, input.resources, term).filter(
      ({ resource }) => !instances.find(resource)?.isStopping,
    );
  }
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

/**
 * The provider addresses to monitor at once. All addresses are announced when a node has joined, and that node may
 * have been the last to call the provider.
 */
export function addressesToVerify(input: LocalInput, active: ActiveResources): string[] {
  if (input.kind !== "announce" || input.resources !== undefined || input.mode === "cancel")
    return [];
  return active.stopOrder().filter((id) => isProviderAddress(active.requestOf(id)?.agent));
}

function announcement(
  own: OperationRequest,
  asked: AnnounceMode | undefined,
  instance: LocalInstance | undefined,
): OperationRequest[] {
  if (!isLocalAddress(own.agent)) return [];
  const isVip = own.agent.provider === "paceline";
  // The stop of another agent would not end repetitions, so its address gets none.
  if (!isVip && asked === "cancel") return [];
  const mode = isVip ? asked : (asked ?? "once");
  const request = isVip ? own : throughVip(own);
  const isQueued = instance?.queue.some(
    (each) => each.request.operation === "announce" && each.request.meta[ANNOUNCE_MODE] === mode,
  );
  if (isQueued || request === undefined) return [];
  return [
    mode === undefined ? request : { ...request, meta: { ...request.meta, [ANNOUNCE_MODE]: mode } },
  ];
}

/**
 * IPaddr2 and IPaddr have no action that announces, so the agent vip does it for them. Their clones share a multicast
 * hardware address, which an announcement would replace.
 */
function throughVip(request: OperationRequest): OperationRequest | undefined {
  const { ip, nic = "", arp_count, run_arping, network_namespace } = request.params;
  if (!ip || network_namespace || "CRM_meta_clone" in request.meta) return undefined;
  return {
    ...request,
    agent: { class: "ocf", provider: "paceline", type: "vip" },
    params: {
      ip,
      nic: nic.trim().split(":")[0]!,
      announce_count: arp_count === "0" ? "0" : "1",
      duplicate_check: parseBoolean(run_arping) === false ? "off" : "after",
    },
  };
}
