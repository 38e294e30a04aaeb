import type { ArbitrationSettings } from "../../membership/split-arbitration.ts";
import type { View } from "../../membership/view.ts";
import type { Definition } from "../../model/definition/definition.ts";
import { resolvedResources } from "../../model/definition/resolved-resources.ts";
import type { NodeFacts } from "../contracts/node-facts.ts";
import { withProperty } from "./cluster-properties.ts";

/**
 * Replaces `no-quorum-policy: ignore` by `stop` if the tie-breaker refused this side. The same
 * applies if an exclusive tie-breaker (arbiter, disk) gave no verdict, since the other side may
 * hold it.
 */
export function underArbitration<Policy extends { readonly policy: Definition["policy"] }>(
  definition: Definition,
  view: Pick<View, "quorum"> | undefined,
  inForce: Policy,
): Policy {
  if (definition.choices.noQuorumPolicy !== "ignore" || !isBarred(definition, view)) return inForce;
  return { ...inForce, policy: withProperty(inForce.policy, "no-quorum-policy", "stop") };
}

/** Whether the tie-breaker has refused this side, or may have chosen the other. */
export function isBarred(definition: Definition, view: Pick<View, "quorum"> | undefined): boolean {
  const reason = view?.quorum.reason;
  const { arbiter, disk } = definition.quorum;
  const isExclusive = arbiter !== undefined || disk !== undefined;
  return reason === "tie-break-refused" || (isExclusive && reason === "tie-break-unknown");
}

/** Whether the members hold more than half of all votes, without help from any quorum option. */
export function isPlainMajority(
  node: Pick<NodeFacts, "definition">,
  members: readonly string[],
): boolean {
  const { nodes, quorum } = node.definition;
  const sum = (names?: readonly string[]) =>
    nodes
      .filter(({ name }) => names === undefined || names.includes(name))
      .reduce((votes, each) => votes + each.votes, 0);
  return 2 * sum(members) > Math.max(sum(), quorum.expectedVotes ?? 0);
}

/** The polling interval of a tie-breaker while there is no split. */
const POLL_MS = 2_000;

/** How long an answer may take: a round trip and a write; for ping, a second and the process. */
const RETRY_MS = { arbiter: 250, disk: 1_000, ping: 1_500 } as const;

/** The tie-breaker of a definition. If there are several, an exclusive one takes precedence. */
export function arbitrationSettings(definition: Pick<Definition, "quorum">): ArbitrationSettings {
  const { arbiter, disk, pingTargets } = definition.quorum;
  const pollMs = POLL_MS;
  if (arbiter !== undefined) {
    return { means: "arbiter", place: arbiter, pollMs, retryMs: RETRY_MS.arbiter };
  }
  if (disk !== undefined) return { means: "disk", place: disk, pollMs, retryMs: RETRY_MS.disk };
  const place = pingTargets.join(", ");
  const means = pingTargets.length > 0 ? "ping" : undefined;
  return { means, place, pollMs, retryMs: RETRY_MS.ping };
}

/**
 * Whether peers start a resource before this node is fenced. `requires: nothing` does not count,
 * since such a resource also keeps running here.
 */
export function startsUnfenced({ policy }: Definition): boolean {
  return [...resolvedResources(policy).values()].some(({ options }) =>
    options.possible("requires").includes("quorum"),
  );
}
