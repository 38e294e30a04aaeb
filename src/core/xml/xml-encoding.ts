/** Matches the encoding in an XML declaration (XML 1.0, section 4.3.3 and appendix F). */
const DECLARED = /^\s*<\?xml\s[^>]*?encoding\s*=\s*["']([\w.:-]+)["']/;

export interface DecodedXml {
  readonly text: string;
  /** Present if undecodable characters were replaced. */
  readonly problem?: string;
}

/** Decodes an XML file in its declared encoding, by default UTF-8. */
export function decodeXml(bytes: Uint8Array): DecodedXml {
  const encoding = markOf(bytes) ?? declaredIn(bytes);
  try {
    return { text: new TextDecoder(encoding, { fatal: true }).decode(bytes) };
  } catch (error) {
    const text = new TextDecoder("utf-8").decode(bytes);
    const isUnknown = error instanceof RangeError;
    return { text, problem: isUnknown ? `unknown encoding ${encoding}` : `it is not ${encoding}` };
  }
}

function markOf([first, second]: Uint8Array): string | undefined {
  if (first === 0xff && second === 0xfe) return "utf-16le";
  return first === 0xfe && second === 0xff ? "utf-16be" : undefined;
}

/** In all common encodings without a byte-order mark, the declaration itself is ASCII. */
function declaredIn(bytes: Uint8Array): string {
  const start = new TextDecoder("windows-1252").decode(bytes.subarray(0, 200));
  const name = DECLARED.exec(start.replace(/^\u00ef\u00bb\u00bf/, ""))?.[1]?.toLowerCase();
  // A UTF-16 declaration that is readable as ASCII is stale: an editor has converted the file.
  return name === undefined || name.startsWith("utf-16") ? "utf-8" : name;
}
