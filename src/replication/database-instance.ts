import type { Millis } from "../core/units.ts";
import {
  type AgentMessage,
  agentMessage,
  joinMessages,
  type OptionalMessage,
} from "../model/agents/agent-message.ts";
import type { RecordAnswer } from "../model/agents/agent-record.ts";
import { reportAttribute } from "../model/agents/agent-report.ts";
import { secretWord } from "../model/agents/replication-secret.ts";
import type { DatabaseEngine, Position } from "./database-engine.ts";
import {
  BLANK,
  type CopyId,
  type DatabaseRecord,
  formatRecord,
  nodeOf,
  parseRecord,
} from "./database-record.ts";
import {
  type Backlog,
  formatReport,
  type Peer,
  type Phase,
  parsePeer,
  type ReplicaGroup,
  type Suspicion,
} from "./replica-group.ts";
import {
  type CopyLabel,
  type InstanceSettings,
  type Procedure,
  type ServerReview,
  type ServerState,
  step,
  type UnlabelledData,
  within,
} from "./replication-steps.ts";
import { readSuspicion } from "./shutdown-suspicion.ts";

/** Promotion scores only guide the choice of a candidate. The proof is part of the promotion. */
export const SCORE = {
  primary: "1000",
  lastPrimary: "110",
  member: "100",
  replica: "50",
  outvoted: "40",
  lastResort: "1",
  never: "-INFINITY",
} as const;

/** The attributes that an action publishes. */
export interface InstanceReport {
  phase: Phase;
  /** If undefined, the score stays as it is. */
  score: (typeof SCORE)[keyof typeof SCORE] | undefined;
  replication: string;
  problem: AgentMessage | "";
  warning: AgentMessage | "";
  /** For `resource choose-data`. */
  offer: string;
  /** The role in which the server may hold the read address. If undefined, it stays as it is. */
  readable: "replica" | "primary" | "" | undefined;
}

/** The facts that one action has gathered about the local instance and its group. */
export class DatabaseInstance {
  readonly engine: DatabaseEngine;
  readonly settings: InstanceSettings;
  readonly report: InstanceReport = {
    phase: "down",
    score: SCORE.never,
    replication: "state=waiting",
    problem: "",
    warning: "",
    offer: "",
    readable: "",
  };
  server: ServerState = { state: "down" };
  label: CopyLabel | undefined;
  /** The former name of a copy that was promoted by hand. It then has no label. */
  forkedCopy: CopyId | undefined;
  unlabelled: UnlabelledData | undefined;
  /** An operator has accepted this node's offer. */
  isChosen = false;
  /** The standby could not vote in time. */
  isStuck = false;
  isLastResort = false;
  #measures = "";
  #recordText = "";
  #record = parseRecord("");
  #isOutdated = false;
  #suspicion: Suspicion | undefined;
  #peers: readonly Peer[] = [];
  /** The result of the last `detach`. */
  #isFinal: boolean | undefined;

  constructor(engine: DatabaseEngine, settings: InstanceSettings) {
    this.engine = engine;
    this.settings = settings;
  }

  /** It may be stale. A decision that depends on it needs `change` or `confirm`. */
  get record(): DatabaseRecord {
    return this.#record;
  }

  get position(): Position | undefined {
    return "position" in this.server ? this.server.position : this.unlabelled?.position;
  }

