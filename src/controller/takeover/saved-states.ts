import { recordOf, recordsOf, reportOf } from "../../cib/record-access.ts";
import type { Notice } from "../../cib/record-codecs.ts";
import { RECORDS } from "../../cib/records.ts";
import { note } from "../../core/note.ts";
import { warning } from "../../health/warning.ts";
import { savedStateDirectory } from "../../model/cluster/saved-state.ts";
import type { StatusWarning } from "../../model/reports/status-report.ts";
import { isDc, type NodeFacts } from "../contracts/node-facts.ts";
import { fail, notQuorate, ok, type Respond } from "../contracts/replies.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { ReplicatedCib } from "../definition/replicated-cib.ts";
import type { CollectedStatus } from "../state/collected-status.ts";

/** The files contain the rest. */
const CHANGES_SHOWN = 8;

/**
 * Reports the states that nodes saved when they yielded, until an operator acknowledges them. A node
 * publishes a notice with its status. The DC copies it into the CIB, so that it outlasts the node.
 */
export class SavedStates {
  readonly #stateDir: string;
  readonly #published = new Map<number, Notice>();

  constructor(stateDir: string) {
    this.#stateDir = stateDir;
  }

  reconcile(node: ThisNode, store: ReplicatedCib, status: CollectedStatus): void {
    for (const state of store.savedStates) {
      const { id, changes } = state;
      if (recordOf(node.cib, RECORDS.setAside.of(id), node.self) === "acknowledged") {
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
        node.records.write(RECORDS.setAside.of(notice.id), name, [notice]);
      }
    }
  }

  #publish(node: ThisNode): void {
    node.records.publish(RECORDS.ownSetAside, [...this.#published.values()]);
  }
}

function unrecorded(node: NodeFacts, status: CollectedStatus, name: string): Notice[] {
  const notices = reportOf(status.get(name)?.attributes, RECORDS.ownSetAside) ?? [];
  return notices.filter(
    ({ id }) => recordOf(node.cib, RECORDS.setAside.of(id), name) === undefined,
  );
}

function openNotices(node: NodeFacts, status: CollectedStatus, name: string): Notice[] {
  const records = [...recordsOf(node.cib, RECORDS.setAside, name).values()];
  return [
    ...records.flatMap((each) => (each === "acknowledged" ? [] : each)),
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
    node.records.propose(RECORDS.setAside.of(notice.id), name, "acknowledged", (result) =>
      result.ok ? acknowledge(rest) : respond(fail(result.code, result.message)),
    );
  };
  if (!isDc(node)) respond(notQuorate());
  else if (notices.length === 0) {
    respond(
      fail("NOT_WAITING", `${name} has no saved state to acknowledge`, "see `paceline status`"),
    );
  } else acknowledge(notices);
}
