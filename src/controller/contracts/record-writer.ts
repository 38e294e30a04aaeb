import {
  isRecorded,
  type Owner,
  type Permanent,
  type Reported,
  recordCommand,
  textOf,
} from "../../cib/record-access.ts";
import type { RecordRow } from "../../cib/record-row.ts";
import type { Cib, CibResult } from "../../model/cluster/cib.ts";
import type { EventQueue } from "./node-events.ts";

interface WritingNode {
  readonly cib: Cib;
  readonly events: EventQueue;
}

/** Writes the records of `cib/records.ts` for all parts of a node. An undefined value removes a record. */
export class RecordWriter {
  readonly #node: WritingNode;
  readonly #open = new Set<string>();
  readonly #published = new Map<string, string | undefined>();

  constructor(node: WritingNode) {
    this.#node = node;
  }

  /**
   * On the DC: proposes a value that the CIB lacks. It does nothing while an earlier `write` of the record is open,
   * so the caller must repeat the call until the value is recorded.
   */
  write<Value, In extends Permanent>(
    record: RecordRow<Value, In>,
    owner: Owner<In>,
    value: NoInfer<Value> | undefined,
  ): void {
    if (isRecorded(this.#node.cib, record, owner, value) || this.isOpen(record, owner)) return;
    const key = keyOf(record, owner);
    this.#open.add(key);
    this.propose(record, owner, value, () => this.#open.delete(key));
  }

  isOpen<In extends Permanent>(record: RecordRow<unknown, In>, owner: Owner<In>): boolean {
    return this.#open.has(keyOf(record, owner));
  }

  /** On the DC: proposes a value once, regardless of the CIB and of open proposals. */
  propose<Value, In extends Permanent>(
    record: RecordRow<Value, In>,
    owner: Owner<In>,
    value: NoInfer<Value> | undefined,
    done: (result: CibResult) => void = () => undefined,
  ): void {
    this.#node.events.propose(recordCommand(record, owner, value), done);
  }

  /** Sets a transient record of this node if the value differs from the last one. Returns whether it does. */
  publish<Value>(
    record: RecordRow<Value, "transient">,
    value: NoInfer<Value> | undefined,
  ): boolean {
    const { name } = record;
    const text = textOf(record, value);
    if (this.#published.get(name) === text) return false;
    this.#published.set(name, text);
    this.#node.events.add("lrm", { kind: "set-attribute", name, value: text });
    return true;
  }

  /** Like `publish`, but compares with the node's own attributes, and so also undoes a client's change. */
  enforce<Value>(
    record: RecordRow<Value, "transient">,
    value: NoInfer<Value> | undefined,
    own: Reported,
  ): void {
    this.#published.set(record.name, own?.[record.name]);
    this.publish(record, value);
  }

  /** Removes transient records of this node in one change, whoever has set them. */
  withdraw(...records: RecordRow<unknown, "transient">[]): void {
    for (const { name } of records) this.#published.delete(name);
    const changes = records.map(({ name }) => ({ name, value: undefined }));
    this.#node.events.add("lrm", { kind: "set-attributes", changes });
  }
}

function keyOf({ name }: RecordRow<unknown>, owner = ""): string {
  return `${owner} ${name}`;
}
