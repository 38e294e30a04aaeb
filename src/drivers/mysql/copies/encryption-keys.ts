/*
 * A copy of MariaDB keeps the primary's encrypted pages. A server with other keys may still start on it and replicate,
 * and calls a table corrupted only when a client reads it. So the keys are compared before each copy.
 */
import { createHash } from "node:crypto";
import { resolve } from "node:path";
import { AgentError } from "../../../model/agents/agent-message.ts";
import { readText } from "../../common/as-owner.ts";
import type { Options } from "../host/server-options.ts";

/** A digest of each key, by its ID. */
export type KeyDigests = Readonly<Record<string, string>>;

const OPTION = "file_key_management_filename";
/** Stands for the ID if the file itself is encrypted. */
const WHOLE_FILE = "all";

/** `text` has one character per byte. As in the plugin, the last line for an ID counts. */
export function digestKeys(text: string): KeyDigests {
  const digest = (key: string): string => createHash("sha256").update(key).digest("hex");
  if (text.startsWith("Salted__")) return { [WHOLE_FILE]: digest(text) };
  const keys = [...text.matchAll(/^\s*0*(\d+);([\da-f]+)/gim)];
  return Object.fromEntries(keys.map(([, id, key]) => [id, digest(key!.toLowerCase())]));
}

/** Returns no keys if the file cannot be read. */
export function readKeys(data: string, options: Options): KeyDigests {
  const path = options[OPTION];
  return digestKeys((path && readText(resolve(data, path), "latin1")) || "");
}

/** This node may have more keys than the primary, as it does while a key is added to one node after another. */
export function requireKeys(own: KeyDigests, wanted: KeyDigests, primary: string): void {
  const id = Object.keys(wanted).find((each) => own[each] !== wanted[each]);
  if (id === undefined) return;
  const what = id === WHOLE_FILE ? "encrypted key file" : `encryption key ${id}`;
  throw new AgentError(
    "ENCRYPTION_KEYS_DIFFER",
    `this node lacks the ${what} of ${primary}, so it could not read a copy`,
    `copy the file that ${OPTION} names from ${primary}, and let the server's user read it; keep this node's file for its old data`,
  );
}
