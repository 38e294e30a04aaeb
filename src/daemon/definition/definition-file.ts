import { chmodSync, existsSync, readFileSync, statSync } from "node:fs";
import { keepAddressNames } from "../../config/address-names.ts";
import { diffDefinitions } from "../../config/diff/diff-definitions.ts";
import { decodeDefinition, loadDefinition } from "../../config/load-definition.ts";
import { hasSecrets } from "../../config/yaml/definition-secrets.ts";
import { renderDiagnostics } from "../../config/yaml/render-diagnostics.ts";
import { errorText } from "../../core/error-text.ts";
import { replaceFile, rewriteFile } from "../../io/storage/atomic-file.ts";
import type { Definition } from "../../model/definition/definition.ts";

/** `paceline config diff` shows all: the log is to say what kind of difference it is. */
const CHANGES_MAX = 10;

/** The local cluster.yaml: read at start, replaced when the cluster commits another text. */
export class DefinitionFile {
  readonly path: string;
  readonly #copy: string | undefined;
  #committed: string | undefined;
  /** A committed text that may not be the newest: what stands in the file may be newer. */
  #older: string | undefined;
  /** Where the last text is that was replaced without having been applied. */
  #kept: string | undefined;
  /** The text in force here when the daemon last ended, if the file has been edited since. */
  #editedFrom: string | undefined;
  /** What was found when the file was last looked at: it is read again only if it was touched. */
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

  /** The definition that was in force here last; undefined: nothing usable is kept. */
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
   * At the start of the daemon: somebody may have edited the file since the last one ended. An edit of
   * the text that is still in force is then left where it is, to be applied.
   */
  noticeEdit(): void {
    const copy = this.#readCopy();
    if (copy !== undefined && existsSync(this.path) && this.#text() !== copy) {
      this.#editedFrom = copy;
    }
  }

  #restrict(from: number, to: number): void {
    try {
      if (from !== to) chmodSync(this.path, to);
    } catch {
      // A read-only file is as its owner provided it.
    }
  }

  #keepCopy(text: string): void {
    if (this.#copy === undefined) return;
    try {
      replaceFile(this.#copy, text, { mode: 0o600, lasting: true });
    } catch {
      // A disk that refuses is reported elsewhere.
    }
  }

  /** Loads the file; a problem is a text for the person who wrote it. */
  load(): { definition: Definition } | { problem: string } {
    let bytes: Uint8Array;
    try {
      bytes = readFileSync(this.path);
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
    const { definition, diagnostics } = loadDefinition(decoded.text, {
      file: this.path,
      inForce: true,
    });
    return definition === undefined
      ? { problem: renderDiagnostics(diagnostics, decoded.text, { file: this.path }) }
      : { definition };
  }

  /** As it was committed, if it was: without what Windows put around it. */
  #text(): string {
    const bytes = readFileSync(this.path);
    return decodeDefinition(bytes).text ?? bytes.toString();
  }

  /** Whether the file is another text than the one that was committed last; false before any was. */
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

  /** A text that somebody wrote and the cluster never took, until that file is gone. */
  get keptAs(): string | undefined {
    return this.#kept !== undefined && existsSync(this.#kept) ? this.#kept : undefined;
  }

  /**
   * The node goes by this committed text until it hears which is the newest. The file is left alone;
   * returns whether it holds another text.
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
   * Puts the newest committed text in place. A text that was never committed is kept beside it, because
   * someone wrote it; returns where, and what it would have changed. `edited`: the file is left alone,
   * since it was edited from just this text. One of the `earlier` committed texts is not an edit: it
   * may come from a backup or a system image.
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
    // It may hold passwords, and what mode it has on the other nodes is not known here.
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

/** A file with secrets is not for all users. A mode such as 0640 was chosen for a group, and stays. */
function modeFor(text: string, mode: number): number {
  return (mode & 0o007) !== 0 && hasSecrets(text) ? mode & 0o700 : mode;
}

/** Whether `paceline config apply` turns the written text into the committed one. */
function commitsAs(written: string, committed: string): boolean {
  return written === committed || keepAddressNames(written, committed) === committed;
}

/** What a text that was not applied would change in the committed one, in a few lines. */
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
