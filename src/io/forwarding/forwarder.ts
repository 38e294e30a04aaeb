import { existsSync, mkdirSync, readFileSync, rmSync } from "node:fs";
import { errorText } from "../../core/error-text.ts";
import { type SyncEndpoint, type SyncSteps, syncSteps } from "../../forwarding/connection-sync.ts";
import { DIRECT_TABLE } from "../../forwarding/direct-rules.ts";
import { type DividedTable, divide, wantsIpvs } from "../../forwarding/forwarding-backends.ts";
import { ipvsCommands, serviceKey } from "../../forwarding/ipvs-commands.ts";
import { neededSettings } from "../../forwarding/kernel-settings.ts";
import { NAT_TABLE } from "../../forwarding/nat-rules.ts";
import { leavesStrayFlows } from "../../forwarding/stray-flows.ts";
import type { Definition } from "../../model/definition/definition.ts";
import type {
  ForwardedService,
  ForwardingRemark,
  ForwardingTable,
  ServiceForwarding,
} from "../../model/network/forwarding.ts";
import { ownInterfaces } from "../host/own-node.ts";
import { type RunTool, toolRunner } from "../process/kernel-tool.ts";
import type { ToolResult } from "../process/run-tool.ts";
import { replaceFile } from "../storage/atomic-file.ts";
import { HostLinks } from "./host-links.ts";
import { NftForwarding } from "./nft-forwarding.ts";
import { NftWatch } from "./nft-watch.ts";
import { readInterfaces, readSetting, SysctlOverrides } from "./sysctl-overrides.ts";
import { deleteStrayFlows } from "./tracked-flows.ts";

export interface ForwarderOptions {
  readonly runDir: string;
  /** The name of this node in the definition. */
  readonly node: string;
  /** Reports how each service is forwarded, and any deviation from the definition. */
  readonly onForwarding?: (services: readonly ServiceForwarding[]) => void;
  /** Reports problems such as rules that another program deleted. */
  readonly warn?: (message: string) => void;
  /** Overrides the PATH for nft, ipvsadm and other tools. */
  readonly path?: string;
}

const NOTHING: ForwardingTable = { services: [] };

/** The pause between two comparisons with the kernel. A large ruleset makes it longer, to limit the load. */
const AUDIT_MS = { min: 3_000, max: 30_000, perMsSpent: 20 };

/** Whether conntrack picks up established connections, such as those that another node has forwarded. */
const TAKE_UP = "net/netfilter/nf_conntrack_tcp_loose";

/**
 * Configures the kernel to forward the services of a table. Before any change, it writes the shell
 * commands that undo it to RUN-DIR/forwarding.undo. The guardian runs that file if the daemon does
 * not return, and the next daemon resumes from it. Without services, nothing is run or changed.
 *
 * A new table, a change of the host's network, a deleted nftables table and the periodic audit all
 * trigger the same pass, which writes the differences.
 */
