/** A character that resembles an ASCII character or is invisible. */
export interface LookAlike {
  readonly kind:
    | "space"
    | "invisible"
    | "quote"
    | "dash"
    | "wide"
    | "letter"
    | "symbol"
    /** A legitimate character, reported only to explain another error. */
    | "sign";
  readonly name: string;
  /** The ASCII characters that were most likely meant; empty if there is none. */
  readonly meant: string;
}

/** Letters that look almost like Latin ones (Unicode UTS #39, confusables.txt). */
const LETTERS: ReadonlyMap<string, string> = new Map(
  [
    ["аеорсухіјѕԁһԛԝӏѵкмтвнгьЬ", "aeopcyxijsdhqwlvkmtbhrbb"],
    ["АВЕКМНОРСТУХІЈЅԌԚԜҮӀЗ", "ABEKMHOPCTYXIJSGQWYI3"],
    ["αγικνορστυχωϲϳ", "ayikvopotuxwcj"],
    ["ΑΒΕΖΗΙΚΜΝΟΡΤΥΧ", "ABEZHIKMNOPTYX"],
    ["ոսօհզյաՍՕ", "nuohqjwUO"],
  ].flatMap(([written = "", meant = ""]) =>
    [...written].map((letter, i) => [letter, meant[i]!] as const),
  ),
);

/** Legitimate Latin letters, such as the dotless i of a Turkish keyboard. */
const SIGNS: ReadonlyMap<string, string> = new Map([
  ["ı", "i"],
  ["ȷ", "j"],
  ["ɑ", "a"],
  ["ɡ", "g"],
]);

const KINDS: readonly (readonly [pattern: RegExp, LookAlike])[] = [
  [/\u00a0/, { kind: "space", name: "a no-break space", meant: " " }],
  [/[\u1680\u2000-\u200a\u202f\u205f]/, { kind: "space", name: "a typographic space", meant: " " }],
  [/\u3000/, { kind: "space", name: "a full-width space", meant: " " }],
  [/[\u2800\u3164\uffa0\u115f\u1160]/, { kind: "space", name: "a blank letter", meant: " " }],
  [/[\u0085\u2028\u2029]/, { kind: "space", name: "a typographic line break", meant: " " }],
  [/\u200b/, { kind: "invisible", name: "a zero-width space", meant: "" }],
  [/\ufeff/, { kind: "invisible", name: "a byte-order mark", meant: "" }],
  [/\u00ad/, { kind: "invisible", name: "a soft hyphen", meant: "" }],
  [
    /[\u061c\u200e\u200f\u202a-\u202e\u2066-\u2069]/,
    { kind: "invisible", name: "an invisible mark of the writing direction", meant: "" },
  ],
  // Characters without a glyph: joiners, fillers, variation selectors and tags.
  [
    /[\p{Default_Ignorable_Code_Point}\u0080-\u009f\ufff9-\ufffb]/u,
    { kind: "invisible", name: "an invisible character", meant: "" },
  ],
  [/[\u201c-\u201f\u2033\u00ab\u00bb]/, { kind: "quote", name: "a typographic quote", meant: '"' }],
  [
    /[\u2018-\u201b\u2032\u00b4\u02b9\u02bc\u2039\u203a]/,
    { kind: "quote", name: "a typographic quote", meant: "'" },
  ],
  [/\u2212/, { kind: "dash", name: "a typographic minus", meant: "-" }],
  [/[\u2010-\u2015\u2043\ufe58\ufe63]/, { kind: "dash", name: "a typographic dash", meant: "-" }],
  [/[\u2022\u2023\u25aa\u25cf\u25e6]/, { kind: "dash", name: "a bullet", meant: "-" }],
  [/[\u3001\u060c\u066b\u201a]/, { kind: "wide", name: "a comma of another script", meant: "," }],
  [/[\u3002\uff61]/, { kind: "wide", name: "a full stop of another script", meant: "." }],
  [/[\u061b]/, { kind: "wide", name: "a semicolon of another script", meant: ";" }],
  [
    /[\u02d0\u02f8\u0589\u05c3\u2236\ua789\ufe55]/,
    { kind: "symbol", name: "a character that looks like a colon", meant: ":" },
  ],
  [
    /[\u2044\u2215\u29f8]/,
    { kind: "symbol", name: "a character that looks like a slash", meant: "/" },
  ],
];

/** Classifies a non-ASCII character; undefined if it cannot be mistaken for ASCII. */
export function lookAlike(character: string): LookAlike | undefined {
  if (character < "\x80") return undefined;
  if (known.has(character)) return known.get(character);
  if (known.size > KNOWN_MAX) known.clear();
  const found = find(character);
  known.set(character, found);
  return found;
}

/** A cache. Chinese text repeats a few thousand distinct characters. */
const known = new Map<string, LookAlike | undefined>();
const KNOWN_MAX = 20_000;

function find(character: string): LookAlike | undefined {
  const kind = KINDS.find(([pattern]) => pattern.test(character))?.[1];
  if (kind !== undefined) return kind;
  const letter = LETTERS.get(character);
  if (letter !== undefined)
    return { kind: "letter", name: `a ${script(character)} letter`, meant: letter };
  const sign = SIGNS.get(character);
  if (sign !== undefined) {
    return { kind: "sign", name: "a letter that looks like another", meant: sign };
  }
  if (/\p{Nd}/u.test(character)) {
    const isWide = /[\uff10-\uff19]/.test(character);
    const name = isWide ? "a full-width character" : "a digit of another script";
    return { kind: isWide ? "wide" : "symbol", name, meant: digitOf(character) };
  }
  // Compatibility equivalents (UAX #15), such as full-width forms, ligatures and ².
  const plain = character.normalize("NFKC");
  if (!/^[\x21-\x7e]+$/.test(plain)) return undefined;
  if (/[\uff01-\uff5e]/.test(character)) {
    return { kind: "wide", name: "a full-width character", meant: plain };
  }
  // Ligatures, dots and mathematical letters pass for plain text; the 2 of CO₂ is intentional.
  const isHidden = /[\ufb00-\ufb06\u2024\u2025\u{1d400}-\u{1d7ff}]/u.test(character);
  return { kind: isHidden ? "symbol" : "sign", name: "a typographic character", meant: plain };
}

function script(character: string): string {
  if (/\p{Script=Greek}/u.test(character)) return "Greek";
  return /\p{Script=Armenian}/u.test(character) ? "Armenian" : "Cyrillic";
}

/** The digits of a script follow one another, from 0 (Unicode Standard, section 4.6). */
function digitOf(character: string): string {
  const plain = character.normalize("NFKC");
  if (/^\d$/.test(plain)) return plain;
  const code = character.codePointAt(0)!;
  let value = 0;
  while (value < 9 && /\p{Nd}/u.test(String.fromCodePoint(code - value - 1))) value += 1;
  return String(value);
}

/** For example `a no-break space (U+00A0)`. A visible character is also shown itself. */
export function nameCharacter({ kind, name }: LookAlike, character: string): string {
  const code = `U+${character.codePointAt(0)!.toString(16).toUpperCase().padStart(4, "0")}`;
  const isVisible = kind !== "space" && kind !== "invisible";
  return isVisible ? `${name} ${character} (${code})` : `${name} (${code})`;
}

/** The first look-alike character in a text, and its 1-based position. */
export function firstLookAlike(text: string): { name: string; place: number } | undefined {
  for (const [index, character] of [...text].entries()) {
    const found = lookAlike(character);
    if (found !== undefined) return { name: nameCharacter(found, character), place: index + 1 };
  }
  return undefined;
}
