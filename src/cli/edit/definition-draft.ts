import { notEditable } from "../../config/edit/edit-error.ts";
import { patchDefinition, readPlain } from "../../config/edit/patch-definition.ts";
import { loadDefinition } from "../../config/load-definition.ts";
import type { PlainMap } from "../../config/write/flow-text.ts";
import type { Definition } from "../../model/definition/definition.ts";

const LAYOUT = "this command cannot edit the definition's YAML layout";

/** A definition that a command edits. The command changes `values`, and `save` changes the text to match. */
export class DefinitionDraft {
  values: PlainMap;
  readonly original: Definition;
  #text: string;

  /** A `batch` is a file that later commands complete, so it need not be fit to run. */
  constructor(text: string, kind: "in-force" | "batch" = "in-force") {
    const values = readPlain(text);
    const definition =
      kind === "batch" ? loadBatch(text) : loadDefinition(text, { inForce: true }).definition;
    if (!values || !definition)
      throw notEditable("this release cannot read the definition in force");
    this.values = values;
    this.original = definition;
    this.#text = text;
  }

  /** Continues with a text that was edited directly; undefined means that such an edit failed. */
  replace(text: string | undefined): void {
    const values = readPlain(text ?? "");
    if (text === undefined || values === undefined) throw notEditable(LAYOUT);
    this.#text = text;
    this.values = values;
  }

  /** Call this between changing items of a list and removing others, so that comments stay with their items. */
  save(): string {
    const text = patchDefinition(this.#text, this.values);
    if (text === undefined) throw notEditable(LAYOUT);
    this.#text = text;
    return text;
  }
}

export function loadBatch(text: string): Definition | undefined {
  return (
    loadDefinition(text, { inForce: true }).definition ??
    loadDefinition(text, { inForce: true, simulation: true }).definition
  );
}
