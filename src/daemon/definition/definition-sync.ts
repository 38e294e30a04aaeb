import type { Logger } from "pino";
import type { NodeOutput } from "../../controller/contracts/node-io.ts";
import { fail } from "../../controller/contracts/replies.ts";
import type { ControlFailure, ControlRequest } from "../../model/reports/control.ts";
import type { DefinitionFile } from "./definition-file.ts";
import type { EditedFile } from "./edited-file.ts";

type Committed = Extract<NodeOutput, { kind: "definition" }> & {
  readonly history: readonly { readonly text: string }[];
};

const RETRY_MS = 5_000;

/** Keeps cluster.yaml at the committed definition, and keeps an outdated file from being applied. */
export class DefinitionSync {
  readonly #file: DefinitionFile;
  readonly #edits: Pick<EditedFile, "found">;
  readonly #log: Logger;
  #last: Committed | undefined;
  #retry: NodeJS.Timeout | undefined;

  constructor(file: DefinitionFile, edits: Pick<EditedFile, "found">, log: Logger) {
    this.#file = file;
    this.#edits = edits;
    this.#log = log;
  }

  update(committed: Committed): void {
    const { text, version, isCurrent } = committed;
    this.#last = committed;
    clearTimeout(this.#retry);
    if (isCurrent) this.#write(committed);
    else if (this.#file.expect(text)) {
      const message = `${this.#file.path} differs from definition ${version}, the last one known to be in force: this node uses that one until it hears from the cluster, and does not change the file`;
      this.#log.info({ event: "definition-differs", version }, message);
    }
  }

  /** The request to pass on, or a refusal if it would undo changes that the file has missed. */
  guard(request: ControlRequest): ControlRequest | ControlFailure {
    if (request.method !== "config-apply" || this.#last === undefined) return request;
    if (request.baseVersion !== undefined || request.dryRun === true) return request;
    const { version, text, isCurrent } = this.#last;
    if (!isCurrent && request.text === text) return { ...request, baseVersion: version };
    if (!this.#file.isOutdated(request.text)) return request;
    return fail(
      "VERSION_CONFLICT",
      `${this.#file.path} could not be updated to version ${version}, so applying its text would undo changes: nothing was changed`,
      `make the file replaceable; or to apply this text anyway, add: --base ${version}`,
    );
  }

  #write(committed: Committed, isRetry = false): void {
    const { text, version, history } = committed;
    const { path } = this.#file;
    const stamp = new Date().toISOString().replace(/[:.]/g, "-");
    const earlier = history.map((each) => each.text);
    const { edited, kept, problem } = this.#file.replace(text, stamp, earlier);
    if (edited) this.#edits.found(version);
    else if (problem !== undefined) {
      this.#retry = setTimeout(() => this.#write(committed, true), RETRY_MS).unref();
      if (isRetry) return;
      this.#log.error({ event: "definition-file", version }, `cannot write ${path}: ${problem}`);
    } else if (kept !== undefined) {
      const changes = kept.changes.map((each) => `\n  ${each}`).join("");
      this.#log.warn(
        { event: "definition-replaced", version, keptAs: kept.as },
        `definition ${version} of the cluster is now in ${path}. The previous text was not applied, and is kept as ${kept.as}. It would change:${changes}`,
      );
    } else this.#log.info({ event: "definition", version }, `definition ${version} is in force`);
  }
}
