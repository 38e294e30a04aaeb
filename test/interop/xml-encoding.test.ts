import { expect, test } from "vitest";
import { checkXmlCharacters } from "../../src/config/yaml/lookalike-characters.ts";
import { decodeXml } from "../../src/core/xml/xml-encoding.ts";

const BODY = '<cib description="Küche"/>';
const declared = (encoding: string) => `<?xml version="1.0" encoding="${encoding}"?>${BODY}`;
const big = (text: string) => Buffer.from(text, "utf16le").swap16();

test.each<[string, Buffer]>([
  ["UTF-8 without a word", Buffer.from(BODY)],
  ["a byte-order mark", Buffer.from(`\ufeff${declared("UTF-8")}`)],
  ["windows-1252", Buffer.from(declared("windows-1252"), "latin1")],
  ["ISO-8859-1", Buffer.from(declared("ISO-8859-1"), "latin1")],
  ["UTF-16", Buffer.from(`\ufeff${declared("UTF-16")}`, "utf16le")],
  ["UTF-16, the other way round", big(`\ufeff${declared("UTF-16")}`)],
  ["UTF-8 that says UTF-16", Buffer.from(declared("utf-16"))],
])("%s", (_name, bytes) => {
  const { text, problem } = decodeXml(bytes);
  expect(problem).toBeUndefined();
  expect(text).toContain(BODY);
});

test("dashes and quotes of windows-1252, where latin1 has none", () => {
  const bytes = Buffer.from(declared("windows-1252").replace("ü", "\x96\x93\x80"), "latin1");
  expect(decodeXml(bytes).text).toContain("K–“€che");
});

test("a code page that is not named is not guessed", () => {
  expect(decodeXml(Buffer.from(BODY, "latin1"))).toEqual({
    text: BODY.replace("ü", "\ufffd"),
    problem: "it is not utf-8",
  });
  expect(decodeXml(Buffer.from(declared("klingon"))).problem).toBe("unknown encoding klingon");
});

test("a typographic minus in a CIB is a warning with its place: the score is none to Pacemaker", () => {
  const found = checkXmlCharacters(
    '<cib>\n<rsc_location score="\u2212INFINITY" description="\u2212"/>',
    "c",
  );
  expect(found).toMatchObject([
    { severity: "warning", code: "STRANGE_CHARACTER", at: { line: 2, column: 22 } },
  ]);
});
