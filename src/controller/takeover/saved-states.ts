import { has, isText, listOf } from "../../core/json-fields.ts";
import { note } from "../../core/note.ts";
import { warning } from "../../health/warning.ts";
import { savedStateDirectory } from "../../model/cluster/saved-state.ts";
import type { StatusWarning } from "../../model/reports/status-report.ts";
import { isDc, type NodeFacts } from "../contracts/node-facts.ts";
import { fail, notQuorate, ok, type Respond } from "../contracts/replies.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { ReplicatedCib } from "../definition/replicated-cib.ts";
import type { CollectedStatus } from "../state/collected-status.ts";
import { RecordWriter, recorded } from "../state/node-records.ts";

/** A transient attribute: a node's notices as JSON. */
const NOTICES = "#fencing-set-aside";
/** The prefix of permanent node attributes: one notice each, or `ACKNOWLEDGED`. */
const RECORD = "#fencing-set-aside-";
const ACKNOWLEDGED = "acknowledged";

/** The files contain the rest. */
const CHANGES_SHOWN = 8;

interface Notice {
  readonly id: string;
  readonly directory: string;
  readonly changes: readonly string[];
}

const areNotices = listOf(has({ id: isText, directory: isText, changes: listOf(isText) }));

/**
 * Reports the states that nodes saved when they yielded, until an operator acknowledges them. A node
 * publishes a notice with its status. The DC copies it into the CIB, so that it outlasts the node.
 */
export class SavedStates {
  readonly #stateDir: string;
  readonly #writer = new RecordWriter();
  readonly #published = new Map<number, Notice>();

  constructor(stateDir: string) {
    this.#stateDir = stateDir;
  }

  settle(node: ThisNode, store: ReplicatedCib, status: CollectedStatus): void {
    for (const state of store.savedStates) {
      const { id, changes } = state;
      if (recorded(node, node.self, RECORD + id) === ACKNOWLEDGED) {
        store.forgetSavedState(id);
        this.#published.delete(id);
        this.#publish(node);
      } else if (!this.#published.has(id)) {
        const directory = savedStateDirectory(this.#stateDir, id);
        const more = changes.length - CHANGES_SHOWN;
        const shown = [...changes.slice(0, CHANGES_SHOWN), ...(more > 0 ? [`${more} more`] : [])];
        const notice = { id: String(id), directory, changes: shown };
        const { message, hint } = noticeWarning(node.self, notice);
        node.out.push({ kind: "set-aside", directory, state });
        node.out.push(note("warn", "state-set-aside", message, { hint }));
        this.#published.set(id, notice);
        this.#publish(node);
      }
    }
    for (const name of isDc(node) ? node.members().keys() : []) {
      for (const notice of unrecorded(node, status, name)) {
        this.#writer.write(node, name, RECORD + notice.id, JSON.stringify([notice]));
      }
    }
  }

  #publish(node: ThisNode): void {
    const notices = [...this.#published.values()];
    const value = notices.length === 0 ? undefined : JSON.stringify(notices);
    node.events.add("lrm", { kind: "set-attribute", name: NOTICES, value });
  }
}

function parseNotices(text: string | undefined): Notice[] {
  if (text === undefined || text === ACKNOWLEDGED) return [];
  try {
    const parsed: unknown = JSON.parse(text);
    return areNotices(parsed) ? (parsed as Notice[]) : [];
  } catch {
    // Any agent can set an attribute.
    return [];
  }
}

function unrecorded(node: NodeFacts, status: CollectedStatus, name: string): Notice[] {
  const notices = parseNotices(status.get(name)?.attributes[NOTICES]);
  return notices.filter(({ id }) => recorded(node, name, RECORD + id) === undefined);
}

function openNotices(node: NodeFacts, status: CollectedStatus, name: string): Notice[] {
  const records = (node.cib.attributes ?? []).filter(
    (each) => each.node === name && each.name.startsWith(RECORD),
  );
  return [
    ...records.flatMap(({ value }) => parseNotices(value)),
    ...unrecorded(node, status, name),
  ];
}

function noticeWarning(node: string, { directory, changes }: Notice): StatusWarning {
  return warning("STATE_SET_ASIDE", { node, directory, changes }, { node });
}

export function savedStateWarnings(node: NodeFacts, status: CollectedStatus): StatusWarning[] {
  return node.definition.nodes.flatMap(({ name }) =>
    openNotices(node, status, name).map((notice) => noticeWarning(name, notice)),
  );
}

/** Handles `paceline node acknowledge` on the DC. The files stay. */
export function acknowledgeState(
  node: ThisNode,
  status: CollectedStatus,
  { node: name, author }: { readonly node: string; readonly author: string },
  respond: Respond,
): void {
  const notices = openNotices(node, status, name);
  const acknowledge = ([notice, ...rest]: readonly Notice[]): void => {
    if (notice === undefined) {
      const message = `${author} acknowledged the state that ${name} set aside`;
      node.out.push(note("info", "state-acknowledged", message, { author }));
      respond(ok({ node: name, directories: notices.map(({ directory }) => directory) }));
      return;
    }
    node.events.propose(
      { kind: "set-attribute", node: name, name: RECORD + notice.id, value: ACKNOWLEDGED },
      (result) => (result.ok ? acknowledge(rest) : respond(fail(result.code, result.message))),
    );
  };
  if (!isDc(node)) respond(notQuorate());
  else if (notices.length === 0) {
    respond(
      fail("NOT_WAITING", `${name} has no saved state to acknowledge`, "see `paceline status`"),
    );
  } else acknowledge(notices);
}
