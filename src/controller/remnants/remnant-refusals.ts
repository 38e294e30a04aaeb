import { confirmStoppedCommand } from "../../model/agents/stop-block.ts";
import type { ControlFailure } from "../../model/reports/control.ts";
import { reportedNames } from "../blocks/block-coverage.ts";
import { fail } from "../contracts/replies.ts";
import { namedRemnants, type Remnants, remnantNames } from "./remnants.ts";

/*
 * Refuses the edits that would make the cluster forget what may still run on a node. These checks come before the
 * proposal: an earlier release would apply the command regardless, and the CIBs would diverge.
 */

/** The records of a node end with its removal. `next` lists the nodes that remain. */
export function refuseForgottenNode(
  all: readonly Remnants[],
  next: readonly string[],
): ControlFailure | undefined {
  const found = all.find((each) => !next.includes(each.node) && remnantNames(each).length > 0);
  if (found === undefined) return undefined;
  const { node, blocks } = found;
  const message = `the definition leaves out ${node}, which may still run ${remnantNames(found).join(", ")}`;
  const [blocked] = blocks.flatMap(reportedNames);
  const first =
    blocked === undefined
      ? `run paceline on ${node} until the cluster has stopped everything there, which requires the end of any maintenance`
      : `check that nothing of ${blocked} runs on ${node}, then: ${confirmStoppedCommand(blocked)} --node ${node}`;
  return fail("NODE_PRESENT", message, `${first}; ${confirmHint(node)}`);
}

/** An absent node cannot be probed, so a resource would run twice under a new name. */
export function refuseForgottenResources(
  all: readonly Remnants[],
  losesName: (primitive: string) => boolean,
): ControlFailure | undefined {
  const forgotten = all.flatMap((each) =>
    namedRemnants(each)
      .filter(losesName)
      .map((resource) => ({ resource, node: each.node })),
  );
  const [first] = forgotten;
  if (first === undefined) return undefined;
  const named = forgotten.map(({ resource, node }) => `${resource} (on ${node})`).join(", ");
  return fail(
    "STILL_ACTIVE",
    `the definition removes or renames resources that may still run on an absent node: ${named}`,
    `keep them in the definition until ${first.node} has rejoined; ${confirmHint(first.node)}`,
  );
}

function confirmHint(node: string): string {
  return `or, if ${node} is off: paceline fence confirm ${node}`;
}
