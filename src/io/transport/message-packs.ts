import { constants, deflateRawSync, inflateRawSync } from "node:zlib";

/*
 * Several messages for one node as one, compressed: a frame costs both sides more than the message in it, and the
 * orders and answers of a large transition are nearly alike.
 *
 *     0, then deflated (RFC 1951): for each message its length (4 bytes, big-endian) and its bytes
 *
 * Messages are JSON, so none begins with 0.
 */
const MARK = 0;
const LENGTH_BYTES = 4;

/** The maximum uncompressed size of a pack. Larger batches are sent unpacked. */
export const MAX_PACK_BYTES = 16 * 1024 * 1024;

/** Up to these limits, packing costs more than it saves. */
const FEW_MESSAGES = 2;
export const FEW_BYTES = 4_000;

/** Returns the payloads that carry these messages, in order. */
export function packed(messages: readonly Uint8Array[]): readonly Uint8Array[] {
  const bytes = messages.reduce((sum, { length }) => sum + LENGTH_BYTES + length, 0);
  const isFew = messages.length <= FEW_MESSAGES && bytes <= FEW_BYTES;
  if (isFew || bytes > MAX_PACK_BYTES) return messages;
  const plain = Buffer.allocUnsafe(bytes);
  let at = 0;
  for (const message of messages) {
    at = plain.writeUInt32BE(message.length, at);
    plain.set(message, at);
    at += message.length;
  }
  const deflated = deflateRawSync(plain, { level: constants.Z_BEST_SPEED });
  return [Buffer.concat([Buffer.of(MARK), deflated])];
}

/** Returns the messages in a payload, or none if it is a damaged pack. */
export function unpacked(payload: Uint8Array): readonly Uint8Array[] {
  if (payload[0] !== MARK) return [payload];
  try {
    const plain = inflateRawSync(payload.subarray(1), { maxOutputLength: MAX_PACK_BYTES });
    const messages: Uint8Array[] = [];
    for (let at = 0; at < plain.length;) {
      const begin = at + LENGTH_BYTES;
      at = begin + plain.readUInt32BE(at);
      if (at > plain.length) return [];
      messages.push(plain.subarray(begin, at));
    }
    return messages;
  } catch {
    return [];
  }
}
