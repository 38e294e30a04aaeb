import { reportOf } from "../../cib/record-access.ts";
import { RECORDS } from "../../cib/records.ts";
import type { Instant } from "../../core/units.ts";
import type { View } from "../../membership/view.ts";
import type { PeerEvent } from "../../model/cluster/peer.ts";
import type { Plan, PlanAction } from "../../model/reports/plan.ts";
import { quickness } from "../../policy/quick-resources.ts";
import { isDc, isQuorate, type NodeFacts } from "../contracts/node-facts.ts";
import type { Silence } from "../contracts/this-node.ts";
import { type ActionWait, holdActions } from "../holds/hold-rules.ts";
import { releaseDelayMs } from "../settings/release-delay.ts";
import type { CollectedStatus } from "../state/collected-status.ts";
import { Flapping } from "./flapping.ts";
import { GraceAgreement } from "./grace-agreement.ts";
import { OwnGrace } from "./own-grace.ts";
import { PowerProof } from "./power-proof.ts";
import { isSpared, lostAt, Silences } from "./silences.ts";
import { disturbedBy, UnaffectedWork } from "./unaffected-work.ts";

/** The waits that hold back parts of a plan. */
export interface GraceWaits {
  /** This side has no quorum, and keeps its resources until then. */
  readonly ownUntil: Instant | undefined;
  /** The peers that may still run their resources. */
  readonly silent: readonly Silence[];
}

/**
 * The grace period G between the two verdicts on a node: silent, and lost.
 *
 *     the node without quorum   last contact ├─────── G ───────┤ applies no-quorum-policy
 *     the others                      silent   ├─────── G ───────┤ fence it
 *                                                                ├ margin ┤ or recover without fencing
 *
 * Views, elections and plans follow the first verdict. Until the second, the coordinator on each side
 * leaves fencing and the resources that are not quick out of its plans. A node that returns in time is
 * thus found running what it ran, and the next plan has nothing to undo.
 */
export class Grace {
  readonly agreement = new GraceAgreement();
  readonly own = new OwnGrace();
  readonly silences = new Silences();
  readonly proof = new PowerProof();
  readonly flapping = new Flapping();
  readonly unaffected = new UnaffectedWork();
  /** The primitives on which the last plan may act although a node is silent. */
  #exempt: ReadonlySet<string> | undefined;

  heard(node: NodeFacts, event: PeerEvent): void {
    if (event.kind === "self-paused") {
      this.own.paused(node, event.at, event.ms);
      this.flapping.paused(node, event.at, event.ms);
    }
  }

  viewed(node: NodeFacts, before: View | undefined, view: View): void {
    this.flapping.viewed(node, before, view, this.silences.all());
    this.own.viewed(node, view);
    this.silences.viewed(node, before, view);
  }

  /** The end of this node's grace, while it has no quorum and that end lies ahead. */
  ownUntil(node: NodeFacts): Instant | undefined {
    if (isQuorate(node) || this.own.since === undefined) return undefined;
    const until = this.own.since + this.agreement.ownGraceMs(node);
    return node.now < until ? until : undefined;
  }

  waits(node: NodeFacts, status: CollectedStatus): GraceWaits {
    const until = this.ownUntil(node);
    const isOver = (name: string): boolean =>
      reportOf(status.get(name)?.attributes, RECORDS.graceOver) ?? false;
    const silent = this.silences.all().filter((silence) => {
      return (
        (status.departure(silence.name) ?? "lost") === "lost" &&
        node.now < releasedAt(node, silence)
      );
    });
    const ownUntil = until === undefined || status.memberNames().some(isOver) ? undefined : until;
    return { ownUntil, silent };
  }

  /** Finds the work in a new plan that need not wait for the silent nodes. */
  notePlan(node: NodeFacts, status: CollectedStatus, plan: Plan): void {
    const { ownUntil, silent } = this.waits(node, status);
    const isCalm = ownUntil === undefined && silent.length === 0;
    if (isCalm) this.unaffected.reset(isDc(node) ? plan : undefined);
    this.#exempt = !isCalm && isDc(node) ? this.unaffected.resources(node, plan) : undefined;
  }

  /** The hold `OWN_GRACE`. */
  ownWait(node: NodeFacts, status: CollectedStatus): ActionWait | undefined {
    const until = this.waits(node, status).ownUntil;
    if (until === undefined) return undefined;
    const covers = (action: PlanAction): boolean =>
      action.kind === "fence" || this.#disturbs(node, action);
    return { nodes: node.view?.quorum.missing ?? [], until, covers };
  }

  /** The hold `GRACE_PERIOD`. */
  silenceWait(node: NodeFacts, status: CollectedStatus): ActionWait | undefined {
    const { silent } = this.waits(node, status);
    const running = silent.filter(({ isOff }) => !isOff);
    const awaited = running.length > 0 ? running : silent;
    const covers = (action: PlanAction): boolean => {
      if (action.kind === "fence") return isSpared(node, this.silences.get(action.node ?? ""));
      // When its own grace is over, a side without quorum must stop, whomever it still waits for.
      const mustWait = isDc(node) || ["start", "promote"].includes(action.operation);
      return mustWait && this.#disturbs(node, action);
    };
    const until = Math.max(...awaited.map((each) => releasedAt(node, each)));
    return holdActions(
      awaited.map(({ name }) => name),
      covers,
      until,
    );
  }

  #disturbs({ definition }: NodeFacts, action: PlanAction): boolean {
    const id = disturbedBy(action);
    return id !== undefined && !quickness(definition).quick.has(id) && !this.#exempt?.has(id);
  }
}

/** When a lost peer has had the time to begin its stops. */
export function releasedAt(node: NodeFacts, silence: Silence): Instant {
  const at = lostAt(node, silence);
  return Number.isFinite(at) ? at + releaseDelayMs(node.definition) : at;
}
