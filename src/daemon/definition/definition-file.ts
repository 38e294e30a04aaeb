import { chmodSync, existsSync, readFileSync, statSync } from "node:fs";
import { keepAddressNames } from "../../config/address-names.ts";
import { diffDefinitions } from "../../config/diff/diff-definitions.ts";
import { loadWithHostNames, withRecordedHosts } from "../../config/host-names.ts";
import { decodeDefinition, loadDefinition } from "../../config/load-definition.ts";
import { hasSecrets } from "../../config/yaml/definition-secrets.ts";
import { renderDiagnostics } from "../../config/yaml/render-diagnostics.ts";
import { errorText } from "../../core/error-text.ts";
import { lookUpHost } from "../../io/host/host-lookup.ts";
import { replaceFile, rewriteFile } from "../../io/storage/atomic-file.ts";
import { MIB, readBounded } from "../../io/storage/bounded-file.ts";
import type { Definition } from "../../model/definition/definition.ts";

/** Edits may grow a definition beyond the size of a file that the CLI accepts. */
const BYTES_MAX = 64 * MIB;

/** The log shows only the first changes; `paceline config diff` shows all. */
const CHANGES_MAX = 10;

/** The local cluster.yaml: read at start, replaced when the cluster commits another text. */
export class DefinitionFile {
  readonly path: string;
  readonly #copy: string | undefined;
  #loaded: string | undefined;
  #committed: string | undefined;
  /** A committed text that may be outdated; the file may hold a newer one. */
  #older: string | undefined;
  /** The path of the backup of the last edit that was replaced without being applied. */
  #kept: string | undefined;
  /** The text in force here when the daemon last ended, if the file has been edited since. */
  #editedFrom: string | undefined;
  /** The result of the last comparison. The file is read again only if its metadata changes. */
  #looked: { readonly mark: string; readonly differs: boolean } | undefined;

  #keptText: string | undefined;
  /** Why the file could not be replaced by the committed text; undefined once it has been. */
  problem: string | undefined;

  /**
   * `copy` keeps the last committed text that the file held. It is the base of any edit, and the
   * fallback for a start with a file that cannot be used.
   */
  constructor(path: string, copy?: string) {
    this.path = path;
    this.#copy = copy;
  }

  /** Loads the definition that was last active here, if a usable copy exists. */
  loadCopy(): Definition | undefined {
    const text = this.#readCopy();
    return text === undefined ? undefined : loadDefinition(text, { inForce: true }).definition;
  }

  #readCopy(): string | undefined {
    if (this.#copy === undefined) return undefined;
    try {
      return readFileSync(this.#copy, "utf8");
    } catch {
      return undefined;
    }
  }

  /**
   * Called at startup to detect an edit made since the previous daemon ended. An edit of the text that is still
   * active is left in place, so that it can be applied.
   */
  noticeEdit(): boolean {
    const copy = this.#readCopy();
    if (copy !== undefined && existsSync(this.path) && this.#text() !== copy) {
      this.#editedFrom = copy;
    }
    return this.#editedFrom !== undefined;
  }

  #restrict(from: number, to: number): void {
    try {
      if (from !== to) chmodSync(this.path, to);
    } catch {
      // A read-only file keeps its mode.
    }
  }

  #keepCopy(text: string): void {
    if (this.#copy === undefined) return;
    try {
      replaceFile(this.#copy, text, { mode: 0o600, lasting: true });
    } catch {
      // Write failures of the state directory are reported elsewhere.
    }
  }

  /** Loads the file, or describes the problem for its author. */
  load(): { definition: Definition } | { problem: string } {
    let bytes: Uint8Array;
    try {
      bytes = readBounded(this.path, BYTES_MAX);
    } catch (error) {
      const code = (error as NodeJS.ErrnoException).code;
      const hint =
        code === "ENOENT"
          ? "write one (see `paceline init`), or name another with --config"
          : "check its owner and mode";
      return { problem: `cannot read ${this.path}: ${code ?? String(error)}\n  hint: ${hint}` };
    }
    const decoded = decodeDefinition(bytes, { file: this.path });
    if (decoded.text === undefined) {
      return { problem: renderDiagnostics(decoded.diagnostics, "", { file: this.path }) };
    }
    const options = { file: this.path, inForce: true };
    const written = this.#resolved(decoded.text);
    // Only the first start of a node may use the name service.
    const { definition, diagnostics, text } =
      this.#readCopy() === undefined
        ? loadWithHostNames(written, options, lookUpHost)
        : { ...loadDefinition(written, options), text: written };
    this.#loaded = text;
    return definition === undefined
      ? { problem: renderDiagnostics(diagnostics, text, { file: this.path }) }
      : { definition };
  }

  /** The file's text, decoded in the same way as for a commit (Windows editors use other encodings). */
  #text(): string {
    const bytes = readBounded(this.path, BYTES_MAX);
    return this.#resolved(decodeDefinition(bytes).text ?? bytes.toString());
  }

