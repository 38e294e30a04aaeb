import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { DataOwner } from "../../src/drivers/common/data-owner.ts";
import { stampOf } from "../../src/drivers/common/file-stamp.ts";

function setUp() {
  const directory = mkdtempSync(join(tmpdir(), "paceline-owner-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const path = join(directory, "conf");
  writeFileSync(path, "old\n");
  const account = { name: "", uid: process.getuid!(), gid: process.getgid!(), home: "" };
  return { directory, path, owner: new DataOwner(account, {}, () => undefined) };
}

test("an edit returns the stamp that allows the next one", () => {
  const { path, owner } = setUp();
  const stamp = owner.edit(path, (text) => `${text} one`);
  owner.edit(path, (text) => `${text} two`, stamp);
  expect(readFileSync(path, "utf8")).toBe("old one two\n");
});

test("create keeps a file that exists", () => {
  const { path, owner } = setUp();
  for (const each of [path, `${path}2`]) owner.create(each, "default");
  expect([path, `${path}2`].map((each) => readFileSync(each, "utf8"))).toEqual([
    "old\n",
    "default\n",
  ]);
});

test.each(["before", "during"])("an edit keeps what another program writes %s it", (when) => {
  const { directory, path, owner } = setUp();
  const stamp = stampOf(path);
  const deploy = () => writeFileSync(path, "deployed\n");
  if (when === "before") deploy();
  const change = (text: string) => {
    if (when === "during") deploy();
    return `${text} ours`;
  };
  expect(owner.edit(path, change, stamp)).toBeUndefined();
  expect(readFileSync(path, "utf8")).toBe("deployed\n");
  expect(readdirSync(directory)).toEqual(["conf"]);
});
