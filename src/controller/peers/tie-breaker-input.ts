import { RECORDS } from "../../cib/records.ts";
import { note } from "../../core/note.ts";
import {
  type ArbitrationOutput,
  LOOK_AGAIN_MS,
  type Situation,
  type SplitArbitration,
} from "../../membership/split-arbitration.ts";
import type { TieBreakerAsk } from "../../model/cluster/vote-register.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { ReplicatedCib } from "../definition/replicated-cib.ts";
import { arbitrationSettings } from "../settings/quorum-policy.ts";
import type { OrderExecutor } from "../state/order-executor.ts";
import { claimDelay } from "./claim-delay.ts";
import type { CutOff } from "./cut-off.ts";
import type { ReleaseWaits } from "./release-waits.ts";

/** The last DC that this node followed. */
export class FollowedDc {
  dc: string | undefined;
}

/** Carries out the outputs of the arbitration. */
export function fromArbitration(
  node: ThisNode,
  releaseWaits: ReleaseWaits,
  cutOff: CutOff,
  outputs: readonly ArbitrationOutput[],
): void {
  for (const output of outputs) {
    switch (output.kind) {
      case "ask":
        askTieBreaker(node, cutOff, output.ask);
        break;
      case "verdict":
        gaveVerdict(node, releaseWaits, output.verdict);
        break;
      case "admit":
        node.events.add("cib", { kind: "admit", names: output.names });
        break;
      case "changed":
        node.out.push({ kind: "changed" });
        node.events.add("coordinator", {
          kind: "replan",
          reason: "the tie-breaker's state changed",
        });
        break;
      default:
        node.out.push(output);
    }
  }
}

/** Queries the tie-breaker. It counts as unreachable while this node is cut off for a drill or an expulsion. */
function askTieBreaker(node: ThisNode, cutOff: CutOff, ask: TieBreakerAsk): void {
  if (cutOff.until === undefined) {
    node.out.push({ kind: "ask-tie-breaker", ask });
    return;
  }
  const answer = { kind: "failed", detail: "this node has cut itself off" } as const;
  node.events.add("arbitration", { kind: "answer", id: ask.id, answer });
}

function gaveVerdict(
  node: ThisNode,
  releaseWaits: ReleaseWaits,
  verdict: "granted" | "refused" | "unknown",
): void {
  node.events.add("membership", { kind: "tie-break", verdict });
  node.events.later(() => followVerdict(node, releaseWaits, verdict));
}

/** Dismisses the peers that the view excludes after the verdict. */
function followVerdict(
  node: ThisNode,
  releaseWaits: ReleaseWaits,
  verdict: "granted" | "refused" | "unknown",
): void {
  const { quorum } = node.definition;
  const isExclusive = quorum.arbiter !== undefined || quorum.disk !== undefined;
  if (!isExclusive || node.view === undefined) return;
  if (verdict === "refused") node.events.add("cib", { kind: "tie-break-refused" });
  if (verdict !== "granted") return;
  for (const other of node.view.quorum.mayDismiss) {
    const { retryMs } = arbitrationSettings(node.definition);
    releaseWaits.refused(other, node.now, LOOK_AGAIN_MS + retryMs);
    node.out.push(
      note("info", "tie-break-granted", `the tie-breaker chose this side: ${other} is excluded`),
    );
    node.events.add("cib", { kind: "peer-dismissed", node: other, why: "tie-break" });
  }
}

/** Tells the arbitration the view, the votes and the DC. To be called whenever they may have changed. */
export function describeSituation(
  node: ThisNode,
  arbitration: SplitArbitration,
  followed: FollowedDc,
  store: ReplicatedCib,
): void {
  const { leader } = node.election;
  if (leader !== undefined) followed.dc = leader;
  if (arbitration.means === undefined) return;
  const situation = situationOf(node, followed, store);
  node.events.add("arbitration", { kind: "situation", situation });
}

function situationOf(node: ThisNode, followed: FollowedDc, store: ReplicatedCib): Situation {
  const { view, self } = node;
  if (view === undefined) return { split: undefined, wanted: undefined };
  const { evenSplit, reason } = view.quorum;
  const isOpen = evenSplit && (reason.startsWith("tie-break-") || reason === "needs-dismissal");
  if (!isOpen) return { split: undefined, wanted: store.electorate() };
  const excused = store.excused();
  const electorate = node.definition.nodes
    .filter(({ name, votes }) => votes > 0 && !excused.includes(name))
    .map(({ name }) => name)
    .sort();
  const side = electorate.filter((name) => view.members.includes(name));
  if (!side.includes(self)) return { split: undefined, wanted: undefined };
  const lostDc = followed.dc !== undefined && !view.members.includes(followed.dc);
  const isPartial = view.elsewhere.some((name) => electorate.includes(name));
  const delayMs = claimDelay(node, electorate, lostDc);
  const split = { electorate, side, mayClaim: store.inSync, delayMs, isPartial };
  return { split, wanted: undefined };
}

export function publishTieBreaker(
  node: ThisNode,
  arbitration: SplitArbitration,
  executor: OrderExecutor,
): void {
  const isFailing = arbitration.report()?.state === "failing";
  node.records.enforce(RECORDS.tieBreakerFails, isFailing, executor.attributes());
}
