/**
 * What a node's daemon can do beyond the first release, as its status tells the coordinator: an older
 * daemon does not know the order for it. `fail`: have a resource count as failed. `trace`: write
 * down what agents do. `network-check`: answer who tries the network. `what-if`: say what a
 * change would lead to. `log`: send its log to the others. `what-if-attribute`: say what another value
 * of a node attribute would lead to. `services`: read a definition with services, and balance their load.
 * `drill`: be cut off from the others for a while, keep the results of drills, and read a definition with
 * drills. `requires`: read a definition with `requires` or `notify` of a resource. `service-weight`: read one with
 * a service whose quorum is a weight. `standing`: hold standing orders, and ask who holds some.
 * `standing-checked`: check them again before acting, and not act while a member hears the lost node.
 * `grace-period`: read a definition with that property.
 * `check-credentials`: read a definition with `credentials` in the check of a server.
 */
export type Feature = (typeof FEATURES)[number];

export const FEATURES = [
  "fail",
  "trace",
  "network-check",
  "what-if",
  "log",
  "what-if-attribute",
  "services",
  "drill",
  "requires",
  "service-weight",
  "standing",
  "standing-checked",
  "grace-period",
  "check-credentials",
] as const;

/** Of a status report. */
interface FeaturesTold {
  readonly dc: string | null;
  readonly nodes: readonly { readonly name: string; readonly features?: readonly Feature[] }[];
}

/**
 * That a node's daemon cannot do something, and what helps; undefined: it can. An older daemon would not
 * know what is asked of it, and an older coordinator not whom to ask.
 */
export function missingFeature(
  { nodes, dc }: FeaturesTold,
  node: string,
  feature: Feature,
): { readonly message: string; readonly hint: string } | undefined {
  // Nobody tells what the nodes can do.
  if (dc === null) return undefined;
  const { features } = nodes.find((each) => each.name === node) ?? {};
  if (features?.includes(feature)) return undefined;
  const coordinator = nodes.find(({ name }) => name === dc);
  const who = coordinator?.features === undefined ? dc : node;
  return {
    message: `the daemon on ${who} runs an earlier release, which cannot do that`,
    hint: "upgrade paceline there, and restart its daemon: systemctl restart paceline",
  };
}
