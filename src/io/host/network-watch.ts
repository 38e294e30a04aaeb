import { readFileSync } from "node:fs";
import type { Millis } from "../../core/units.ts";
import type { NetworkState } from "../../model/network/network-state.ts";
import { helperWatch } from "../process/helper-watch.ts";
import { byLine } from "../process/process-output.ts";
import { runTool } from "../process/run-tool.ts";
import { type HelperProcess, STANDARD_PATH, startHelper } from "../process/start-process.ts";
import { InterfaceTable, type IpLine, readIpLine } from "./ip-lines.ts";
import { readRoutes } from "./route-files.ts";

/**
 * `ip monitor` notices that its reader is gone only at the next change. A shell therefore kills it
 * when standard input closes, which happens however the daemon exits. The shell closes its own
 * output, so an end of file means that `ip monitor` has exited.
 */
const WATCH = "ip -o monitor link address & exec >&- 2>&-; read -r _; kill $!";

const NAME = "network monitor";

const READ_ALL = "ip -o link show && ip -o address show";

/**
 * Addresses changed while the kernel listed them, and others may be missing (rtnl_dump_filter_l in iproute2's
 * lib/libnetlink.c).
 */
const INTERRUPTED = "Dump was interrupted";

/**
 * The delay before a second full listing, since the monitor may have started after the first one.
 * Also used after missed changes.
 */
const AGAIN_MS = 1_000;

/** Real servers have the service address on lo, and use this setting to ignore ARP requests for it. */
const ARP_IGNORE = "/proc/sys/net/ipv4/conf/all/arp_ignore";

/** Changes within this time, such as an interface and its addresses, are reported together. */
const TOGETHER_MS = 5;

/** The delays before restarting `ip monitor`, which busybox lacks. The last one repeats. */
const RETRY_MS = [1_000, 10_000, 60_000, 600_000] as const;

/** A monitor that has run this long did not end for lack of support. */
const WORKED_MS = 500;

/**
 * Watches the interfaces, addresses and routes of this host with `ip monitor`, without polling.
 * Reports the whole state at the start and after every change. Reports nothing if `ip` (iproute2)
 * is not installed.
 */
export class NetworkWatch {
  readonly #onState: (state: NetworkState) => void;
  readonly #table = new InterfaceTable();
  #monitor: HelperProcess | undefined;
  /** Changes that arrived during a full listing. They are applied after it. */
  #held: IpLine[] | undefined;
  #told = "";
  #failures = 0;
  #startedAt = 0;
  readonly #timers = new Map<"tell" | "again" | "retry", NodeJS.Timeout>();
  #closed = false;

  constructor(onState: (state: NetworkState) => void) {
    this.#onState = onState;
    this.#watch();
  }

  /** Reads the routes again: the monitor reports only addresses and links. */
  readRoutes(): void {
    if (this.#told !== "") this.#tell();
  }

  close(): void {
    helperWatch.release(NAME);
    this.#closed = true;
    for (const timer of this.#timers.values()) clearTimeout(timer);
    this.#monitor?.stdin?.end();
  }

  #watch(): void {
    const monitor = startHelper(["/bin/sh", "-c", WATCH], { pipes: ["stdin", "stdout", "stderr"] });
    this.#monitor = monitor;
    this.#startedAt = performance.now();
    helperWatch.watch(NAME, monitor);
    monitor.on("error", () => this.#ended(monitor));
    monitor.stdout?.on(
      "data",
      byLine((line) => this.#changed(line)),
    );
    monitor.stdout?.on("close", () => this.#ended(monitor));
    // After "netlink receive error No buffer space available", ip continues but has missed changes
    // (rtnl_listen in iproute2's lib/libnetlink.c).
    monitor.stderr?.on("data", () => this.#after("again", AGAIN_MS, () => this.#readAll()));
    this.#readAll();
    this.#after("again", AGAIN_MS, () => this.#readAll());
  }

  #ended(monitor: HelperProcess): void {
    if (this.#closed || this.#monitor !== monitor) return;
    this.#monitor = undefined;
    monitor.stdin?.end();
    if (performance.now() - this.#startedAt > WORKED_MS) this.#failures = 0;
    const pause = RETRY_MS[Math.min(this.#failures, RETRY_MS.length - 1)]!;
    this.#failures += 1;
    this.#after("retry", pause, () => this.#watch());
  }

  #changed(line: string): void {
    this.#failures = 0;
    const changes = ipLines([line]);
    if (this.#held !== undefined) this.#held.push(...changes);
    else for (const each of changes) this.#table.apply(each);
    this.#tellSoon();
  }

  #readAll(): void {
    if (this.#held !== undefined || this.#closed) return;
    this.#held = [];
    void listAll().then(({ ok, stdout, errors }) => {
      const held = this.#held ?? [];
      this.#held = undefined;
      if (this.#closed) return;
      if (ok) this.#takeAll(stdout, !errors.includes(INTERRUPTED));
      for (const each of held) this.#table.apply(each);
      if (ok || this.#told !== "") this.#tell();
    });
  }

  /** An interrupted listing may be incomplete, so it only adds entries. */
  #takeAll(output: string, isWhole: boolean): void {
    const lines = ipLines(output.split("\n"));
    if (isWhole) this.#table.replace(lines);
    else {
      for (const each of lines) this.#table.apply(each);
      this.#after("again", AGAIN_MS, () => this.#readAll());
    }
  }

  #tellSoon(): void {
    if (!this.#timers.has("tell")) this.#after("tell", TOGETHER_MS, () => this.#tell());
  }

  #tell(): void {
    if (this.#closed || this.#held !== undefined) return;
    const state: NetworkState = {
      interfaces: this.#table.interfaces(answersForAll()),
      routes: readRoutes(),
    };
    const text = JSON.stringify(state);
    if (text === this.#told) return;
    this.#told = text;
    this.#onState(state);
  }

  #after(name: "tell" | "again" | "retry", ms: number, act: () => void): void {
    clearTimeout(this.#timers.get(name));
    const timer = setTimeout(() => {
      this.#timers.delete(name);
      act();
    }, ms);
    timer.unref();
    this.#timers.set(name, timer);
  }
}

/** Reads the state once, with lo and dummy interfaces always marked as local. Undefined if ip(8) fails. */
export async function readNetwork(timeoutMs: Millis): Promise<NetworkState | undefined> {
  const { ok, stdout } = await listAll({ timeoutMs });
  if (!ok) return undefined;
  const table = new InterfaceTable();
  table.replace(ipLines(stdout.split("\n")));
  return { interfaces: table.interfaces(false), routes: readRoutes() };
}

function listAll(limit: { readonly timeoutMs?: Millis } = {}): ReturnType<typeof runTool> {
  const options = {
    cwd: "/",
    env: { PATH: STANDARD_PATH },
    fastPath: true,
    encoding: "latin1",
  } as const;
  return runTool(["/bin/sh", "-c", READ_ALL], { ...options, ...limit });
}

function ipLines(lines: readonly string[]): IpLine[] {
  return lines.map(readIpLine).filter((line) => line !== undefined);
}

/** By default an address on lo is reached through any interface (arp_ignore in Documentation/networking/ip-sysctl.rst). */
function answersForAll(): boolean {
  try {
    return Number(readFileSync(ARP_IGNORE, "latin1")) === 0;
  } catch {
    return true;
  }
}
