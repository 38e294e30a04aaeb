import { expect, test } from "vitest";
import { readableShellWord } from "../../src/core/shell-word.ts";

test.each([
  ["ops@example.org", "ops@example.org"],
  ["<ops@example.org>", "'<ops@example.org>'"],
  ["o'brien; id", "'o'\\''brien; id'"],
  ["", "''"],
])("%j becomes one shell word", (text, word) => {
  expect(readableShellWord(text)).toBe(word);
});
