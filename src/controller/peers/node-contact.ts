import { openFencing } from "../../cib/away-nodes.ts";
import type { Instant, Millis } from "../../core/units.ts";
import type { Membership } from "../../membership/membership.ts";
import type { PeerEvent } from "../../model/cluster/peer.ts";
import type { Contact } from "../../model/reports/status-codes.ts";
import type { NodeFacts } from "../contracts/node-facts.ts";
import type { CollectedStatus } from "../state/collected-status.ts";
import type { LinkTable } from "./link-table.ts";

/** Messaging tells of it every ten seconds while such frames arrive. */
const UNREADABLE_MS: Millis = 30_000;

type Down = Extract<PeerEvent, { kind: "peer-down" }>;
type Unreadable = Extract<PeerEvent, { kind: "unreadable" }>;

/** How nodes went silent, as this node heard it itself. */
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

/** What this node hears of one that is no member: the one reason, seen from here, why it is none. */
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

/** Nothing is heard of it now. */
const GONE: ReadonlySet<Contact["code"]> = new Set(["NEVER", "SILENT", "CRASHED"]);

/** For the status. `isBack`: it was started again since it had left or was fenced. */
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
