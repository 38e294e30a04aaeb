/**
 * Decodes a small file as UTF-8, or in the encoding of its byte-order mark (Unicode Standard,
 * section 23.8), which is removed. Returns undefined if the bytes are invalid.
 */
export function decodeWritten(bytes: Uint8Array): string | undefined {
  const [first, second] = bytes;
  const encoding =
    first === 0xff && second === 0xfe
      ? "utf-16le"
      : first === 0xfe && second === 0xff
        ? "utf-16be"
        : "utf-8";
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    return undefined;
  }
}
