import { openFencing } from "../../cib/away-nodes.ts";
import type { NodeFacts } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { Coordinator } from "../planning/coordinator.ts";
import { staysActive } from "../planning/stays-active.ts";
import { recordedWatchdog, WATCHDOG_ATTRIBUTE, watchdogWait } from "../settings/fencer-settings.ts";
import type { CollectedStatus } from "../state/collected-status.ts";
import { type RecordWriter, recorded } from "../state/node-records.ts";

/** A transient attribute: the node's boot id. */
export const BOOT_ID = "#fencing-boot-id";
/** A permanent attribute: the boot id, and the first incarnation that was a member in that boot. */
const BOOT_RECORD = "#fencing-joined-in";
/** A transient attribute: the path of a watchdog device that another program holds. */
export const WATCHDOG_BUSY = "#fencing-watchdog-busy";

/** Commits each member's watchdog and boot, for later DCs that have never seen the node. */
export function recordMembers(node: ThisNode, status: CollectedStatus, writer: RecordWriter): void {
  const isUsed = watchdogWait(node.definition) > 0;
  for (const { node: name, name: key } of isUsed ? [] : (node.cib.attributes ?? [])) {
    if (key === WATCHDOG_ATTRIBUTE && name !== undefined) writer.write(node, name, key, "0");
  }
  if (!node.definition.choices.fencingEnabled) return;
  for (const [name, incarnation] of node.members()) {
    const { [WATCHDOG_ATTRIBUTE]: said, [BOOT_ID]: boot } = status.get(name)?.attributes ?? {};
    const isChanged = isUsed && said !== undefined && said !== recordedWatchdog(node, name);
    if (isChanged && (said === "0" || !isLeaveUnderWay(node, status)))
      writer.write(node, name, WATCHDOG_ATTRIBUTE, said);
    const isNewBoot =
      boot !== undefined && !recorded(node, name, BOOT_RECORD)?.startsWith(`${boot} `);
    if (isNewBoot && openFencing(node.cib.fencing, name) === undefined)
      writer.write(node, name, BOOT_RECORD, `${boot} ${incarnation}`);
  }
}

/** The boot that a fencing is meant to end, if that is known. */
export function fencedBoot(
  node: NodeFacts,
  record: { readonly target: string; readonly incarnation?: number | undefined },
): string | undefined {
  const [boot, first] = recorded(node, record.target, BOOT_RECORD)?.split(" ") ?? [];
  return (record.incarnation ?? Number.POSITIVE_INFINITY) >= Number(first) ? boot : undefined;
}

/** The records of `recordDisarming` must last until the leaving member is gone. */
function isLeaveUnderWay(node: NodeFacts, status: CollectedStatus): boolean {
  const members = node.members();
  return (
    [...members.keys()].some((name) => status.isReleased(name)) ||
    (node.cib.departures ?? []).some((left) => members.get(left.node) === left.incarnation)
  );
}

/**
 * Commits the disarming of a member that leaves resources running. If its leave ends the quorum, the same is done
 * for the other members with active resources, which could not commit it later and would be reset.
 */
export function recordDisarming(node: ThisNode, coordinator: Coordinator, leaver: string): void {
  if (watchdogWait(node.definition) === 0) return;
  const names = coordinator.isWindingDown ? node.members().keys() : [leaver];
  for (const name of names) {
    if (staysActive(coordinator, name).length === 0) continue;
    const change = { node: name, name: WATCHDOG_ATTRIBUTE, value: "0" };
    node.events.propose({ kind: "set-attribute", ...change }, () => undefined);
  }
}
