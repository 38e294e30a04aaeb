import { agentRecords, outdatedRecords, presentRecordName } from "../../cib/agent-records.ts";
import { note } from "../../core/note.ts";
import type { NodeMessage } from "../contracts/node-message.ts";
import type { ThisNode } from "../contracts/this-node.ts";

export type FormerRecords = Extract<NodeMessage, { t: "former-records" }>;

/**
 * Ends the doubt about the agents' records when the other node of a pair has yielded, so that a database
 * that waited for it loses nothing. A record cannot change while it is marked. If it has been marked
 * since the two histories forked, the peer's value is therefore the latest. If this fails, the mark
 * stays and an operator decides.
 */
export function restoreRecords(node: ThisNode, { takeovers, changed }: FormerRecords): void {
  if (node.definition.nodes.filter(({ votes }) => votes > 0).length !== 2) return;
  const own = agentRecords(node.cib);
  const theirs = new Map(
    Object.entries(changed ?? {}).map(([name, value]) => [
      presentRecordName(node.cib, name),
      value,
    ]),
  );
  const marks = outdatedRecords(node.cib);
  for (const [name, takeover] of marks) {
    if (!takeovers.includes(takeover)) continue;
    const expected = own.get(name) ?? "";
    const isTheirs = changed !== undefined && takeover === takeovers[0];
    // The peer may have renamed the resource, and changed the record under that name.
    if (isTheirs && !theirs.has(name) && [...theirs.keys()].some((each) => !own.has(each)))
      continue;
    const swap = {
      expected,
      value: isTheirs ? (theirs.get(name) ?? "") : expected,
      isChoice: true,
    };
    node.events.add("requests", {
      kind: "handle",
      request: { method: "record", name, swap },
      respond: (reply) => {
        const result = reply.ok ? "is current again" : `may still be outdated: ${reply.message}`;
        node.out.push(
          note(reply.ok ? "info" : "warn", "record-restored", `the record ${name} ${result}`),
        );
      },
    });
  }
}
