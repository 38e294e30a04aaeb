import type { Random } from "../../src/core/random.ts";
import type { Millis } from "../../src/core/units.ts";
import type { SummaryRow } from "../../src/model/reports/plan.ts";
import type { StatusReport } from "../../src/model/reports/status-report.ts";
import { textDiff } from "../../src/views/format/text-diff.ts";
import { hasSettled } from "../operator/cluster-agreement.ts";
import { oneOf } from "../operator/outage-events.ts";
import type { Steps } from "../operator/site.ts";
import { problemText } from "../operator/status-advice.ts";
import { Demands } from "./definition-demands.ts";
import type { Edit, EditGenerator } from "./edit-generator.ts";
import { EditJudge } from "./edit-judge.ts";
import type { EditSite, MachineEvent } from "./edit-site.ts";

/** The message has the violations, the edits, their plans and the events. */
export class EditViolation extends Error {}

const SETTLE_LIMIT_MS: Millis = 120_000;
/** With `start-delay`, each step of a recovery waits, and so does each retry of a mistyped resource. */
const DELAYS_TO_SETTLE = 18;
/** A node that an edit has cut off appears healthy for up to this time. */
const DETECTION_MS: Millis = 3_000;
const FAULT_MS: Millis = 8_000;
/** Longer than a fence device takes to verify `off`. */
const STAYS_OFF_MS: Millis = 5_000;

const FAULTS: Readonly<Record<string, (site: EditSite, node: string) => void>> = {
  "loses power": (site, node) => site.switchOff(node),
  "is isolated": (site, node) => site.isolate(node, FAULT_MS),
  "is isolated briefly": (site, node) => site.isolate(node, 1_800),
  "stops its daemon": (site, node) => site.stopDaemon(node),
  "restarts its daemon": (site, node) => site.restartDaemon(node),
  "has a crash of its daemon": (site, node) => site.crashDaemon(node),
};

/** Edits the definition of a running cluster, and has the outcome judged. */
export class EditingOperator {
  readonly #site: EditSite;
  readonly #generator: EditGenerator;
  readonly #random: Random;
  readonly #judge = new EditJudge();
  readonly #versions = new Map<number, string>();
  #current!: Demands;
  #report: StatusReport | undefined;
  /** These describe the current round. */
  #definitions: Demands[] = [];
  #shown: SummaryRow[] = [];
  #looped: string[] = [];
  #secondEditAt: number | undefined;
  #story: { at: number; text: string }[] = [];

  constructor(site: EditSite, generator: EditGenerator, random: Random) {
    this.#site = site;
    this.#generator = generator;
    this.#random = random;
  }

  /** Waits until the cluster runs its first definition. */
  *begin(text: string): Steps {
    this.#current = new Demands(text);
    yield* this.#conclude(true);
  }

