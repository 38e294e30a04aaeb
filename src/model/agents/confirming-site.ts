import { type SitedNode, siteOf } from "../definition/node-sites.ts";

/** The number of replicas that may confirm commits. Release 0.3 parses no more in a record. */
export const MEMBERS_MAX = 2;

/** The replicas that are where the parameter `confirm_at` wants them; all of them if none is. */
export function bestPlaced(
  replicas: readonly string[],
  nodes: readonly SitedNode[],
  primary: string,
  confirmAt: string | undefined,
): readonly string[] {
  const isLocal = (name: string): boolean => siteOf(nodes, name) === siteOf(nodes, primary);
  const wanted = replicas.filter((name) => isLocal(name) === (confirmAt === "same-site"));
  return wanted.length > 0 ? wanted : replicas;
}
