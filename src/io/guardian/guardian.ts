import { rmSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import type { Millis } from "../../core/units.ts";
import type { AgentCommand, GuardEntry } from "../../model/agents/operation.ts";
import { type GuardianHold, NO_HOLD } from "../../model/definition/grace-period.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import { AGENT_PATHS, type AgentPaths, OWN_AGENT_DIR } from "../agents/agent-lookup.ts";
import { SupervisedScript } from "../agents/supervised-script.ts";
import { processStat, readProc } from "../process/proc-files.ts";
import { killGroup } from "../process/process-group.ts";
import { removeFile } from "../storage/atomic-file.ts";
import { RunFiles } from "../storage/run-files.ts";
import { guardWords, parseGuardList } from "./guardian-lines.ts";
import { GuardianSync } from "./guardian-sync.ts";

export interface GuardianOptions {
  readonly runDir: string;
  /**
   * How long the guardian waits for a new daemon. To remove addresses in time, this must be about
   * 20 ms less than the detection time.
   */
  readonly graceMs: Millis;
  readonly paths?: Partial<AgentPaths>;
  readonly helperDir?: string;
  readonly warn?: (message: string) => void;
}

/** How long a new daemon waits for a guardian that is stopping resources. */
const BUSY_WAIT_MS = 60_000;
const BUSY_POLL_MS = 20;
/** An operation waits for a missing agent, and runs if it appears. */
const LOOK_UP_AGAIN_MS = 200;
/** Limits how often the list is saved: a node that starts hundreds of services changes it for each. */
const SAVE_EVERY_MS = 100;

const KEPT_FILE = "guardian.kept";

/** Operations that may launch a service. */
const LAUNCHING: ReadonlySet<string> = new Set([
  "start",
  "promote",
  "demote",
  "migrate_from",
  "reload",
  "reload-agent",
]);

/**
 * The daemon's handle to its guardian, a shell script (agents/lib/guardian) that outlives it. If
 * the daemon dies and none starts within the grace time, the guardian removes the addresses and
 * stops the other resources. The list is also saved in `guardian.list`, so that the next daemon
 * guards resources that it has not probed yet.
 */
export class Guardian {
  readonly #options: GuardianOptions;
  readonly #files: RunFiles;
  readonly #paths: AgentPaths;
  readonly #token: string;
  readonly #script: SupervisedScript;
  readonly #hangWatch: SupervisedScript;
  #lookUpAgain: NodeJS.Timeout | undefined;
  #released = false;
  #graceMs: Millis;
  #hold = NO_HOLD;
  #patienceMs: Millis | undefined;
  /** The words of each resource's line, in stop order. */
  #list = new Map<string, string>();
  /** Left by an earlier daemon, and not yet known to be active or stopped. */
  #inherited = new Map<string, string>();
  /** A cache, because every update repeats hundreds of unchanged entries. */
  readonly #words = new WeakMap<GuardEntry, string>();
  readonly #sync = new GuardianSync();
  readonly #unfinished = new Set<string>();
  #saving: NodeJS.Timeout | undefined;
  #savedAt = Number.NEGATIVE_INFINITY;
  #wanted: ReadonlyMap<string, string> = new Map();
  #report: string[] = [];

  constructor(options: GuardianOptions) {
    this.#options = options;
    this.#files = new RunFiles(options.runDir, (message) => options.warn?.(message));
    this.#graceMs = options.graceMs;
    this.#paths = { ...AGENT_PATHS, ...options.paths };
    this.#token = `${process.pid}.${process.hrtime.bigint()}`;
    const { runDir } = options;
    const lib = `${OWN_AGENT_DIR}/lib`;
    const grace = (): string => seconds(this.#graceMs);
    this.#script = new SupervisedScript({
      name: "guardian",
      command: () => ["/bin/sh", `${lib}/guardian`, runDir, this.#token, grace()],
      onStart: () => this.#sendAll(),
    });
    this.#hangWatch = new SupervisedScript({
      name: "hang watch",
      command: () => ["bash", `${lib}/bash/hang-watch`, runDir, String(process.pid), grace()],
    });
  }

  /** The actions that the previous daemon's guardian took, one per line. */
  get report(): readonly string[] {
    return this.#report;
  }

  /** Identifies this daemon and its guardian. */
  get token(): string {
    return this.#token;
  }

  get pid(): number | undefined {
    return this.#script.pid;
  }

  /**
   * Replaces the previous daemon's guardian. If that one is already stopping resources, waits for
   * it, because they must not be probed meanwhile.
   */
  async start(): Promise<void> {
    if (this.pid !== undefined || this.#released) return;
    // A daemon of an earlier release that ran in between did not update the file.
    const [owner, ...kept] = this.#files.read(KEPT_FILE).trim().split(" ");
    this.#writeKept(owner === this.#files.read("guardian.token").trim() ? kept : []);
    this.#files.write("guardian.token", `${this.#token}\n`);
    await this.#waitWhileBusy();
    this.#report = this.#files.read("guardian.report").split("\n").filter(Boolean);
    rmSync(this.#files.path("guardian.report"), { force: true });
    rmSync(this.#files.path("guardian.coming"), { force: true });
    rmSync(this.#files.path("guardian.paused"), { force: true });
    this.#inherited = parseGuardList(this.#files.read("guardian.list"));
    this.#script.start();
    this.#hangWatch.start();
  }

  /** Replaces the list. `inactive`: resources known to be stopped. */
  update(entries: readonly GuardEntry[], inactive: readonly string[] = []): void {
    this.#list = new Map();
    for (const entry of entries) {
      // Keep the previous words while a package upgrade replaces the agent.
      const words = this.#wordsOf(entry) ?? this.#wanted.get(entry.resource);
      if (words !== undefined) this.#list.set(entry.resource, words);
      this.#inherited.delete(entry.resource);
    }
    for (const resource of inactive) this.#inherited.delete(resource);
    this.#sendChanges();
    clearTimeout(this.#lookUpAgain);
    if (entries.every((entry) => this.#words.has(entry))) return;
    this.#lookUpAgain = setTimeout(() => this.update(entries), LOOK_UP_AGAIN_MS).unref();
  }

  #wordsOf(entry: GuardEntry): string | undefined {
    const known = this.#words.get(entry);
    if (known !== undefined) return known;
    const words = guardWords(entry, this.#paths, this.#options.helperDir);
    if (words !== undefined) this.#words.set(entry, words);
    return words;
  }

  /** Call with "begin" before an agent runs, and with "end" after it. */
  follow(verb: "begin" | "end", { action, resource }: AgentCommand): void {
    if (!LAUNCHING.has(action)) return;
    if (verb === "begin") this.#unfinished.add(resource);
    else this.#unfinished.delete(resource);
    this.#script.send([`${verb} ${resource}`]);
  }

  /** Call when the detection time changes. */
  setGrace(graceMs: Millis): void {
    this.#graceMs = graceMs;
    this.#sendTimes();
  }

  setHold(hold: GuardianHold): void {
    if (hold.kept !== undefined && hold.kept !== this.#hold.kept) this.#writeKept(hold.kept);
    this.#hold = hold;
    this.#sendTimes();
    this.#writePatience();
  }

  /** Unlike a line in the pipe, the file takes effect at once. If it cannot be written, the guardian stops everything. */
  #writeKept(kept: readonly string[]): void {
    const text = `${[this.#token, ...kept].join(" ")}\n`;
    if (kept.length > 0) this.#files.write(KEPT_FILE, text);
    if (this.#files.read(KEPT_FILE) !== text) removeFile(this.#files.path(KEPT_FILE));
  }

  #sendTimes(): void {
    const { resources, afterCrashMs, afterPauseMs = 0, isCutOff } = this.#hold;
    const tenths = Math.max(0, Math.floor((afterCrashMs - this.#graceMs) / 100));
    this.#script.send([
      `grace ${seconds(isCutOff ? 0 : this.#graceMs)}`,
      `paused ${Math.floor(afterPauseMs / 100)}`,
      ["hold", tenths, ...resources].join(" "),
    ]);
  }

  /** The hang watch waits longer only while a resource that is not quick runs here. */
  #writePatience(): void {
    const { resources, whileStoppedMs } = this.#hold;
    const isHeld = [...this.#wanted.keys()].some((id) => resources.includes(resourceIdOf(id)));
    const patienceMs = isHeld ? Math.floor(whileStoppedMs) : 0;
    if (patienceMs !== this.#patienceMs) this.#files.write("guardian.patience", `${patienceMs}\n`);
    this.#patienceMs = patienceMs;
  }

  /** Ends the guardian without letting it act, for a clean exit. */
  release(): void {
    this.#released = true;
    clearTimeout(this.#saving);
    rmSync(this.#files.path("guardian.list"), { force: true });
    clearTimeout(this.#lookUpAgain);
    this.#script.release();
    this.#hangWatch.release();
  }

  #sendAll(): void {
    this.#sync.forget();
    this.#sendChanges();
    this.#sendTimes();
    this.#script.send([...this.#unfinished].map((resource) => `begin ${resource}`));
    this.#save(0);
  }

  #sendChanges(): void {
    // Inherited entries go last, because their order is unknown.
    this.#wanted = new Map([...this.#list, ...this.#inherited]);
    const lines = this.#sync.update(this.#wanted);
    if (lines.length === 0) return;
    this.#script.send(lines);
    // Delay the write after a stop: clients may be waiting for the start elsewhere, and a stale
    // line is harmless.
    this.#save(lines.some((line) => line.startsWith("set ")) ? 0 : SAVE_EVERY_MS);
  }

  /**
   * Defers the write so that it does not delay a takeover. Only the next daemon reads the file, and
   * it also learns of every start from StartedResourcesFile.
   */
  #save(afterMs: Millis): void {
    const wait = Math.max(afterMs, this.#savedAt + SAVE_EVERY_MS - performance.now());
    this.#saving ??= setTimeout(() => {
      this.#saving = undefined;
      this.#savedAt = performance.now();
      this.#files.write("guardian.list", JSON.stringify([...this.#wanted]));
      this.#writePatience();
    }, wait);
  }

  /** A guardian that takes too long is killed: it would go on to stop resources that this daemon has adopted. */
  async #waitWhileBusy(): Promise<void> {
    const deadline = performance.now() + BUSY_WAIT_MS;
    for (let polls = 0; ; polls++) {
      const pid = Number(this.#files.read("guardian.busy"));
      if (!readProc(pid, "cmdline").includes("/lib/guardian\0")) return;
      if (performance.now() > deadline || processStat(pid).state === "T") {
        killGroup(pid);
        this.#options.warn?.("the previous guardian did not finish its stops and was killed");
        for (const name of ["busy", "fire"]) removeFile(this.#files.path(`guardian.${name}`));
        return;
      }
      if (polls === 0)
        this.#options.warn?.("waiting for the previous guardian to finish its stops");
      await sleep(BUSY_POLL_MS);
    }
  }
}

function seconds(ms: Millis): string {
  return (Math.max(0, ms) / 1000).toFixed(3);
}

/** Turns a guardian's report into log messages. */
export function describeGuardianReport(report: readonly string[]): string[] {
  return report.flatMap((line) => {
    const [seconds, action, ...words] = line.split(" ");
    const at = new Date(Number(seconds) * 1000);
    const when = Number.isNaN(at.getTime()) ? "" : ` at ${at.toISOString()}`;
    const before = `while no daemon ran here, its guardian${when}`;
    if (action === "addresses-removed")
      return [`${before} took down the addresses ${words.join(", ")}`];
    if (action === "daemon-hung")
      return [
        `the previous daemon was stopped (SIGSTOP) and did not continue: it was killed${when}`,
      ];
    if (action === "kept")
      return [`${before} left ${words.join(", ")} running because of maintenance`];
    if (action === "paused")
      return [`${before} delayed its stops, because the machine had been paused`];
    if (action === "interrupted") return [`${before} interrupted the ${words[1]} of ${words[0]}`];
    if (action !== "stopped" && action !== "demoted") return [];
    const verb = action === "stopped" ? "stop" : "demote";
    const [resource, code] = words;
    return code === "0"
      ? [`${before} ${action} ${resource}`]
      : [`${before} could not ${verb} ${resource}: its agent ended with ${code}`];
  });
}
