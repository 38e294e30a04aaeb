import { reportOf } from "../../cib/record-access.ts";
import { RECORDS } from "../../cib/records.ts";
import { withStoppedValues } from "../../config/edit/stopped-values.ts";
import { note } from "../../core/note.ts";
import {
  STOPPED_PATHS,
  type StoppedPath,
  type StoppedValues,
  stoppedValue,
} from "../../model/definition/stopped-settings.ts";
import { isDc } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { CollectedStatus } from "../state/collected-status.ts";
import type { ActiveDefinition } from "./active-definition.ts";

/** Whether all members have reported that they were started with this value. */
export function isUsedByAll(status: CollectedStatus, path: StoppedPath, value: string): boolean {
  const used = status
    .memberNames()
    .map((name) => reportOf(status.get(name)?.attributes, RECORDS.offlineSetting.of(path)));
  return used.length > 0 && used.every((each) => each === value);
}

/**
 * Settings that were changed while the daemon was stopped. Each node reports those that differ from the definition,
 * and the DC commits a value once all members use it.
 */
export class OfflineSettings {
  readonly #node: ThisNode;
  readonly #status: CollectedStatus;
  readonly #active: ActiveDefinition;
  readonly #values: readonly (readonly [StoppedPath, string])[];
  /** The term and the base version of the last proposal. */
  #proposed = "";

  constructor(
    node: ThisNode,
    status: CollectedStatus,
    active: ActiveDefinition,
    values: StoppedValues,
  ) {
    this.#node = node;
    this.#status = status;
    this.#active = active;
    this.#values = STOPPED_PATHS.flatMap((path) => {
      const value = values[path];
      return value === undefined ? [] : [[path, value] as const];
    });
  }

  reconcile(): void {
    const node = this.#node;
    const { moved } = this.#active;
    const own = moved?.find(({ name }) => name === node.self);
    node.records.publish(RECORDS.movedAddresses, own?.addresses);
    for (const [path, value] of this.#values) {
      const differs = stoppedValue(node.definition, path) !== value;
      const isNew = node.records.publish(
        RECORDS.offlineSetting.of(path),
        differs ? value : undefined,
      );
      if (differs && isNew) {
        const message = `this node uses ${path}=${value}, which was set while it was stopped; the other nodes need the same value`;
        node.out.push(note("info", "offline-setting", message));
      }
      if (differs && isDc(node) && isUsedByAll(this.#status, path, value))
        this.#commit(path, value);
    }
  }

  #commit(path: StoppedPath, value: string): void {
    const node = this.#node;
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
