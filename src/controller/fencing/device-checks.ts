import { note } from "../../core/note.ts";
import type { Instant, Millis } from "../../core/units.ts";
import {
  checkInterval,
  type DeviceUse,
  isRunnable,
  levelsFor,
  proofOf,
  switchesPower,
} from "../../fencing/device-use.ts";
import type { Fencer } from "../../fencing/fencer.ts";
import { hostCheckOf } from "../../model/definition/device-targets.ts";
import { isDc } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import { isSpared } from "../grace/silences.ts";
import type { KnownFenceAgents } from "../settings/fencer-settings.ts";
import { withAgentFacts } from "../settings/fencer-settings.ts";
import { callersFor } from "./device-callers.ts";
import type { DeviceQueries } from "./device-queries.ts";
import { ROUTINE_CALLERS, type SurveyAnswer } from "./device-survey.ts";

const NEVER: Instant = Number.POSITIVE_INFINITY;
const TIMEOUT_MS: Millis = 60_000;

/** Checks yield to a failover, and are tried again after this time. */
const POSTPONE_MS: Millis = 1_000;

/** The pause after a failure grows with its age, because BMCs lock an account after many bad logins. */
const RETRY_MS = { min: 5_000, max: 300_000 } as const;

export interface DeviceCheck extends SurveyAnswer {
  readonly at: Instant;
}

/** The parts of fencing that the checks use. */
interface DeviceAccess {
  readonly agents: KnownFenceAgents;
  readonly fencer: Fencer;
  readonly queries: DeviceQueries;
}

/** One device for one node. */
interface Subject {
  readonly use: DeviceUse;
  /** Undefined while the node is not a member. */
  incarnation: number | undefined;
  /** The nodes that a check asks first. */
  callers?: readonly string[];
  dueAt: Instant;
  last?: DeviceCheck;
  failingSince?: Instant | undefined;
  /** The last answer was "on", and about this incarnation. */
  isOn: boolean;
}

/**
 * The routine checks of fence devices. The DC asks each device about each of its nodes when it takes the
 * role, when the node or a caller joins, when the device changes or fails a fencing, and every `check-interval`.
 */
export class DeviceChecks {
  readonly #node: ThisNode;
  readonly #fencing: DeviceAccess;
  #subjects = new Map<string, Subject>();
  /** The devices with a query in progress. */
  readonly #asking = new Set<string>();
  #facts: readonly unknown[] = [];
  #dueAt: Instant = NEVER;
  #revision = 0;

  constructor(node: ThisNode, fencing: DeviceAccess) {
    this.#node = node;
    this.#fencing = fencing;
  }

  /** Changes with every answer. */
  get revision(): number {
    return this.#revision;
  }

  nextDeadline(): Instant {
    return this.#dueAt;
  }

  /** The representative result of a device: a failure, if there is one. */
  last(device: string): DeviceCheck | undefined {
    const subjects = this.#of(device);
    const checks = subjects.flatMap(({ last }) => last ?? []).sort((a, b) => b.at - a.at);
    // A device that finds its nodes itself need not know all of them.
    const needsAll = subjects.every(({ use }) => /given|none/.test(hostCheckOf(use.device)));
    const unclear = checks.find(({ isPlugError }) => isPlugError);
    const partial = checks.find(({ ok, failsFrom }) => ok && failsFrom !== undefined);
    const typical = checks.find(({ ok }) => ok !== needsAll) ?? checks[0];
    return unclear ?? (typical?.ok ? (partial ?? typical) : typical);
  }

  lastFor(device: string, target: string): DeviceCheck | undefined {
    return this.#of(device).find(({ use }) => use.target === target)?.last;
  }

