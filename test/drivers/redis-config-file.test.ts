import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { readDirectives } from "../../src/drivers/redis/redis-config-file.ts";
import { findDrift, isPasswordOverridden } from "../../src/drivers/redis/redis-drift.ts";

/** `DIR` in a file stands for the directory of all files. */
function read(main: string, included: Record<string, string> = {}) {
  const directory = mkdtempSync(join(tmpdir(), "redis-config-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  mkdirSync(join(directory, "conf.d"));
  for (const [name, text] of Object.entries({ "redis.conf": main, ...included }))
    writeFileSync(join(directory, name), text.replaceAll("DIR", directory));
  return readDirectives(join(directory, "redis.conf"));
}

test.each([
  ["requirepass plain", "plain"],
  ["  RequirePass\tplain\r", "plain"],
  ["requirepass a#b$c\\n", "a#b$c\\n"],
  ['requirepass "a \\"b\\" \\\\ \\x41\\xff\\n"', 'a "b" \\ A\xff\n'],
  ["requirepass 'it\\'s \\n'", "it's \\n"],
  ['requirepass ""', ""],
  ["requirepass à", "\xc3\xa0"],
  ["requirepass first\n# requirepass comment\nrequirepass last", "last"],
])("%j sets the password %j", (text, password) => {
  expect(read(text).get("requirepass")).toEqual([password]);
});

test("includes apply in place, in the order of their names, and may form a cycle", () => {
  const directives = read(
    'port 1\nhz 1\ninclude "DIR/conf.d/*.conf"\nhz 4\ndir DIR\ninclude loop',
    {
      "conf.d/b.conf": "port 3\nhz 3",
      "conf.d/a.conf": "port 2",
      "conf.d/c.conf.old": "port 9",
      loop: "timeout 5\ninclude loop",
    },
  );
  expect(["port", "hz", "timeout"].map((name) => directives.get(name)?.join())).toEqual([
    "3",
    "4",
    "5",
  ]);
});

test("a setting differs from the file, or from the default if the file has none", () => {
  const running: Record<string, string> = {
    appendonly: "yes",
    appendfsync: "always",
    "no-appendfsync-on-rewrite": "no",
    dbfilename: "dump.rdb",
    bind: "* -::*",
    port: "6379",
    requirepass: "secret",
  };
  const configured = read("appendonly YES\nrequirepass Secret");
  expect(findDrift(configured, (name) => running[name] ?? "")).toEqual([
    "appendfsync",
    "requirepass",
  ]);
});

test.each([
  ["requirepass a", false],
  ["user default on nopass +@all", false],
  ["requirepass a\nuser default on >a +@all\nuser other on >b", false],
  ["requirepass a\nuser default on nopass +@all", true],
  ["requirepass b\nuser default on >a +@all", true],
])("in %j, the default user overrides the password: %s", (text, expected) => {
  expect(isPasswordOverridden(read(text))).toBe(expected);
});
