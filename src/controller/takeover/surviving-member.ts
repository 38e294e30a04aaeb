import { agentRecords } from "../../cib/agent-records.ts";
import { compareEpochs } from "../../consensus/epoch.ts";
import type { Instant, Millis } from "../../core/units.ts";
import { PROVIDER_ADDRESS } from "../../model/definition/provider-address.ts";
import type { ControlFailure } from "../../model/reports/control.ts";
import { loggedFact } from "../../model/text/timeline-words.ts";
import { isQuorate, type NodeFacts } from "../contracts/node-facts.ts";
import type {
  RecoveryAnswer,
  RecoveryOrder,
  RecoveryQuestion,
  SurvivorState,
} from "../contracts/recovery-message.ts";
import { fail } from "../contracts/replies.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { ReplicatedCib } from "../definition/replicated-cib.ts";
import type { Fencing } from "../fencing/fencing.ts";
import { showsLife } from "../peers/node-contact.ts";
import type { Peers } from "../peers/peers.ts";
import type { CollectedStatus } from "../state/collected-status.ts";
import { acceptConfirmation } from "./confirmations.ts";

/** The time for the takeover, and for all survivors to store its epoch. */
export const CONTINUE_MS: Millis = 30_000;

export interface SurvivorParts {
  readonly node: ThisNode;
  readonly store: ReplicatedCib;
  readonly peers: Peers;
  readonly status: CollectedStatus;
  readonly fencing: Fencing;
}

type Answer = (answer: RecoveryAnswer) => void;

interface Continuing {
  readonly answer: Answer;
  /** The keeper's epoch before the takeover. */
  readonly epoch: string;
  /** On the keeper: the nodes that are not yet recorded as off. */
  readonly unrecorded: Set<string>;
  readonly until: Instant;
}

/** The part that each survivor has in `cluster-recovery.ts`. */
export class SurvivingMember {
  readonly #continuing = new Set<Continuing>();

  receive(
    parts: SurvivorParts,
    from: string,
    question: RecoveryQuestion & { readonly id: string },
  ): void {
    const { node } = parts;
    const answer: Answer = (said) => node.send(from, { t: "recovery", id: question.id, ...said });
    // The other survivors may have yielded to the keeper before the order reaches them.
    const mayRefuse = question.step === "survey" || question.keeper === node.self;
    const failure = mayRefuse ? refusal(parts, question.survivors) : undefined;
    if (failure !== undefined) answer({ step: "refused", failure });
    else if (question.step === "survey") answer({ step: "state", state: stateOf(parts) });
    else {
      const unrecorded = question.keeper === node.self ? takeOver(parts, question) : undefined;
      const waiting = { answer, epoch: question.epoch, until: node.now + CONTINUE_MS };
      this.#continuing.add({ ...waiting, unrecorded: unrecorded ?? new Set() });
    }
  }

  /** To be called after every step. */
  reconcile(node: NodeFacts, store: ReplicatedCib): void {
    for (const each of this.#continuing) {
      const isStored = compareEpochs(store.epoch, each.epoch) === "newer" && store.isDurablyCurrent;
      const isDone = isStored && isQuorate(node) && each.unrecorded.size === 0;
      if (isDone) each.answer({ step: "done" });
      if (isDone || node.now >= each.until) this.#continuing.delete(each);
    }
  }
}

export function quorumRefusal(node: NodeFacts): ControlFailure | undefined {
  if (!isQuorate(node)) return undefined;
  return fail(
    "HAS_QUORUM",
    `${node.self} has quorum, so there is nothing to recover: nothing was changed`,
    "see `paceline status`; for a node that is off but counts as unclean: paceline fence confirm NODE",
  );
}

function refusal(parts: SurvivorParts, survivors: readonly string[]): ControlFailure | undefined {
  const { node, store, peers } = parts;
  if (isQuorate(node)) return quorumRefusal(node);
  const members = node.members();
  const isSameView = members.size === survivors.length && survivors.every((n) => members.has(n));
  if (!isSameView || !peers.listening.isOver) {
    const message = `${node.self} has just started, or sees other members: nothing was changed`;
    return fail("NOT_READY", message, `see \`paceline status\` on ${node.self}, and try again`);
  }
  const running = stateOf(parts).absent.filter((name) => isRunning(parts, name));
  if (running.length > 0) {
    const message = `${node.self} still hears ${running.join(", ")}: nothing was changed`;
    return fail("NODE_ALIVE", message, "repair the connection, or switch that node off");
  }
  if (store.canContinue) return undefined;
  const message = `${node.self} is leaving, or cannot write its state: nothing was changed`;
  return fail("NOT_READY", message, `repair ${node.self} or switch it off, and try again`);
}

function isRunning({ node, peers }: SurvivorParts, name: string): boolean {
  const writers = peers.arbitration.report()?.writers ?? [];
  return showsLife(node, peers, name) || writers.includes(name);
}

function stateOf({ node, store }: SurvivorParts): SurvivorState {
  const cib = store.cibAtLogEnd();
  const { nodes } = node.definition;
  const names = new Set([...nodes.map(({ name }) => name), ...(cib.definition?.nodes ?? [])]);
  const { definition: last } = cib;
  return {
    ...store.survivingLog(),
    hasVote: nodes.some(({ name, votes }) => name === node.self && votes > 0),
    absent: [...names].filter((name) => !node.members().has(name)).sort(),
    summary: {
      definition: last ? { version: last.version, author: last.author, at: last.at } : null,
      overrides: cib.overrides.map(({ id }) => id),
      // The record of a provider address describes no data, and its agent renews it.
      records: [...agentRecords(cib).keys()].filter(
        (name) => !name.startsWith(`${PROVIDER_ADDRESS}-`),
      ),
    },
  };
}

/** Returns the nodes that are to be recorded as off. Each leaves the set once its record is committed. */
function takeOver(
  { node, fencing }: SurvivorParts,
  { survivors, off, author }: RecoveryOrder,
): Set<string> {
  const fact = { code: "CLUSTER_RECOVERED", stateOf: node.self, survivors, off, author } as const;
  node.out.push(loggedFact("warn", "cluster-recovered", fact, { author }).note);
  node.incidents.byHand(fact, node.wall());
  // This comes first, or the confirmations would let half of the votes start an epoch of their own.
  node.events.add("cib", { kind: "recover" });
  const unrecorded = new Set(off);
  for (const target of off) {
    acceptConfirmation(fencing, { target, author }, () => unrecorded.delete(target));
  }
  return unrecorded;
}