  /** A file with host names counts as the text with their recorded addresses, and so keeps its names. */
  #resolved(written: string): string {
    return withRecordedHosts(written, [this.#loaded, this.#readCopy(), this.#committed]);
  }

  /** Whether the file differs from the last committed text; false if none was committed. */
  differs(): boolean {
    if (this.#committed === undefined) return false;
    let mark = "absent";
    try {
      const { mtimeMs, ctimeMs, size, ino } = statSync(this.path);
      mark = `${mtimeMs} ${ctimeMs} ${size} ${ino}`;
      if (this.#looked?.mark !== mark) {
        const differs = !commitsAs(this.#text(), this.#committed);
        this.#looked = { mark, differs };
      }
    } catch {
      this.#looked = { mark, differs: true };
    }
    return this.#looked.differs;
  }

  /** Whether `text` is the content of the file, and the file has missed a committed change. */
  isOutdated(text: string): boolean {
    if (this.problem === undefined || text === this.#committed) return false;
    try {
      return this.#text() === text;
    } catch {
      return false;
    }
  }

  /** The path of the backup of an edit that was never applied, as long as that file exists. */
  get keptAs(): string | undefined {
    return this.#kept !== undefined && existsSync(this.#kept) ? this.#kept : undefined;
  }

  /**
   * Notes the committed text that the node uses until it learns the newest one. Returns whether the file differs
   * from it; the file is not changed.
   */
  expect(text: string): boolean {
    this.#older = text;
    try {
      return this.#text() !== text;
    } catch {
      return true;
    }
  }

  /**
   * Writes the newest committed text to the file. An edit that was never committed is backed up, and `kept` gives
   * its path and its changes. `edited` means that the file was left alone, because it is an edit of exactly this
   * text. One of the `earlier` committed texts is not an edit: it may come from a backup or a system image.
   */
  replace(
    text: string,
    stamp: string,
    earlier: readonly string[] = [],
  ): {
    edited?: true;
    kept?: { readonly as: string; readonly changes: readonly string[] };
    problem?: string;
  } {
    const isEdited = this.#editedFrom === text;
    this.#editedFrom = undefined;
    const committed = [this.#committed, this.#older, this.#readCopy()];
    this.#committed = text;
    this.#looked = undefined;
    this.problem = undefined;
    let current: string | undefined;
    // The file may hold passwords, and its mode on the other nodes is unknown.
    let mode = 0o600;
    try {
      current = this.#text();
      mode = statSync(this.path).mode & 0o777;
    } catch {
      current = undefined;
    }
    if (current === text) {
      this.#restrict(mode, modeFor(text, mode));
      this.#keepCopy(text);
      return {};
    }
    if (isEdited && !earlier.includes(current ?? "")) return { edited: true };
    try {
      const isKept = this.keptAs !== undefined && current === this.#keptText;
      const isOurs =
        current === undefined || committed.includes(current) || commitsAs(current, text) || isKept;
      const as = `${this.path}.before-${stamp}`;
      if (!isOurs) {
        replaceFile(as, current ?? "", { mode: modeFor(current ?? "", mode), lasting: true });
        this.#kept = as;
        this.#keptText = current;
      }
      rewriteFile(this.path, text, modeFor(text, mode));
      this.#keepCopy(text);
      return isOurs ? {} : { kept: { as, changes: changesOf(text, current ?? "") } };
    } catch (error) {
      this.problem = errorText(error);
      return { problem: this.problem };
    }
  }
}

/** A file with secrets must not be world-readable. A mode such as 0640 was chosen for a group, and stays. */
function modeFor(text: string, mode: number): number {
  return (mode & 0o007) !== 0 && hasSecrets(text) ? mode & 0o700 : mode;
}

/** Whether `paceline config apply` turns the written text into the committed one. */
function commitsAs(written: string, committed: string): boolean {
  return written === committed || keepAddressNames(written, committed) === committed;
}

/** Summarizes how an unapplied text differs from the committed one. */
function changesOf(committed: string, written: string): string[] {
  const { definition, diagnostics } = loadDefinition(written, { file: "" });
  if (definition === undefined) {
    const error = diagnostics.find((each) => each.severity === "error");
    return [`nothing: it has errors (${error?.message})`];
  }
  const changes = diffDefinitions(
    loadDefinition(committed, { inForce: true }).definition,
    definition,
  );
  if (changes.length === 0) return ["nothing: only comments or layout differ"];
  if (changes.length <= CHANGES_MAX) return changes;
  return [...changes.slice(0, CHANGES_MAX), `and ${changes.length - CHANGES_MAX} more`];
}
