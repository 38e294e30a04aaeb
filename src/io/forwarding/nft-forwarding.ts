import { readFileSync } from "node:fs";
import { DIRECT_TABLE, directRules } from "../../forwarding/direct-rules.ts";
import { ForeignFirewall, LEGACY_FILTER } from "../../forwarding/foreign-firewall.ts";
import type { HostPaths } from "../../forwarding/host-paths.ts";
import { readLegacyTable } from "../../forwarding/legacy-firewall.ts";
import { NAT_TABLE, natRules } from "../../forwarding/nat-rules.ts";
import { type Ruleset, readRuleset } from "../../forwarding/nft-listing.ts";
import type { NftParts } from "../../forwarding/nft-table.ts";
import type { ForwardedService, ForwardingRemark } from "../../model/network/forwarding.ts";
import type { RunTool } from "../process/kernel-tool.ts";
import type { HostLinks } from "./host-links.ts";
import { TableWriter } from "./table-writer.ts";

/** The rules of a service, kept until the service or its paths change. */
interface Compiled {
  readonly key: string;
  readonly service: ForwardedService;
  readonly paths: HostPaths;
  readonly parts: NftParts;
  blocked: readonly ForwardingRemark[] | undefined;
}

/** Forwards services with nftables, and compares the kernel's ruleset with the wanted one. */
export class NftForwarding {
  readonly #run: RunTool;
  readonly #nat: TableWriter;
  readonly #direct: TableWriter;
  #compiled = new Map<string, Compiled>();
  #firewall = new ForeignFirewall(new Map());
  /** Odd while a write is running. */
  #writes = 0;
  /** Undefined until the first audit. */
  isInstalled: boolean | undefined;

  constructor(run: RunTool) {
    this.#run = run;
    this.#nat = new TableWriter(NAT_TABLE, run);
    this.#direct = new TableWriter(DIRECT_TABLE, run);
  }

  /** Returns true if rules had to be restored. */
  async write(services: readonly ForwardedService[], links: HostLinks): Promise<boolean> {
    const all = services.map((service) => this.#compile(service, links.pathsOf(service)));
    this.#compiled = new Map(all.map((each) => [each.service.name, each]));
    const rewrites = this.#nat.rewrites + this.#direct.rewrites;
    this.#writes += 1;
    for (const writer of [this.#nat, this.#direct]) {
      const own = all.filter(({ service }) => this.#writerOf(service) === writer);
      await writer.write(own.map(({ parts }) => parts));
    }
    this.#writes += 1;
    return this.#nat.rewrites + this.#direct.rewrites !== rewrites;
  }

  /** Makes the next `write` check that the tables were not deleted or replaced. */
  doubt(): void {
    this.#nat.doubt();
    this.#direct.doubt();
  }

  /** Reads the ruleset. If our rules were changed, the next `write` restores them. */
  async audit(): Promise<void> {
    const writes = this.#writes;
    const { ok, isMissing, stdout } = await this.#run("nft", ["-s", "-t", "list", "ruleset"]);
    this.isInstalled = !isMissing;
    const ruleset = readRuleset(stdout);
    if (ok) await this.#readFirewall(ruleset);
    for (const writer of [this.#nat, this.#direct]) {
      const hasDrifted = ok && !(await writer.isIntact(ruleset));
      // A concurrent write makes the listing obsolete.
      if (writes !== this.#writes || writes % 2 === 1) break;
      writer.retry();
      if (hasDrifted) writer.forget();
    }
  }

  /** Explains why the last `write` does not serve all clients of a service. */
  remarksOn(name: string): readonly ForwardingRemark[] {
    const compiled = this.#compiled.get(name);
    if (compiled === undefined) return [];
    const detail = this.#writerOf(compiled.service).refusalOf(compiled.parts);
    if (detail !== undefined) return [{ code: "REFUSED", detail, isFatal: true }];
    compiled.blocked ??= this.#blocked(compiled);
    return compiled.blocked;
  }

  #blocked({ service, paths }: Compiled): ForwardingRemark[] {
    if (service.mode === "direct") return [];
    const blockages = this.#firewall.blockages(service, paths);
    const first = blockages.find((each) => each !== undefined);
    return first ? [{ code: "FIREWALL", ...first, isFatal: !blockages.includes(undefined) }] : [];
  }

  async #readFirewall(ruleset: Ruleset): Promise<void> {
    const tables = new Map(ruleset);
    for (const family of ["ip", "ip6"] as const) {
      if (!hasLegacyFilter(family)) continue;
      const { stdout } = await this.#run(`${family}tables-legacy`, ["-w", "-S"]);
      tables.set(`${family} ${LEGACY_FILTER}`, readLegacyTable(stdout, family));
    }
    const firewall = new ForeignFirewall(tables);
    if (firewall.fingerprint === this.#firewall.fingerprint) return;
    this.#firewall = firewall;
    for (const each of this.#compiled.values()) each.blocked = undefined;
  }

  #compile(service: ForwardedService, paths: HostPaths): Compiled {
    const key = JSON.stringify([service, paths]);
    const known = this.#compiled.get(service.name);
    if (known?.key === key) return known;
    const parts = (service.mode === "direct" ? directRules : natRules)(service, paths);
    return { key, service, paths, parts, blocked: undefined };
  }

  #writerOf({ mode }: ForwardedService): TableWriter {
    return mode === "direct" ? this.#direct : this.#nat;
  }
}

/** Running iptables-legacy would load the table if it is not in use. */
function hasLegacyFilter(family: string): boolean {
  try {
    return readFileSync(`/proc/net/${family}_tables_names`, "utf8").includes("filter");
  } catch {
    return false;
  }
}
