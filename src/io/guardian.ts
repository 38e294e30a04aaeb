import { type ChildProcess, spawn } from "node:child_process";
import { rmSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import type { Millis } from "../core/units.ts";
import { type GuardianHold, NO_HOLD } from "../model/grace-period.ts";
import { resourceIdOf } from "../model/instance-id.ts";
import type { GuardEntry } from "../model/operation.ts";
import { AGENT_PATHS, type AgentPaths, OWN_AGENT_DIR } from "./agent-lookup.ts";
import { guardWords, parseGuardList } from "./guardian-lines.ts";
import { GuardianTold } from "./guardian-told.ts";
import { RunFiles } from "./run-files.ts";

export interface GuardianOptions {
  readonly runDir: string;
  /**
   * How long the guardian waits for a new daemon once this one is gone. To have the addresses down
   * within the detection time it must be some 20 ms less than that.
   */
  readonly graceMs: Millis;
  readonly paths?: Partial<AgentPaths>;
  readonly helperDir?: string;
  /** Things the operator should know. */
  readonly warn?: (message: string) => void;
}

/** How long a new daemon waits for a guardian which is stopping things. */
const BUSY_WAIT_MS = 60_000;
const BUSY_POLL_MS = 20;
/** A guardian that dies is replaced, but not in a tight loop. */
const RESPAWN_MS = 1000;
/** The list as a whole is written no more often: a node that starts hundreds of services changes it each time. */
const SAVE_EVERY_MS = 100;

/**
 * The daemon's hold on its guardian: a shell (agents/lib/guardian) that outlives the daemon and, when
 * the daemon dies and no other follows within the grace time, takes down the addresses and stops
 * the rest. The list lies in `guardian.list` too, so that a daemon which follows takes over with it
 * what it has not yet probed.
 */
export class Guardian {
  readonly #options: GuardianOptions;
  readonly #files: RunFiles;
  readonly #paths: AgentPaths;
  readonly #token: string;
  #child: ChildProcess | undefined;
  #released = false;
  #graceMs: Millis;
  #hold = NO_HOLD;
  #patienceMs: Millis | undefined;
  /** Resource to the words of its line, in the order in which it is to stop. */
  #list = new Map<string, string>();
  /** Left by an earlier daemon, and not yet known to be active or stopped. */
  #inherited = new Map<string, string>();
  /** The words of entries that were handed in before: hundreds come again with every change. */
  readonly #words = new WeakMap<GuardEntry, string>();
  readonly #told = new GuardianTold();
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
  }

  /** What the guardian of an earlier daemon had to do, line by line; empty if nothing. */
  get report(): readonly string[] {
    return this.#report;
  }

  /** Names this daemon's guardian, and so this daemon. */
  get token(): string {
    return this.#token;
  }

  get pid(): number | undefined {
    return this.#child?.pid;
  }

  /**
   * Takes over from the guardian of an earlier daemon, and starts one of our own. If the earlier one
   * is at work already, waits for its end: what it stops must not be probed meanwhile.
   */
  async start(): Promise<void> {
    if (this.#child !== undefined || this.#released) return;
    this.#files.write("guardian.token", `${this.#token}\n`);
    await this.#waitWhileBusy();
    this.#report = this.#files.read("guardian.report").split("\n").filter(Boolean);
    rmSync(this.#files.path("guardian.report"), { force: true });
    rmSync(this.#files.path("guardian.coming"), { force: true });
    this.#inherited = parseGuardList(this.#files.read("guardian.list"));
    this.#spawn();
    this.#sendAll();
  }

  /** Replaces the list. `inactive`: resources known to be stopped. */
  update(entries: readonly GuardEntry[], inactive: readonly string[] = []): void {
    this.#list = new Map();
    for (const entry of entries) {
      const words = this.#wordsOf(entry);
      if (words !== undefined) this.#list.set(entry.resource, words);
      this.#inherited.delete(entry.resource);
    }
    for (const resource of inactive) this.#inherited.delete(resource);
    this.#sendChanges();
  }

  #wordsOf(entry: GuardEntry): string | undefined {
    const known = this.#words.get(entry);
    if (known !== undefined) return known;
    const words = guardWords(entry, this.#paths, this.#options.helperDir);
    if (words !== undefined) this.#words.set(entry, words);
    return words;
  }

  /** The detection time has changed. */
  setGrace(graceMs: Millis): void {
    this.#graceMs = graceMs;
    this.#sendTimes();
  }

  setHold(hold: GuardianHold): void {
    this.#hold = hold;
    this.#sendTimes();
    this.#writePatience();
  }

  #sendTimes(): void {
    const { resources, afterCrashMs, isCutOff } = this.#hold;
    const tenths = Math.max(0, Math.floor((afterCrashMs - this.#graceMs) / 100));
    this.#send([
      `grace ${seconds(isCutOff ? 0 : this.#graceMs)}`,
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

  /** The daemon leaves cleanly: nothing is to be done when it is gone. */
  release(): void {
    this.#released = true;
    clearTimeout(this.#saving);
    rmSync(this.#files.path("guardian.list"), { force: true });
    this.#send(["release"]);
    this.#child?.stdin?.end();
  }

  #spawn(): void {
    const { runDir } = this.#options;
    const script = `${OWN_AGENT_DIR}/lib/guardian`;
    const args = [script, runDir, this.#token, seconds(this.#graceMs), String(process.pid)];
    // A session of its own: no signal for the daemon's group or terminal reaches it.
    const child = spawn("/bin/sh", args, {
      cwd: "/",
      detached: true,
      stdio: ["pipe", "ignore", "ignore"],
      env: { PATH: "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin" },
    });
    this.#child = child;
    child.unref();
    child.stdin?.on("error", () => {});
    // A pipe to a child is a socket with a handle: it must not keep the daemon from ending.
    (child.stdin as unknown as { unref?: () => void } | null)?.unref?.();
    const lost = (why: string) => this.#lost(child, why);
    child.on("error", (error) => lost(error.message));
    child.on("exit", (code, signal) => lost(`it ended with ${signal ?? code}`));
  }

  #lost(child: ChildProcess, why: string): void {
    if (this.#released || this.#child !== child) return;
    this.#child = undefined;
    this.#options.warn?.(`the guardian is gone (${why}); another is started`);
    const timer = setTimeout(() => {
      if (this.#released || this.#child !== undefined) return;
      this.#spawn();
      this.#sendAll();
    }, RESPAWN_MS);
    timer.unref();
  }

  #sendAll(): void {
    this.#told.forget();
    this.#sendChanges();
    this.#sendTimes();
    this.#save(0);
  }

  #sendChanges(): void {
    // What was inherited is of unknown order: it goes last.
    this.#wanted = new Map([...this.#list, ...this.#inherited]);
    const lines = this.#told.update(this.#wanted);
    if (lines.length === 0) return;
    this.#send(lines);
    // After a stop clients may wait for the start elsewhere, and a line too many does no harm.
    this.#save(lines.some((line) => line.startsWith("set ")) ? 0 : SAVE_EVERY_MS);
  }

  /**
   * The file is for a daemon that follows, and what waits for this call is mostly a takeover: it is
   * written as soon as that is on its way. The guardian itself knows already, and a daemon that follows is
   * told of every start by the memory of the node, too.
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

  #send(lines: readonly string[]): void {
    const { stdin } = this.#child ?? {};
    if (stdin?.writable) stdin.write(lines.map((line) => `${line}\n`).join(""));
  }

  async #waitWhileBusy(): Promise<void> {
    for (let waited = 0; waited < BUSY_WAIT_MS; waited += BUSY_POLL_MS) {
      const pid = Number(this.#files.read("guardian.busy"));
      if (!(pid > 0) || !isAlive(pid)) return;
      await sleep(BUSY_POLL_MS);
    }
    this.#options.warn?.("the guardian of an earlier daemon is still stopping resources");
  }
}

function seconds(ms: Millis): string {
  return (Math.max(0, ms) / 1000).toFixed(3);
}

function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "EPERM";
  }
}

/** What a guardian reported, in words; nothing if it had nothing to stop. */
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
        `the daemon before this one was stopped (SIGSTOP) and did not continue: it was killed${when}`,
      ];
    if (action !== "stopped") return [];
    const [resource, code] = words;
    return code === "0"
      ? [`${before} stopped ${resource}`]
      : [`${before} could not stop ${resource}: its agent ended with ${code}`];
  });
}