  /** Makes one edit, and sometimes a second before the first has taken effect. */
  *play(wantsFault: boolean): Steps {
    const edits = [this.#draw(this.#current.text)];
    if (this.#random.below(8) === 0) edits.push(this.#draw(edits[0]!.text));
    const demands = edits.map(({ text }) => new Demands(text));
    const { names } = this.#site;
    const victim = this.#pick([...names, this.#report!.dc!]);
    // An absent node cannot learn its new address: the manual has the operator copy the definition to it.
    const isMoved = demands.some(
      (each) => each.addressOf(victim) !== this.#current.addressOf(victim),
    );
    const hasFault =
      wantsFault && !isMoved && [this.#current, ...demands].every((each) => each.toleratesFaults);
    const node = this.#pick(names.filter((name) => name !== victim));
    const isFaultFirst = this.#random.below(2) === 0;
    if (hasFault) this.#definitions.push(this.#current);
    if (hasFault && isFaultFirst) {
      this.#strike(victim);
      yield this.#pick([0, 300, 2_500, 6_000]);
    }
    for (const [index, edit] of edits.entries()) {
      this.#secondEditAt = index > 0 ? this.#site.now() : undefined;
      const isAccepted = yield* this.#submit(node, edit, (edits[index - 1] ?? this.#current).text);
      // During a fault, a command that failed may still take effect.
      if (isAccepted || hasFault) this.#definitions.push(demands[index]!);
      if (hasFault) this.#site.count("edits during a fault");
      yield this.#pick([0, 20, 150, 400]);
    }
    if (hasFault && !isFaultFirst) this.#strike(victim);
    if (hasFault) yield FAULT_MS;
    else if (this.#definitions.some(({ membership }) => membership !== this.#current.membership))
      yield DETECTION_MS;
    yield* this.#conclude(hasFault);
    if (this.#random.below(3) === 0) yield* this.#confirmBlocks(node);
  }

  /** The confirmation is true, because a mistyped resource never writes. It has no plan, and is judged like a fault. */
  *#confirmBlocks(node: string): Steps {
    const ids = this.#report!.resources.flatMap(({ blocked }) =>
      blocked?.why?.code === "NEVER_RAN" ? blocked.why.blocks.map(({ id }) => id) : [],
    );
    if (ids.length === 0) return;
    this.#tell(`confirm-stopped on ${node}`);
    this.#site.count("confirmations of a stop");
    yield* this.#site.confirmStopped(node, [...new Set(ids)]);
    yield* this.#conclude(true);
  }

  #pick<T>(choices: readonly T[]): T {
    return oneOf(choices, this.#random);
  }

  #tell(text: string): void {
    this.#site.note(text);
    this.#story.push({ at: this.#site.now(), text });
  }

  #draw(before: string): Edit {
    const earlier = [...this.#versions].filter(([, text]) => text !== before).slice(-3);
    const isTroubled = this.#report!.failures.length > 0 || !this.#current.toleratesFaults;
    if (earlier.length > 0 && this.#random.below(isTroubled ? 3 : 12) === 0) {
      const [version, text] = this.#pick(earlier);
      return { changes: [`rollback to version ${version}`], text, version };
    }
    const edit = this.#generator.draw(before);
    const isUsable = this.#site.supports(edit.text) && !new Demands(edit.text).asksForLoop;
    return isUsable ? edit : this.#draw(before);
  }

  #strike(victim: string): void {
    const [name, strike] = this.#pick(Object.entries(FAULTS));
    this.#tell(`fault: ${victim} ${name}`);
    strike(this.#site, victim);
  }

  *#submit(node: string, edit: Edit, before: string): Steps<boolean> {
    const site = this.#site;
    const diff = textDiff(before, edit.text).filter((line) => /^[+-]/.test(line));
    this.#tell([`edit on ${node}: ${edit.changes.join("; ")}`, ...diff].join("\n"));
    site.count("edits");
    for (const change of edit.changes) site.count(`changes: ${change.split(" ")[0]}`);
    const report = yield* site.submit(node, edit);
    if (typeof report === "string") {
      site.count("edits refused or unanswered");
      this.#tell(`not acknowledged: ${report}`);
      return false;
    }
    this.#shown.push(...report.changes);
    for (const { code, message } of report.warnings)
      if (code === "ORDER_LOOP") this.#looped.push(...message.split(": ")[1]!.split(" before "));
    const rows = report.changes.map((row) => JSON.stringify(row).replaceAll('"', ""));
    this.#tell(`plan shown: ${["", ...rows].join("\n") || "no resource is touched"}`);
    return true;
  }

  *#conclude(hasFault: boolean): Steps {
    const events: MachineEvent[] = [];
    const unsettled = yield* this.#settle(events, hasFault);
    const report = this.#report;
    const text = (report && (yield* this.#site.definition(report.node))) ?? this.#current.text;
    const known = [this.#current, ...this.#definitions].find((each) => each.text === text);
    const final = known ?? new Demands(text);
    const violations = this.#judge.judge({
      definitions: this.#definitions.length > 0 ? this.#definitions : [final],
      final,
      shown: this.#shown,
      looped: this.#looped,
      secondEditAt: this.#secondEditAt,
      hasFault,
      events,
      blocked:
        report?.resources.filter(({ blocked }) => blocked).map(({ resource }) => resource) ?? [],
    });
    if (unsettled !== undefined) violations.push(unsettled);
    if (violations.length > 0) throw new EditViolation(this.#describe(violations, events));
    this.#current = final;
    this.#versions.set(report!.definition!.version, text);
    this.#definitions = [];
    this.#shown = [];
    this.#looped = [];
    this.#story = [];
  }

  /** Collects events until the cluster is quiet. Returns the reason if it never is. */
  *#settle(events: MachineEvent[], hasFault: boolean): Steps<string | undefined> {
    const site = this.#site;
    const delays = [this.#current, ...this.#definitions].map((each) => each.longestStartDelayMs);
    const end = site.now() + SETTLE_LIMIT_MS + DELAYS_TO_SETTLE * Math.max(...delays);
    let reason: string | undefined = "not settled";
    let offAt = 0;
    while (site.now() < end) {
      const wasSettled: boolean = reason === undefined;
      yield wasSettled ? site.quietMs : site.pollMs;
      reason = yield* this.#findUnsettled();
      const recent = site.takeEvents();
      events.push(...recent);
      // The cluster retries a mistyped resource for ever.
      if (wasSettled && reason === undefined && recent.every(({ kind }) => kind === "fail"))
        return undefined;
      offAt = recent.findLast(({ kind }) => kind === "off")?.at ?? offAt;
      if (site.now() - offAt < STAYS_OFF_MS) continue;
      for (const name of site.names) {
        if (hasFault ? !site.hasDaemon(name) : !site.hasPower(name)) site.boot(name);
      }
    }
    return reason ?? "not settled: resources keep starting and stopping";
  }

  *#findUnsettled(): Steps<string | undefined> {
    const { names } = this.#site;
    const views = new Set<string>();
    for (const name of names) {
      const report = yield* this.#site.status(name);
      if (report === undefined) return `stranded node: ${name} does not answer`;
      this.#report = report;
      const { dc, nodes, definition, quorum, transition } = report;
      if (!hasSettled(report, names) || !quorum.quorate || definition?.behind.length !== 0) {
        const states = nodes.map((node) => `${node.name} ${node.state}`).join(", ");
        return `not settled: ${name} sees ${states}, DC ${dc}, transition ${transition.state}`;
      }
      views.add(`DC ${dc} with version ${definition.version}`);
    }
    return views.size > 1 ? `stranded node: ${[...views].join(", ")}` : undefined;
  }

  #describe(violations: readonly string[], events: readonly MachineEvent[]): string {
    const happened = events.slice(0, 40).map(({ at, node, kind, resource, copy }) => ({
      at,
      text: `${node}: ${kind} ${resource} ${copy}`,
    }));
    const story = [...this.#story, ...happened].sort((a, b) => a.at - b.at);
    const lines = story.map(({ at, text }) => {
      const seconds = ((at - story[0]!.at) / 1_000).toFixed(2).padStart(6);
      return `${seconds} s ${text.replaceAll("\n", "\n           ")}`;
    });
    const status = `status: ${(this.#report && problemText(this.#report)) || "no problems"}`;
    const before = `definition before:\n${this.#current.text}`;
    return [violations.join("; "), ...lines, status, before].join("\n");
  }
}