  get backlog(): Backlog | undefined {
    const { server } = this;
    if (server.state !== "standby" || this.#isFinal) return undefined;
    if (server.replay === "failed") return "failed";
    const isDraining = this.#isFinal === false && !server.isIdle;
    return server.replay === "behind" || isDraining ? "applying" : undefined;
  }

  /** The end of the log that a standby has stored, if that is known. */
  get received(): Position | undefined {
    return this.server.state === "standby" ? this.server.received : undefined;
  }

  get isRecordedPrimary(): boolean {
    return this.label?.copy === this.record.primary;
  }

  get isMember(): boolean {
    return this.label !== undefined && this.record.members.includes(this.label.copy);
  }

  get mayBePromoted(): boolean {
    return !this.settings.neverPromote?.includes(this.settings.self);
  }

  /** This node as its next report would show it. */
  get own(): Peer {
    const name = this.settings.self;
    const { addresses = [], site } = this.#peers.find((each) => each.name === name) ?? {};
    return {
      name,
      addresses,
      site,
      phase: this.report.phase,
      copy: this.label?.copy ?? this.forkedCopy ?? this.unlabelled?.system ?? BLANK,
      port: this.server.port,
      epoch: this.record.epoch,
      position: this.position,
      suspicion: this.#suspicion,
      backlog: this.backlog,
      received: this.backlog && this.record.state === "election" ? this.received : undefined,
    };
  }

  get group(): ReplicaGroup {
    const peers = this.#peers.map((each) => (each.name === this.settings.self ? this.own : each));
    return { engine: this.engine, record: this.record, isOutdated: this.#isOutdated, peers };
  }

  get nodes(): string[] {
    return this.#peers.map(({ name }) => name);
  }

  tell(facts: Partial<InstanceReport>): void {
    Object.assign(this.report, facts);
  }

  warn(message: OptionalMessage): void {
    this.report.warning = joinMessages(this.report.warning, message);
  }

  *observe(): Procedure<ServerState["state"]> {
    this.server = yield* step("observe");
    if ("position" in this.server) {
      // A job is about to stop the server, which is then no failure.
      if ((yield* step("runningJob")) === undefined) yield* step("remember", "up");
      yield* step("forget", "unanswered", "starting", "launched", "successor");
    }
    return this.server.state;
  }

  *awaitStart(limitMs: Millis): Procedure<boolean> {
    return yield* within(limitMs, function* () {
      return !(yield* step("isStarting"));
    });
  }

  /**
   * A standby keeps its primary's locks until it is promoted, and they may block every query. It can still vote
   * after a restart, because it is then known to be detached (rule 1).
   */
  *restartIfBlocked(): Procedure {
    const { server } = this;
    const isBlocked = server.state === "unanswered" && ["locked", "slow"].includes(server.cause);
    if (!isBlocked || this.label === undefined || !(yield* step("wasAttached"))) return;
    if (!(yield* this.shutDown()) || !(yield* step("launch", this.group.peers))) return;
    yield* this.awaitStart(1_000);
    yield* this.observe();
  }

  /** If this succeeds, `position` is final. */
  *detach(): Procedure<boolean> {
    const isFinal = yield* step("detach");
    this.#isFinal = (yield* this.observe()) === "standby" && isFinal;
    return this.#isFinal;
  }

  *fetchFrom(source: Peer): Procedure<boolean> {
    this.#isFinal = undefined;
    return yield* step("fetchFrom", source);
  }

  *shutDown(mode: "fast" | "immediate" = "fast"): Procedure<boolean> {
    const isDown = yield* step("shutDown", mode);
    if (isDown) this.server = { state: "down" };
    return isDown;
  }

  /** Reads the record, the peers' reports and the local label. */
  *load(): Procedure<boolean> {
    const { resource, nodes } = this.settings;
    const answer = yield* step("record", {
      name: resource,
      attribute: reportAttribute("peer", resource),
    });
    if (answer === undefined) return false;
    this.#accept(answer);
    this.#peers = answer.nodes
      .filter(({ name }) => nodes.length === 0 || nodes.includes(name))
      .map(parsePeer);
    this.#suspicion = yield* readSuspicion(this.record);
    yield* this.readLabel();
    return true;
  }

  *readLabel(): Procedure {
    const label = yield* step("readLabel", this.record);
    this.label = label?.isForked ? undefined : label;
    this.forkedCopy = label?.isForked ? label.copy : undefined;
    yield* step("remember", "copy", this.label?.copy ?? BLANK);
  }

  /** The value of an attribute on each data node that is online. */
  *attribute(name: string): Procedure<ReadonlyMap<string, string>> {
    const answer = yield* step("record", { name: this.settings.resource, attribute: name });
    const online = answer?.nodes.filter((each) => each.isOnline && this.nodes.includes(each.name));
    return new Map(online?.map((each) => [each.name, each.value]));
  }

  /** The nodes whose replication state has one of these words, such as `takeover=yes`. */
  *nodesReporting(...words: readonly string[]): Procedure<string[]> {
    const states = yield* this.attribute(reportAttribute("replication", this.settings.resource));
    return [...states].flatMap(([node, state]) =>
      state.split(" ").some((word) => words.includes(word)) ? node : [],
    );
  }

  /** The value of a key in the replication state of the recorded primary. */
  *primaryReports(key: string): Procedure<string | undefined> {
    if (this.record.state !== "open") return undefined;
    const states = yield* this.attribute(reportAttribute("replication", this.settings.resource));
    const words = states.get(nodeOf(this.record.primary))?.split(" ");
    return words?.find((word) => word.startsWith(`${key}=`))?.slice(key.length + 1);
  }

  /** `isChoice` also changes a record that is outdated. */
  *change(fields: Partial<DatabaseRecord>, isChoice = false): Procedure<boolean> {
    const value = formatRecord({ ...this.record, ...fields, serial: this.record.serial + 1 });
    const swap = { expected: this.#recordText, value, ...(isChoice && { isChoice }) };
    const answer = yield* step("record", { name: this.settings.resource, swap });
    if (answer !== undefined) this.#accept(answer);
    return answer !== undefined;
  }

  /** Whether a quorum confirms that the record is unchanged. */
  *confirm(): Procedure<boolean> {
    const swap = { expected: this.#recordText, value: this.#recordText };
    return (yield* step("record", { name: this.settings.resource, swap })) !== undefined;
  }

  /** An earlier problem takes precedence, unless this one is its cause. */
  *review(): Procedure<ServerReview> {
    const written =
      this.server.state === "primary" ? this.position : yield* this.primaryReports("written");
    const review = yield* step("reviewServer", this.group.peers, written);
    if (review.isCause) this.report.problem = "";
    this.report.problem ||= review.problem ?? "";
    this.isLastResort = review.isLastResort === true;
    const secret = yield* this.#reportSecret(review.hasOldPassword === true);
    this.#measures = `${review.measures ?? ""} ${secret}`.trim();
    this.warn(review.warning);
    return review;
  }

  *publish(): Procedure {
    const { resource, hasReadAddress } = this.settings;
    const { phase, score, replication, problem, offer, readable } = this.report;
    this.warn(yield* step("describeSetAside"));
    // The label cannot be checked without the record. A blank would tell the peers that the copy is gone.
    const isUnread = this.label === undefined && phase === "starting";
    const copy = (isUnread && (yield* step("recall", "copy"))) || this.own.copy;
    const suspicion = yield* readSuspicion(this.record);
    const measures = /^state=(primary|following|catching-up)/.test(replication)
      ? this.#measures
      : "";
    const state = `${replication} ${measures}`.trim();
    yield* step("publish", {
      [reportAttribute("peer", resource)]: formatReport({ ...this.own, copy, suspicion }),
      [reportAttribute("replication", resource)]: `${state} reinit=yes`,
      [`paceline-choice-${resource}`]: offer,
      ...(readable !== undefined && {
        [`paceline-readable-${resource}`]: hasReadAddress ? readable : "",
      }),
      ...(score !== undefined && { [`master-${resource}`]: score }),
      [reportAttribute("problem", resource)]: problem,
      [reportAttribute("warning", resource)]: this.report.warning,
    });
  }

  /** Returns the word for the replication state, or nothing if the secret has never been changed. */
  *#reportSecret(hasOldPassword: boolean): Procedure<string> {
    const version = yield* step("recall", "secret");
    if (!version) return "";
    if (!hasOldPassword) return secretWord(Number(version));
    this.warn(
      agentMessage(
        "SECRET_OUTDATED",
        "this replica accepts the previous replication password until it restarts",
        `paceline resource restart ${this.settings.resource} --rolling`,
      ),
    );
    return secretWord("outdated");
  }

  #accept({ value, isOutdated }: RecordAnswer): void {
    this.#recordText = value;
    this.#record = parseRecord(value);
    this.#isOutdated = isOutdated === true;
  }
}
