import { startOrder } from "./ordering/start-order.ts";
import type { Resource } from "./state/entities.ts";
import type { WorkingSet } from "./state/working-set.ts";

/** Among these providers' agents, only MAKERS create interfaces. Any other agent or unit may do so. */
const KNOWN_PROVIDERS: readonly string[] = ["paceline", "heartbeat", "pacemaker", "linbit"];
const MAKERS =
  /^(iface-.*|service|anything|Route|ipsec|docker.*|podman|lx[cd].*|VirtualDomain|Xen|openstack-.*)$/;

/** The ids of the primitives that start after a resource which may create their network interface. */
export function followersOfInterfaceMakers(ws: WorkingSet): ReadonlySet<string> {
  const { after } = startOrder(ws.definition);
  const makers = [...ws.resourceById.values()].filter(mayMakeInterface);
  const followers = new Set(makers.flatMap(({ baseId }) => [...(after.get(baseId) ?? [])]));
  for (const id of followers) for (const next of after.get(id) ?? []) followers.add(next);
  return followers;
}

function mayMakeInterface({ config: { agent } }: Resource): boolean {
  if (agent === undefined) return false;
  return !KNOWN_PROVIDERS.includes(agent.provider ?? "") || MAKERS.test(agent.type);
}
