import { expect, test } from "vitest";
import { digestKeys, requireKeys } from "../../src/drivers/mysql/copies/encryption-keys.ts";

const [A, B] = ["5a".repeat(32), "6b".repeat(16)];
const PRIMARY = `1;${A}\n2;${B}\n`;
const compare = (own: string, primary: string) => () =>
  requireKeys(digestKeys(own), digestKeys(primary), "node1");

test.for([
  ["another order, and no last newline", `2;${B}\n1;${A}`],
  ["comments, indentation and CRLF", `# 1;${B}\r\n\r\n  01;${A} # system\r\n\t2;${B}\r\n`],
  ["upper case", PRIMARY.toUpperCase()],
  ["an additional key", `${PRIMARY}3;${A}\n`],
  ["a key that a later line replaces", `1;${B}\n${PRIMARY}`],
])("accepts the primary's keys with %s", ([, own]) => {
  expect(compare(own!, PRIMARY)).not.toThrow();
});

test.for([
  ["a different key", `1;${A}\n2;${A}\n`, "key 2 of node1"],
  ["a key that is commented out", `1;${A}\n#2;${B}\n`, "key 2 of node1"],
  ["no key file", "", "key 1 of node1"],
])("refuses a node with %s", ([, own, message]) => {
  expect(compare(own!, PRIMARY)).toThrow(message);
});

test("requires an encrypted key file to be identical", () => {
  expect(compare("Salted__\xfe", "Salted__\xfe")).not.toThrow();
  expect(compare("Salted__\xff", "Salted__\xfe")).toThrow("encrypted key file of node1");
});

test("accepts any node if the primary has no keys", () => {
  expect(compare(PRIMARY, "")).not.toThrow();
});