  /** The devices whose first answer is outstanding. */
  unanswered(): string[] {
    const names = new Set([...this.#subjects.values()].map(({ use }) => use.device.name));
    return [...names].filter((name) => this.last(name) === undefined);
  }

  saidOn(device: string, target: string, incarnation: number): boolean {
    const subject = this.#of(device).find(({ use }) => use.target === target);
    return subject?.isOn === true && subject.incarnation === incarnation;
  }

  /** Makes the checks for a node due. */
  repeat(target: string): void {
    for (const subject of this.#subjects.values()) {
      if (subject.use.target === target) subject.dueAt = this.#node.now;
    }
    this.#dueAt = this.#node.now;
  }

  /** Returns the function that records the answers to a query that starts now. */
  recorder(target: string): (answers: readonly SurveyAnswer[]) => void {
    const subjects = [...this.#subjects.values()].filter(({ use }) => use.target === target);
    const incarnation = this.#node.members().get(target);
    return (answers) => {
      for (const subject of subjects) {
        const answer = answers.find(({ device }) => device === subject.use.device.name);
        if (answer && subject.incarnation === incarnation) this.#record(subject, answer);
      }
      this.#dueAt = this.#node.now;
    };
  }

  reconcile(): void {
    const node = this.#node;
    const facts = [node.view, node.definition, node.by, this.#fencing.agents.agentFacts];
    if (facts.some((each, i) => each !== this.#facts[i])) this.#update();
    else if (node.now < this.#dueAt) return;
    this.#facts = facts;
    this.#dueAt = NEVER;
    const mustYield = isFailingOver(node, this.#fencing);
    for (const subject of [...this.#subjects.values()].sort((a, b) => a.dueAt - b.dueAt)) {
      if (this.#asking.has(subject.use.device.name)) continue;
      if (mustYield) subject.dueAt = Math.max(subject.dueAt, node.now + POSTPONE_MS);
      if (subject.dueAt <= node.now) this.#ask(subject);
      else this.#dueAt = Math.min(this.#dueAt, subject.dueAt);
    }
  }

  #of(device: string): Subject[] {
    return [...this.#subjects.values()].filter(({ use }) => use.device.name === device);
  }

  #update(): void {
    const node = this.#node;
    const before = this.#subjects;
    this.#subjects = new Map();
    for (const use of isDc(node) ? usesToCheck(node, this.#fencing) : []) {
      const { name, agent, params, options } = use.device;
      const key = JSON.stringify([
        name,
        agent,
        [...params],
        [...options],
        use.target,
        use.plug,
        use.problem,
      ]);
      const incarnation = node.members().get(use.target);
      const subject: Subject = before.get(key) ?? {
        use,
        incarnation,
        dueAt: node.now,
        isOn: false,
      };
      if (incarnation !== subject.incarnation) {
        subject.incarnation = incarnation;
        subject.isOn = false;
        if (incarnation !== undefined) subject.dueAt = node.now;
      }
      const callers = callersFor(node, use.target).slice(0, ROUTINE_CALLERS);
      const hasNewCaller = callers.some((name) => !subject.callers?.includes(name));
      // The only node that reached the device may be gone.
      if (hasNewCaller || (subject.last?.failsFrom && callers.length !== subject.callers?.length))
        subject.dueAt = node.now;
      subject.callers = callers;
      this.#subjects.set(key, subject);
    }
  }

  #ask(subject: Subject): void {
    const [name, target] = [subject.use.device.name, subject.use.target];
    // This deadline applies if a fencing cancels the call.
    subject.dueAt = this.#node.now + POSTPONE_MS;
    const record = this.recorder(target);
    const question = { key: `check ${name}`, target, devices: [name], timeoutMs: TIMEOUT_MS };
    this.#asking.add(name);
    this.#fencing.queries.ask(question, (answers) => {
      this.#asking.delete(name);
      record(answers);
    });
  }

  #record(subject: Subject, answer: SurveyAnswer): void {
    const node = this.#node;
    const { now } = node;
    const { device, ok, power, failsFrom } = answer;
    const wasFailing = this.last(device)?.ok === false;
    // An "off" for a member that did not answer the challenge is retried like a failure.
    const isDoubtful =
      power === "off" && subject.incarnation !== undefined && switchesPower(subject.use.device);
    if (ok && failsFrom && `${failsFrom}` !== `${subject.last?.failsFrom}`) {
      node.out.push(
        note("warn", "fence-device", `the fencing device ${device}: ${answer.detail}`, { device }),
      );
    }
    subject.last = { ...answer, at: now };
    subject.isOn = ok && power === "on";
    subject.failingSince =
      ok && !isDoubtful && !failsFrom ? undefined : (subject.failingSince ?? now);
    const retryMs =
      subject.failingSince === undefined
        ? NEVER
        : retryPause((now - subject.failingSince) * (failsFrom?.length ?? 1));
    subject.dueAt = now + Math.min(retryMs, checkInterval(subject.use.device) ?? NEVER);
    this.#revision += 1;
    node.out.push({ kind: "changed" });
    if (wasFailing === (this.last(device)?.ok === false)) return;
    const news = wasFailing ? "answers again" : `fails its check: ${answer.detail}`;
    const message = `the fencing device ${device} ${news}`;
    node.out.push(note(wasFailing ? "info" : "error", "fence-device", message, { device }));
  }
}

/** The pause before the next call of a device that has been failing for `ageMs`. */
export function retryPause(ageMs: Millis): Millis {
  return Math.min(RETRY_MS.max, Math.max(RETRY_MS.min, ageMs / 4));
}

/** Each device for each member. A device without members is asked about one absent node. */
function usesToCheck(node: ThisNode, fencing: DeviceAccess): DeviceUse[] {
  const settings = withAgentFacts(node, fencing.agents);
  const uses = node.definition.nodes.flatMap(({ name }) => levelsFor(settings, name).flat());
  return settings.devices.flatMap((device) => {
    if (proofOf(device) !== "state" || checkInterval(device) === undefined) return [];
    const own = uses.filter((use) => use.device === device && isRunnable(device));
    const wanted = own.filter(({ target }) => node.members().has(target));
    return wanted.length > 0 ? wanted : own.slice(0, 1);
  });
}

function isFailingOver(node: ThisNode, fencing: DeviceAccess): boolean {
  const silences = node.definition.nodes.map(({ name }) => node.silenceOf(name));
  const isInGrace = silences.some(
    (each) => each?.incarnation !== undefined && isSpared(node, each),
  );
  return isInGrace || fencing.fencer.switching().length > 0;
}
