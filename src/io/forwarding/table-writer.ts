import { randomUUID } from "node:crypto";
import {
  countElements,
  hasSameRules,
  type Ruleset,
  readRuleset,
} from "../../forwarding/nft-listing.ts";
import {
  EMPTY_TABLE,
  mergeParts,
  type NftParts,
  type NftTable,
  tableChanges,
} from "../../forwarding/nft-table.ts";
import type { RunTool } from "../process/kernel-tool.ts";
import type { ToolResult } from "../process/run-tool.ts";

/**
 * Keeps one nftables table in the wanted state, and writes only the differences.
 *
 * Each transaction replaces an empty chain with a random name, the revision. If another program has deleted the table
 * or loaded a saved copy, that chain is missing. The transaction then fails, and all rules are written again.
 */
export class TableWriter {
  readonly #name: string;
  readonly #run: RunTool;
  /** The contents of the kernel's table; undefined if they are unknown. */
  #written: NftTable | undefined;
  #parts: readonly NftParts[] = [];
  #refused = new WeakMap<NftParts, string>();
  #isInDoubt = false;
  #audits = 0;
  /** Counts the times that rules in force had to be written again. */
  rewrites = 0;

  constructor(name: string, run: RunTool) {
    this.#name = name;
    this.#run = run;
  }

  /** Makes the next `write` start from the kernel's state. */
  forget(): void {
    this.#written = undefined;
  }

  /** Makes the next `write` check the revision, even if nothing has changed. */
  doubt(): void {
    this.#isInDoubt = this.#parts.length > 0;
  }

  /** Returns the error for a service that the last `write` had to leave out. */
  refusalOf(parts: NftParts): string | undefined {
    return this.#refused.get(parts);
  }

  /** Makes the next `write` try the refused services again. */
  retry(): void {
    this.#refused = new WeakMap();
  }

  /** A service whose rules are refused is left out, so that it does not block the others. */
  async write(all: readonly NftParts[]): Promise<void> {
    const accepted = () => all.filter((parts) => !this.#refused.has(parts));
    if (await this.#update(accepted())) return;
    if (this.#written === undefined && (await this.#rewrite(accepted(), "keep-sets")).ok) return;
    await this.#findRefused(accepted().filter((parts) => !this.#parts.includes(parts)));
    if (await this.#update(accepted())) return;
    if ((await this.#rewrite(accepted(), "keep-sets")).ok) return;
    // The table may have objects that cannot be changed in place.
    const result = await this.#rewrite(accepted(), "replace");
    if (result.ok) return;
    for (const parts of accepted()) this.#refused.set(parts, errorOf(result));
    this.#written = undefined;
    this.#parts = [];
  }

  /**
   * Compares all rules, and the size of one set per call: a listing with all elements would include every client.
   * The result is meaningless if a `write` has run since `ruleset` was requested.
   */
  async isIntact(ruleset: Ruleset): Promise<boolean> {
    if (this.#written === undefined) return true;
    if (!hasSameRules(this.#written, ruleset.get(this.#name))) return false;
    const sets = [...this.#written.sets].filter(([, { elements = [] }]) => elements.length > 0);
    if (sets.length === 0) return true;
    const [name, { kind, elements }] = sets[this.#audits++ % sets.length]!;
    const { ok, stdout } = await this.#run("nft", [`list ${kind} ${this.#name} ${name}`]);
    return !ok || countElements(stdout) === new Set(elements).size;
  }

  async #update(parts: readonly NftParts[]): Promise<boolean> {
    if (this.#written === undefined) return false;
    const isSame =
      parts.length === this.#parts.length &&
      parts.every((each, index) => each === this.#parts[index]);
    if (isSame && !this.#isInDoubt) return true;
    this.#isInDoubt = false;
    const { ok } = await this.#commit(this.#written, parts);
    this.#isInDoubt ||= !ok;
    return ok;
  }

  async #rewrite(parts: readonly NftParts[], how: "keep-sets" | "replace"): Promise<ToolResult> {
    if (this.#parts.length > 0) this.rewrites += 1;
    if (how === "replace") return await this.#commit(EMPTY_TABLE, parts);
    const { stdout } = await this.#run("nft", ["-t", `list table ${this.#name}`]);
    const listed = readRuleset(stdout).get(this.#name);
    if (listed !== undefined || parts.length > 0)
      return await this.#commit(listed ?? EMPTY_TABLE, parts);
    this.#written = EMPTY_TABLE;
    this.#parts = parts;
    return { ok: true, isMissing: false, stdout, errors: "" };
  }

  async #commit(before: NftTable, parts: readonly NftParts[]): Promise<ToolResult> {
    const revision: NftParts = { chains: [[`revision.${randomUUID()}`, { rules: [] }]], sets: [] };
    const after = parts.length === 0 ? EMPTY_TABLE : mergeParts([...parts, revision]);
    const result = await this.#run("nft", ["-f", "-"], transaction(this.#name, before, after));
    if (result.ok) {
      this.#written = after;
      this.#parts = parts;
    }
    return result;
  }

  /** Bisects with dry runs in a table that does not exist. */
  async #findRefused(parts: readonly NftParts[]): Promise<void> {
    if (parts.length === 0) return;
    const text = transaction(`${this.#name}-check`, EMPTY_TABLE, mergeParts(parts));
    const result = await this.#run("nft", ["-c", "-f", "-"], text);
    if (result.ok) return;
    if (parts.length === 1) this.#refused.set(parts[0]!, errorOf(result));
    else {
      await this.#findRefused(parts.slice(0, parts.length >> 1));
      await this.#findRefused(parts.slice(parts.length >> 1));
    }
  }
}

function transaction(table: string, before: NftTable, after: NftTable): string {
  const add = `add table ${table}\n`;
  const remove = `${add}delete table ${table}\n`;
  if (after === EMPTY_TABLE) return remove;
  return `${before === EMPTY_TABLE ? remove : ""}${add}${tableChanges(table, before, after).join("\n")}\n`;
}

function errorOf({ errors }: ToolResult): string {
  return errors.split("\n", 1)[0]!.replace(/^.*?Error: /, "");
}
