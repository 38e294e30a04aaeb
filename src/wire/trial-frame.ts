import type { WallTime } from "../core/units.ts";
import {
  type ArbiterSealer,
  arbiterClusterId,
  looksLike,
  openArbiterFrame,
} from "./arbiter-frame.ts";
import type { ClusterKey } from "./cluster-key.ts";

/** To one address, or to the multicast group. */
export type TrialWay = "address" | "group";

/**
 * The messages of `paceline node check`. They do not affect the cluster: no node counts as alive or restarted
 * because of them.
 *
 * `try` goes from a new port to the cluster's port, so a firewall sees a new connection. The receiver answers
 * `heard`. If requested, it tests the reverse direction the same way and reports it with `back`.
 */
export type TrialWord =
  | {
      readonly word: "try";
      readonly id: number;
      readonly from: string;
      readonly way: TrialWay;
      readonly back: boolean;
    }
  | {
      readonly word: "heard";
      readonly id: number;
      readonly node: string;
      readonly wall: WallTime;
      /** The responder's definition names the requester. */
      readonly knows: boolean;
    }
  | { readonly word: "back"; readonly id: number; readonly node: string }
  /** The key or the cluster name differs. */
  | { readonly word: "unreadable" };

/** The minimum size of a `try`. Answers are smaller, which prevents amplification and answer loops. */
export const LEAST_TRIAL_BYTES = 400;

export function sealTrial(
  sealer: ArbiterSealer,
  key: ClusterKey,
  cluster: string,
  word: TrialWord,
  bytes = 0,
): Uint8Array {
  const plain = sealer.seal("trial", key, cluster, { ...word, pad: "" });
  if (plain.length >= bytes) return plain;
  return sealer.seal("trial", key, cluster, { ...word, pad: "-".repeat(bytes - plain.length) });
}

/** Returns undefined if the bytes are not a trial frame. */
export function openTrial(
  bytes: Uint8Array,
  cluster: string,
  keys: readonly ClusterKey[],
): TrialWord | undefined {
  if (!looksLike("trial", bytes)) return undefined;
  const own = arbiterClusterId(cluster);
  const body = openArbiterFrame("trial", bytes, (id) => (id === own ? keys : []));
  return isTrialWord(body) ? body : { word: "unreadable" };
}

function isTrialWord(body: unknown): body is TrialWord {
  if (typeof body !== "object" || body === null) return false;
  const { word, id, from, way, back, node, wall } = body as Record<string, unknown>;
  if (word === "unreadable") return true;
  if (!Number.isSafeInteger(id)) return false;
  if (word === "try") {
    return typeof from === "string" && (way === "address" || way === "group") && back !== undefined;
  }
  if (word === "heard") return typeof node === "string" && Number.isFinite(wall);
  return word === "back" && typeof node === "string";
}
