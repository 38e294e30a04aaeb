import type { Advert } from "./message.ts";
import { decodeMessage, encodeMessage, readAdvertSequence, typeOf } from "./message-codec.ts";

/** A stable cluster repeats the same advertisements ten times a second, so their encodings are cached. */

/**
 * Decodes one sender's advertisements, with the same results as `decodeMessage`. If only the sequence number
 * has changed, it reuses the previous objects, so callers can compare them by identity.
 */
export class AdvertReader {
  /** The previous advertisement's flags. `#rest` holds the bytes after its sequence number. */
  #flags: number | undefined;
  #rest: Buffer = Buffer.alloc(0);
  #last: Advert | undefined;

  read(type: number, body: Uint8Array): Advert | undefined {
    const variable = readAdvertSequence(body);
    if (variable === undefined) return undefined;
    const { sequence, end } = variable;
    if (
      this.#last !== undefined &&
      body[0] === this.#flags &&
      this.#rest.compare(body, end) === 0
    ) {
      return { ...this.#last, sequence };
    }
    const message = decodeMessage(type, body);
    if (message?.kind !== "advert") return undefined;
    this.#flags = body[0];
    this.#rest = Buffer.from(body.buffer, body.byteOffset + end, body.length - end);
    this.#last = message;
    return message;
  }
}

/** Encodes our own advertisements: as `encodeMessage` does, from kept bytes where possible. */
export class AdvertWriter {
  #advert: Advert | undefined;
  #bytes: Uint8Array = new Uint8Array(0);

  /** Reuses the previous bytes only if `body` and `heard` are the identical objects. */
  write(advert: Advert): { readonly type: number; readonly bytes: Uint8Array } {
    const last = this.#advert;
    const isLike =
      last !== undefined &&
      last.body === advert.body &&
      last.heard === advert.heard &&
      last.intervalMs === advert.intervalMs &&
      last.leaving === advert.leaving &&
      last.stuck === advert.stuck;
    this.#bytes = isLike ? renumbered(this.#bytes, advert) : encodeMessage(advert);
    this.#advert = advert;
    return { type: typeOf(advert), bytes: this.#bytes };
  }
}

/** The same advertisement under another number. */
function renumbered(bytes: Uint8Array, advert: Advert): Uint8Array {
  const before = readAdvertSequence(bytes);
  const digits: number[] = [];
  let rest = advert.sequence;
  for (; rest >= 0x80; rest = Math.floor(rest / 0x80)) digits.push((rest % 0x80) | 0x80);
  digits.push(rest);
  if (before === undefined) return encodeMessage(advert);
  const result = Buffer.allocUnsafe(1 + digits.length + bytes.length - before.end);
  result[0] = bytes[0] ?? 0;
  result.set(digits, 1);
  result.set(bytes.subarray(before.end), 1 + digits.length);
  return result;
}
