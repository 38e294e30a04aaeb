import * as fc from "fast-check";
import { expect, test } from "vitest";
import { patchDefinition, readPlain } from "../../src/config/edit/patch-definition.ts";
import type { Plain, PlainMap } from "../../src/config/write/flow-text.ts";

test.each([
  ["a value", "a:   1   # one\nb: 2\n", "a:   3   # one\nb: 2\n"],
  [
    "a key after an indented comment",
    "a:\n    b: 1\n      # b\n# c\nc: 1\n",
    "a:\n    b: 1\n      # b\n    d: { e: 1 }\n# c\nc: 1\n",
  ],
  ["an empty section", "a: # none\n  # later\n", "a: # none\n  b: { c: 1 }\n  # later\n"],
  ["a new section", "a: 1", "a: 1\nconstraints:\n  order:\n    - { first: a }\n"],
  ["the last entry", "a: # all\n  # above\n  b: 1 # b\nc: 1\n", "a: {} # all\n  # above\nc: 1\n"],
  ["items of a flow list", "a: [b, c, d] # x\n", "a: [c] # x\n"],
  ["a flow list over lines", "a: [\n  b # b\n ]\n", "a: [\n  b, # b\n  c\n ]\n"],
  ["an item of a block list", "a:\n- b # b\n- c # c\n- d # d\n", "a:\n- b # b\n- d # d\n"],
  [
    "a list that becomes a map",
    "n:\n  a:\n    - b # b\n    - c # c\n",
    "n:\n  # b\n  a: { d: [b, c] } # c\n",
  ],
  ["an anchored value", "r:\n  a: &x { p: 1 }\n  b: *x\n", "r:\n  a: &x { p: 2 }\n  b: { p: 1 }\n"],
  ["a removed anchor", "r:\n  a: &x { p: 1 }\n  b: *x\n", "r:\n  b: { p: 1 }\n"],
  ["a merged value", "a: &x { p: 1 }\nb: { <<: *x }\n", "a: &x { p: 1 }\nb: { <<: *x, p: 2 }\n"],
  ["a Windows file", "\ufeffa: 1 # x\r\n", "\ufeffa: 1 # x\r\nb: 2\r\n"],
])("changes only %s", (_name, before, after) => {
  expect(patchDefinition(before, readPlain(after)!)).toBe(after);
});

const LAYOUTS = `---
# head
block: &block # 1
    empty:
    # 2
    "quoted": 'it''s' # 3
    script: |
      one
      two
    list:
    - a: 1 # 4
      b: [x, &y y, z]
    -   - p
        - q
    - plain text
      over lines
flow:
  {
    a: *y, # 5
    b: { c: d }, e: [],
    f: {},
  }
merged:
  <<: *block
  own: ~
...
`;

function collections(value: Plain): (Plain[] | PlainMap)[] {
  return typeof value === "string" ? [] : [value, ...Object.values(value).flatMap(collections)];
}

test("any value can be set, added or removed in any layout", async () => {
  const text = fc.oneof(
    fc.string(),
    fc.constantFrom("null", "a: b", "x #y", "a\nb", "-", "fd00::", "---"),
  );
  const value = fc.oneof(text, fc.array(text, { maxLength: 2 }), fc.record({ key: text }));
  const verb = fc.constantFrom("set", "add", "remove");
  await fc.assert(
    fc.property(fc.nat(), fc.nat(), verb, value, (place, item, how, added) => {
      const wanted = readPlain(LAYOUTS)!;
      const all = collections(wanted);
      const target = all[place % all.length]!;
      const keys = Object.keys(target);
      const index = item % (keys.length + 1);
      if (Array.isArray(target))
        target.splice(index, how === "add" ? 0 : 1, ...(how === "remove" ? [] : [added]));
      else if (how === "remove") delete target[keys[index] ?? ""];
      else target[(how === "set" && keys[index]) || "new"] = added;
      const patched = patchDefinition(LAYOUTS, wanted) ?? "";
      expect(readPlain(patched)).toEqual(wanted);
      if (how === "add") expect(patched.match(/ # \d$/gm)).toHaveLength(5);
    }),
    { numRuns: 100, seed: 1 },
  );
});