export class Forwarder {
  readonly #options: ForwarderOptions;
  readonly #undoFile: string;
  readonly #run: RunTool;
  readonly #links: HostLinks;
  readonly #watch = new NftWatch(() => {
    this.#nft.doubt();
    this.#mayHaveStrays = true;
    this.refresh();
  });
  readonly #pass = coalesced(() => this.#reconcile());
  readonly #sweep = coalesced(async () => {
    this.#hasConntrack = await deleteStrayFlows(() => this.#translated, this.#options.path);
  });
  #nft: NftForwarding;
  #wanted: ForwardingTable | undefined;
  /** The services whose addresses nftables translates now. */
  #translated: readonly ForwardedService[] = [];
  #sweeping: Promise<void> | undefined;
  #mayHaveStrays = false;
  #hasConntrack = true;
  #settings: SysctlOverrides | undefined;
  #auditTimer: NodeJS.Timeout | undefined;
  /** The wanted and the listed table of IPVS after the last write. */
  #ipvsState: string | undefined;
  #isClosed = false;
  #reported: string | undefined;
  /** Problems that persist are logged once. */
  readonly #warned = new Set<string>();
  #nodeAddresses: readonly string[] = [];
  /** This node's cluster and address; undefined in a single-node cluster. */
  #place: Omit<SyncEndpoint, "interface"> | undefined;

  constructor(options: ForwarderOptions) {
    this.#options = options;
    this.#run = toolRunner(options.path);
    this.#links = new HostLinks(this.#run);
    this.#nft = new NftForwarding(this.#run);
    this.#undoFile = `${options.runDir}/forwarding.undo`;
  }

  /** IPVS synchronizes connections with the other nodes over this node's first address. */
  configure({ cluster, nodes }: Pick<Definition, "cluster" | "nodes">): void {
    const address = nodes.find(({ name }) => name === this.#options.node)?.addresses[0];
    this.#place = address === undefined || nodes.length < 2 ? undefined : { cluster, address };
    this.#nodeAddresses = nodes.flatMap(({ addresses }) => addresses);
    this.refresh();
  }

  /** Applies a table, and resolves when that is done. A newer table supersedes one that is still waiting. */
  async apply(table: ForwardingTable): Promise<void> {
    // The rules of the previous daemon stay until this one has checked all servers.
    const isEarly = this.#wanted === undefined && table.services.some(({ isPaused }) => isPaused);
    if (isEarly && existsSync(this.#undoFile)) return;
    this.#wanted = table;
    await this.#pass();
    await this.#sweeping;
  }

  /** Adapts the rules to the interfaces and routes of this host, which may have changed. */
  refresh(): void {
    if (this.#wanted?.services.length) void this.#pass();
  }

  /** Undoes all changes. */
  async release(): Promise<void> {
    await this.apply(NOTHING);
  }

  /** Stops watching, and leaves the rules in place for the next daemon. */
  close(): void {
    this.#isClosed = true;
    this.#stopWatching();
  }

  #stopWatching(): void {
    this.#watch.stop();
    clearTimeout(this.#auditTimer);
    this.#auditTimer = undefined;
  }

  async #reconcile(): Promise<void> {
    const table = this.#wanted;
    if (table === undefined || this.#isClosed) return;
    const forwarding = table.services.length === 0 ? await this.#clear() : await this.#put(table);
    const text = JSON.stringify(forwarding);
    if (text !== this.#reported) this.#options.onForwarding?.(forwarding);
    this.#reported = text;
  }

  /** Audits run beside the passes, so that they delay no change. */
  #auditAfter(ms: number): void {
    const timer = setTimeout(async () => {
      const start = performance.now();
      await this.#nft.audit();
      this.#mayHaveStrays ||= !this.#hasConntrack;
      await this.#pass();
      const pause = Math.min(AUDIT_MS.max, (performance.now() - start) * AUDIT_MS.perMsSpent);
      if (this.#auditTimer === timer) this.#auditAfter(Math.max(AUDIT_MS.min, pause));
    }, ms).unref();
    this.#auditTimer = timer;
  }

  async #clear(): Promise<[]> {
    this.#stopWatching();
    this.#settings = undefined;
    this.#translated = [];
    this.#nft = new NftForwarding(this.#run);
    if (existsSync(this.#undoFile)) {
      await this.#run("/bin/sh", [this.#undoFile]);
      rmSync(this.#undoFile, { force: true });
    }
    return [];
  }

  async #put(table: ForwardingTable): Promise<ServiceForwarding[]> {
    if (this.#nft.isInstalled === undefined) await this.#nft.audit();
    const nftables = this.#nft.isInstalled === true;
    // Datagrams that arrived before the address did were not translated.
    const isNewHost = await this.#links.update(table.services, this.#nodeAddresses);
    this.#mayHaveStrays ||= isNewHost && table.services.some(({ protocol }) => protocol === "udp");
    const undone = this.#readUndo();
    const ours = undone.map((line) => /^ipvsadm -D (.+)$/.exec(line)?.[1]).filter(isText);
    const needsIpvs = !nftables || wantsIpvs(table) || ours.length > 0;
    const ipvs = needsIpvs ? await this.#run("ipvsadm", ["--save", "--numeric"]) : undefined;
    const parts = divide(table, { nftables, ipvs: ipvs?.ok === true });
    const sync = ipvs?.ok === true ? await this.#planSync(parts, undone) : undefined;
    const problems = this.#prepare(parts, [undone, sync?.undo ?? []]);
    if (nftables) await this.#putNft(parts);
    if (ipvs?.ok === true) {
      problems.push(...(await this.#putIpvs(parts.ipvs, ipvs.stdout, ours)));
      await this.#sync(sync?.calls ?? []);
    }
    if (this.#auditTimer === undefined && !this.#isClosed) this.#auditAfter(AUDIT_MS.min);
    return parts.forwarding.map((each, index) =>
      this.#outcome(table.services[index]!, each, problems),
    );
  }

  #outcome(
    service: ForwardedService,
    planned: ServiceForwarding,
    problems: readonly ForwardingRemark[],
  ): ServiceForwarding {
    if (planned.by === "nothing") return planned;
    const { name, protocol, isPaused } = service;
    const remarks = [...planned.remarks, ...problems, ...this.#nft.remarksOn(name)];
    if (protocol === "udp" && !this.#hasConntrack && this.#translated.includes(service)) {
      remarks.push({ code: "NO_CONNTRACK" });
    }
    const by = remarks.some(({ isFatal }) => isFatal) ? "nothing" : planned.by;
    return { name, by, remarks, ...(isPaused && { isPaused }) };
  }

  async #putNft({ nat, direct }: DividedTable): Promise<void> {
    const isRestored = await this.#nft.write([...nat.services, ...direct.services], this.#links);
    if (isRestored) {
      this.#options.warn?.(
        "the nftables rules for services were deleted or changed outside paceline; they were restored",
      );
    }
    const before = new Map(this.#translated.map((service) => [service.name, service]));
    this.#translated = nat.services;
    if (this.#isClosed) return;
    this.#watch.start();
    const hasChanged = nat.services.some((each) => leavesStrayFlows(before.get(each.name), each));
    if (isRestored || hasChanged || this.#mayHaveStrays) this.#sweeping = this.#sweep();
    this.#mayHaveStrays = false;
  }

  /** Editing a service resets its scheduler, so nothing is written while both sides are unchanged. */
  async #putIpvs(
    table: ForwardingTable,
    saved: string,
    ours: readonly string[],
  ): Promise<ForwardingRemark[]> {
    const wanted = JSON.stringify(table);
    if (this.#ipvsState === wanted + saved) return [];
    const refused = refusal(
      await this.#run("ipvsadm", ["--restore"], ipvsCommands(table, saved, ours)),
    );
    const { stdout } = await this.#run("ipvsadm", ["--save", "--numeric"]);
    this.#ipvsState = refused.length === 0 ? wanted + stdout : undefined;
    return refused;
  }

  #warnOnce(message: string): void {
    if (!this.#warned.has(message)) this.#options.warn?.(message);
    this.#warned.add(message);
  }

  async #planSync({ ipvs }: DividedTable, undone: readonly string[]): Promise<SyncSteps> {
    const place = ipvs.services.length === 0 ? undefined : this.#place;
    const own = ownInterfaces().find(({ addresses }) => {
      return addresses.some((each) => each.split("/")[0] === place?.address);
    });
    const wanted = place && own && { ...place, interface: own.name };
    const running = await this.#run("ipvsadm", ["--list", "--daemon"]);
    return syncSteps(wanted, running.stdout, undone);
  }

  /** A failure is not fatal: it only affects connections when the service's address moves. */
  async #sync(calls: readonly string[]): Promise<void> {
    for (const call of calls) {
      const { ok, errors } = await this.#run("ipvsadm", call.split(" "));
      if (ok) continue;
      this.#warnOnce(
        `IPVS connections will break when their service's address moves: ipvsadm ${call}: ${errors}`,
      );
    }
  }

  /** Writes the undo file, then sets the required sysctls. */
  #prepare(
    parts: DividedTable,
    [undone, further]: readonly [undone: readonly string[], further: readonly string[]],
  ): ForwardingRemark[] {
    this.#settings ??= new SysctlOverrides(undone);
    const needed = neededSettings(parts, readInterfaces(), (each) => this.#links.pathsOf(each));
    this.#settings.restoreAllBut(needed);
    const undo = [
      `nft delete table ${NAT_TABLE}`,
      `nft delete table ${DIRECT_TABLE}`,
      ...parts.ipvs.services.map((service) => `ipvsadm -D ${serviceKey(service)}`),
      ...further,
      ...this.#settings.undoFor(needed),
    ];
    if ([...undo, ""].join() !== undone.join()) this.#writeUndo(undo);
    const { refused, restored } = this.#settings.set(needed);
    for (const file of restored) {
      this.#options.warn?.(`another program changed ${file}, which services need; it was restored`);
    }
    const isStrict = parts.nat.services.length > 0 && readSetting(TAKE_UP) === "0";
    return [
      ...refused.map((detail): ForwardingRemark => ({ code: "SETTING_REFUSED", detail })),
      ...(isStrict ? [{ code: "NOT_TAKEN_UP" } as const] : []),
    ];
  }

  #readUndo(): string[] {
    try {
      return readFileSync(this.#undoFile, "utf8").split("\n");
    } catch {
      return [];
    }
  }

  #writeUndo(lines: readonly string[]): void {
    try {
      mkdirSync(this.#options.runDir, { recursive: true });
      replaceFile(this.#undoFile, lines.map((line) => `${line}\n`).join(""));
    } catch (error) {
      const because = errorText(error);
      this.#warnOnce(`${this.#undoFile} can't be written: ${because}`);
    }
  }
}

/** ipvsadm continues after a rejected line, and its exit code reflects only the last line. */
function refusal({ ok, errors }: ToolResult): ForwardingRemark[] {
  return ok && errors === "" ? [] : [{ code: "REFUSED", detail: errors.split("\n", 1)[0]! }];
}

function isText(value: string | undefined): value is string {
  return value !== undefined;
}

/** Runs one `task` at a time. All calls during a run share the next run. */
function coalesced(task: () => Promise<void>): () => Promise<void> {
  let last = Promise.resolve();
  let isQueued = false;
  const run = (): Promise<void> => {
    isQueued = false;
    return task();
  };
  return () => {
    if (!isQueued) last = last.then(run, run);
    isQueued = true;
    return last;
  };
}
