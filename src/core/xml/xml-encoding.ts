/** What an XML declaration says of its encoding (XML 1.0, section 4.3.3 and appendix F). */
const DECLARED = /^\s*<\?xml\s[^>]*?encoding\s*=\s*["']([\w.:-]+)["']/;

export interface DecodedXml {
  readonly text: string;
  /** Some letters could not be read, and are replaced. */
  readonly problem?: string;
}

/** The text of an XML file in the encoding that it names itself: UTF-8 where it names none. */
export function decodeXml(bytes: Uint8Array): DecodedXml {
  const encoding = markOf(bytes) ?? declaredIn(bytes);
  try {
    const decoder = new TextDecoder(encoding, { fatal: true });
    // In one piece, Node takes windows-1252 for latin1 (nodejs/node#60888): dashes and quotes are lost.
    return { text: decoder.decode(bytes, { stream: true }) + decoder.decode() };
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

/** The declaration itself is ASCII in all encodings without a mark that are in use. */
function declaredIn(bytes: Uint8Array): string {
  const start = new TextDecoder("windows-1252").decode(bytes.subarray(0, 200));
  const name = DECLARED.exec(start.replace(/^\u00ef\u00bb\u00bf/, ""))?.[1]?.toLowerCase();
  // It declares UTF-16 but can be read as bytes: an editor saved it anew and kept the declaration.
  return name === undefined || name.startsWith("utf-16") ? "utf-8" : name;
}
