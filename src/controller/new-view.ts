import type { Note } from "../core/note.ts";
import type { MembershipOutput } from "../membership/membership-io.ts";
import type { LostNode, View } from "../membership/view.ts";
import { loggedFact } from "../model/text/timeline-words.ts";
import type { NodeFacts } from "./contracts/node-facts.ts";
import { updateOutdatedPeers } from "./definition/definition-gossip.ts";
import { withdrawForRejoined } from "./fencing/fencing-withdrawal.ts";
import { peerGraceMs } from "./grace/grace-agreement.ts";
import type { NodeParts } from "./node-parts.ts";
import { beginReleaseWaits } from "./peers/release-waits.ts";
import {
  awaitReturn,
  excuseLoss,
  hasAnnouncedRestart,
  reconcileRestarts,
  unlessAnnounced,
} from "./peers/restart-grace.ts";
import { noteReunions } from "./peers/short-reunions.ts";
import { leftActiveOn } from "./planning/left-active.ts";

/** Carries out the outputs of the membership. */
export function fromMembership(parts: NodeParts, outputs: readonly MembershipOutput[]): void {
  const { node } = parts;
  for (const output of outputs) {
    if (output.kind === "view") newView(parts, output.view);
    else if (output.kind === "advertise")
      parts.peers.advert.setView(output.viewId, output.quorate, output.seats);
    else node.out.push(output.kind === "note" ? adjustMembershipNote(parts, output) : output);
  }
}

/** Adjusts the level and text of a log entry. Losing peers after our own goodbye is expected. */
function adjustMembershipNote({ node, leadership, peers }: NodeParts, entry: Note): Note {
  if (leadership.leave.saidGoodbye) return { ...entry, level: "debug" };
  return unlessAnnounced(peers.restarts, asSilent(node, entry));
}

/** Adds the grace period, which the membership does not know, to the log entry of a loss. */
function asSilent(node: NodeFacts, entry: Note): Note {
  if (entry.event !== "member-lost" || entry.level !== "warn") return entry;
  const { node: name, reason } = entry.fields as Pick<LostNode, "node" | "reason">;
  const graceMs = peerGraceMs(node, name);
  if (graceMs === 0 || reason === "left" || reason === "restarted") return entry;
  return loggedFact(
    "warn",
    entry.event,
    { code: "NODE_LOST", node: name, reason, graceMs },
    { ...entry.fields, graceMs },
  ).note;
}

function newView(parts: NodeParts, view: View): void {
  const { node, peers, fencing } = parts;
  const { coordinator, executor, failbacks, announcing } = parts.planning;
  const { status } = coordinator;
  const before = node.view;
  peers.view = view;
  parts.grace.viewed(node, before, view);
  peers.lostQuorum.viewed(node.now, view.quorum.quorate);
  node.incidents.timeline.lacksQuorum = !view.quorum.quorate;
  // From now on this node may run resources, so it must react to a loss of quorum at once.
  if (view.quorum.quorate && view.peers.length > 0) {
    peers.listening.end(node.now);
  }
  const members = node.members();
  failbacks.viewed(
    view.lost.map((lost) => lost.node),
    view.quorum.quorate,
  );
  for (const lost of view.lost) {
    node.events.add("member", { kind: "node-lost", node: lost.node });
    if (lost.reason === "left") {
      node.events.add("cib", { kind: "peer-dismissed", node: lost.node, why: "left" });
    }
    const isExcused = excuseLoss(node, peers.restarts, lost);
    if (lost.reason === "restarted") awaitReturn(node, peers.restarts, lost.node, lost.incarnation);
    if (isExcused) continue;
    const active = leftActiveOn(node, status, lost.node).map(({ resource }) => resource);
    node.incidents.lost(lost, node.wall(), node.now, active, peerGraceMs(node, lost.node));
  }
  node.events.add("cib", { kind: "peers", alive: view.peers });
  status.setMembers(members);
  for (const lost of view.lost) {
    if (lost.reason === "left") status.setGoodbye(lost.node, lost.incarnation);
  }
  if (before !== undefined && view.joined.length > 0) {
    if (!view.joined.every((name) => hasAnnouncedRestart(peers.restarts, name)))
      parts.definition.active.resumeBalancing();
    announcing.joined();
    parts.host.addresses.announcer.request(node.now, "join");
  }
  beginReleaseWaits(node, peers.releaseWaits, view);
  noteReunions(node, peers.reunions, status, executor.lastChangeAt, view);
  withdrawForRejoined(node, fencing, view.joined);
  fencing.fencedPeers.joined(view.joined);
  reconcileRestarts(node, peers.restarts, view);
  fencing.departures.update();
  updateOutdatedPeers(node, peers.membership, parts.definition.news);
  const lost = [...peers.viewNews.lost, ...view.lost.map((each) => each.node)];
  peers.viewNews = { hasChanged: true, lost };
  node.out.push({ kind: "changed" });
}
