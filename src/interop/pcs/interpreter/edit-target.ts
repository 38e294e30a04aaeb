import type { Plain, PlainMap } from "../../../config/write/flow-text.ts";
import type { XmlElement } from "../../../core/xml/xml-element.ts";
import type { Definition } from "../../../model/definition/definition.ts";
import type { PcsArguments } from "./pcs-arguments.ts";

/** The definition that the interpreter edits: that of a cluster, or the empty one that an import fills. */
export interface EditTarget {
  readonly values: PlainMap;
  /**
   * The definition before the command. An import has none: it describes a Pacemaker cluster, in which
   * fence devices are resources and operations have the defaults of pcs.
   */
  readonly original?: Definition;
  /** Called between changing items of a list and removing others, so that comments stay with their items. */
  save(): void;
  /** Tells the user that a part of the command has no effect. */
  note(text: string): void;
  /** Completes the name of an agent that lacks its class or provider. */
  agentName(given: string): string;
  /** Called for each resource, constraint and fencing level that a command states. */
  onEntry?(entry: Plain, element?: XmlElement): void;
  /** Called before a node is looked up. */
  onNode?(name: string): void;
}

/** Checks its arguments first, because an import continues after a refused command. */
export type EditCommand = (target: EditTarget, command: PcsArguments) => void;
