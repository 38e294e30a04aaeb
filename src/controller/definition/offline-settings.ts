import { withStoppedValues } from "../../config/edit/stopped-values.ts";
import { note } from "../../core/note.ts";
import type { NodeSettings } from "../../model/definition/definition.ts";
import {
  offlineAttribute,
  STOPPED_PATHS,
  type StoppedPath,
  type StoppedValues,
  stoppedValue,
} from "../../model/definition/stopped-settings.ts";
import { isDc } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { CollectedStatus } from "../state/collected-status.ts";

/** The transient attribute of a node that uses the addresses in its own file: `moved-nodes.ts`. */
export const MOVED_ADDRESSES = "#offline-addresses";

/** Whether all members have reported that they were started with this value. */
export function isUsedByAll(status: CollectedStatus, path: StoppedPath, value: string): boolean {
  const used = status
    .memberNames()
    .map((name) => status.get(name)?.attributes[offlineAttribute(path)]);
  return used.length > 0 && used.every((each) => each === value);
}

/**
 * Settings that were changed while the daemon was stopped. Each node reports those that differ from the definition,
 * and the DC commits a value once all members use it.
 */
export class OfflineSettings {
  readonly #values: readonly (readonly [StoppedPath, string])[];
  readonly #reported = new Map<string, string | undefined>();
  /** The term and the base version of the last proposal. */
  #proposed = "";

  constructor(values: StoppedValues) {
    this.#values = STOPPED_PATHS.flatMap((path) => {
      const value = values[path];
      return value === undefined ? [] : [[path, value] as const];
    });
  }

  reconcile(
    node: ThisNode,
    status: CollectedStatus,
    moved: readonly NodeSettings[] | undefined,
  ): void {
    this.#report(
      node,
      MOVED_ADDRESSES,
      moved?.find(({ name }) => name === node.self)?.addresses.join(" "),
    );
    for (const [path, value] of this.#values) {
      const differs = stoppedValue(node.definition, path) !== value;
      const isNew = this.#report(node, offlineAttribute(path), differs ? value : undefined);
      if (differs && isNew) {
        const message = `this node uses ${path}=${value}, which was set while it was stopped; the other nodes need the same value`;
        node.out.push(note("info", "offline-setting", message));
      }
      if (differs && isDc(node) && isUsedByAll(status, path, value))
        this.#commit(node, path, value);
    }
  }

  /** Returns true if the value has changed. */
  #report(node: ThisNode, name: string, value: string | undefined): boolean {
    if (this.#reported.get(name) === value) return false;
    this.#reported.set(name, value);
    node.events.add("lrm", { kind: "set-attribute", name, value });
    return true;
  }

  #commit(node: ThisNode, path: StoppedPath, value: string): void {
    const base = node.cib.definition;
    const attempt = `${node.by?.term} ${base?.version}`;
    if (base === undefined || attempt === this.#proposed) return;
    this.#proposed = attempt;
    const warn = (reason: string): void => {
      const hint = "write it into cluster.yaml, and run: paceline config apply";
      const message = `cannot commit ${path}=${value}: ${reason}`;
      node.out.push(note("warn", "offline-setting", message, { hint }));
    };
    const text = withStoppedValues(base.text, { [path]: value });
    if (text === undefined) {
      warn("the layout of the definition cannot be edited");
      return;
    }
    const command = {
      kind: "apply-definition",
      text,
      author: node.self,
      comment: `config set-offline ${path}`,
      at: node.wall(),
      nodes: node.definition.nodes.map(({ name }) => name),
      baseVersion: base.version,
    } as const;
    node.events.propose(command, (result) => {
      if (!result.ok && result.code !== "VERSION_CONFLICT") warn(result.message);
    });
  }
}
