import type { DatabaseInstance } from "./database-instance.ts";
import { type Procedure, step } from "./replication-steps.ts";

function secretName({ settings }: DatabaseInstance): string {
  return `${settings.resource}/secret`;
}

/** Keeps an existing secret. */
export function* createSecret(db: DatabaseInstance): Procedure<boolean> {
  const name = secretName(db);
  yield* step("record", { name, swap: { expected: "", value: yield* step("randomHex", 24) } });
  return Boolean((yield* step("record", { name }))?.value);
}

/** The password differs for each generation, so that a discarded database cannot connect. */
export function* loadPassword(db: DatabaseInstance): Procedure<string | undefined> {
  const secret = (yield* step("record", { name: secretName(db) }))?.value;
  if (!secret) return undefined;
  const password = secret + db.record.generation;
  return (yield* step("storePassword", password)) ? password : undefined;
}

export function* ensurePassword(db: DatabaseInstance): Procedure<boolean> {
  return (yield* step("hasPassword")) || (yield* loadPassword(db)) !== undefined;
}
