import { type Note, note } from "../core/note.ts";
import { quorumWords } from "../model/text/quorum-words.ts";
import type { LostNode, View } from "./view.ts";

const LOST: Readonly<Record<LostNode["reason"], string>> = {
  silent: "is lost: it is silent",
  stuck: "is lost: its daemon hangs",
  cut: "is no longer a member: not all members hear each other",
  left: "has left",
  restarted: "has restarted its daemon",
};

/** The log lines for a view change. `broken` lists the pairs that do not hear each other. */
export function viewNotes(
  before: View | undefined,
  view: View,
  broken: readonly (readonly string[])[],
): Note[] {
  const notes = view.lost.map(lostNote);
  for (const node of view.joined) {
    notes.push(note("info", "member-joined", `${node} joined`, { node }));
  }
  const nodes = view.evicted.filter((node) => !before?.evicted.includes(node));
  if (nodes.length > 0) {
    const pairs = broken.map((pair) => pair.join(" and ")).join(", ");
    const cause =
      pairs === "" ? "not all nodes hear each other" : `${pairs} do not hear each other`;
    notes.push(
      note("warn", "member-evicted", `left out: ${nodes.join(", ")} (${cause})`, { nodes }),
    );
  }
  if (view.isWaiting && !before?.isWaiting) {
    const message =
      "the other nodes have quorum without this node: it waits until it has contact with all of them";
    notes.push(note("warn", "waiting-outside", message));
  }
  const { quorate } = view.quorum;
  const explanation = quorumWords(view.quorum);
  if (before !== undefined && quorumWords(before.quorum) === explanation) return notes;
  const isWorse = before?.quorum.quorate === true && !quorate;
  const [event, words] = quorate ? ["quorum", "quorum"] : ["no-quorum", "no quorum"];
  notes.push(note(isWorse ? "warn" : "info", event!, `${words}: ${explanation}`));
  return notes;
}

function lostNote({ node, reason }: LostNode): Note {
  const isExpected = reason === "left" || reason === "restarted";
  const level = isExpected ? "info" : "warn";
  return note(level, "member-lost", `${node} ${LOST[reason]}`, { node, reason });
}
