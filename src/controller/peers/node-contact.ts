import { openFencing } from "../../cib/away-nodes.ts";
import type { Instant, Millis } from "../../core/units.ts";
import type { Membership } from "../../membership/membership.ts";
import type { PeerEvent } from "../../model/cluster/peer.ts";
import type { Contact } from "../../model/reports/status-codes.ts";
import type { NodeFacts } from "../contracts/node-facts.ts";
import type { CollectedStatus } from "../state/collected-status.ts";
import type { LinkTable } from "./link-table.ts";

/** Messaging repeats the `unreadable` event every ten seconds while such frames arrive. */
const UNREADABLE_MS: Millis = 30_000;

type Down = Extract<PeerEvent, { kind: "peer-down" }>;
type Unreadable = Extract<PeerEvent, { kind: "unreadable" }>;

/** Records how each peer fell silent, as observed by this node. */
export class LastContacts {
  /** When this node began to listen. */
  readonly since: Instant;
  readonly #downs = new Map<string, Down>();
  readonly #unreadable = new Map<string, Unreadable>();

  constructor(since: Instant) {
    this.since = since;
  }

  take(event: PeerEvent): void {
    if (event.kind === "unreadable") this.#unreadable.set(event.node, event);
    if (event.kind === "peer-down") this.#downs.set(event.node, event);
    if (event.kind !== "peer-up") return;
    this.#downs.delete(event.node);
    this.#unreadable.delete(event.node);
  }

  down(node: string): Down | undefined {
    return this.#downs.get(node);
  }

  unreadable(node: string, now: Instant): Unreadable | undefined {
    const told = this.#unreadable.get(node);
    return told === undefined || now - told.at > UNREADABLE_MS ? undefined : told;
  }
}

interface ContactSources {
  readonly membership: Membership;
  readonly links: LinkTable;
  readonly lastContacts: LastContacts;
}

/** The reason, as seen from this node, why another node is not a member. */
export function contactOf(
  node: NodeFacts,
  { membership, links, lastContacts }: ContactSources,
  name: string,
): Contact {
  const { now } = node;
  const alive = membership.contactWith(now, name);
  if (alive !== undefined) return alive;
  const down = lastContacts.down(name);
  if (down?.reason === "stuck") return { code: "HANGS" };
  const unreadable = lastContacts.unreadable(name, now);
  if (unreadable !== undefined) return { code: "UNREADABLE", cause: unreadable.cause };
  const elsewhere = links.elsewhereNow(name, node.wall());
  if (elsewhere !== undefined) return { code: "ELSEWHERE", address: elsewhere };
  if (down === undefined) {
    return { code: "NEVER", by: node.self, forMs: Math.round(now - lastContacts.since) };
  }
  const agoMs = Math.max(0, Math.round(now - down.lastHeard));
  return { code: down.isCrashed === true ? "CRASHED" : "SILENT", agoMs };
}

/** The states in which no frames arrive from the node. */
const GONE: ReadonlySet<Contact["code"]> = new Set(["NEVER", "SILENT", "CRASHED"]);

/** Whether frames of a non-member arrive here or at another member. */
export function showsLife(node: NodeFacts, peers: ContactSources, name: string): boolean {
  return !GONE.has(contactOf(node, peers, name).code);
}

/**
 * The contact for the status report. `isBack` means that the node restarted after it left or was
 * fenced.
 */
export function contactReport(
  node: NodeFacts,
  peers: ContactSources,
  status: CollectedStatus,
  name: string,
): { readonly contact: Contact; readonly isBack: boolean } {
  const { incarnations } = node;
  const contact = contactOf(node, peers, name);
  const ended = [
    status.goodbye(name),
    node.cib.departures?.find((each) => each.node === name)?.incarnation,
    openFencing(node.cib.fencing, name)?.incarnation,
  ].filter((incarnation) => incarnation !== undefined);
  const isLater = ended.length > 0 && (incarnations.get(name) ?? 0) > Math.max(...ended);
  return { contact, isBack: isLater || !GONE.has(contact.code) };
}
