import type { DatabaseInstance } from "./database-instance.ts";
import { holderOf, isInPhase, type Peer } from "./replica-group.ts";
import { ensurePassword } from "./replication-password.ts";
import type { Procedure } from "./replication-steps.ts";

/** The recorded primary, if replicas can connect to it. */
export function* findPrimary(db: DatabaseInstance): Procedure<Peer | undefined> {
  const { group, record } = db;
  const primary = holderOf(group, record.primary);
  const isOpen = record.state === "open" && isInPhase(group, primary, "primary");
  return isOpen && (yield* ensurePassword(db)) ? primary : undefined;
}
