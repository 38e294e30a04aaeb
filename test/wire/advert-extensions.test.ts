import { expect, test } from "vitest";
import { readExtensions, writeExtensions } from "../../src/wire/advert-extensions.ts";

const FULL = {
  activeDigest: "1bcf8b27",
  level: 5,
  seats: "ffffffff",
  serves: { priority: -3, count: 50 },
  report: { state: "idle", serial: 2 },
} as const;

test.each([
  ["1bcf8b27", { activeDigest: "1bcf8b27" }],
  ["1bcf8b27\n4", { activeDigest: "1bcf8b27", level: 4 }],
  ["\tprobing=0\n5", { activeDigest: "", level: 5, report: { state: "probing", serial: 0 } }],
  ["1bcf8b27\tseats=ffffffff\tserves=-3,50\tidle=2\n5", FULL],
] as const)("%j is written and read", (text, fields) => {
  expect(writeExtensions(fields)).toBe(text);
  expect(readExtensions(text)).toEqual(fields);
});

test("the fields of a later release are ignored", () => {
  expect(readExtensions("d\tlater=1\tseats=7\n6")).toEqual({
    activeDigest: "d",
    level: 6,
    seats: "7",
  });
});

test.each(["seats=", "seats=xyz", "serves=1", "idle=", "idle=-1", "idle=1x", "notidle=1"])(
  "the malformed field %s is ignored",
  (field) => {
    expect(readExtensions(`d\t${field}\n5`)).toEqual({ activeDigest: "d", level: 5 });
  },
);
