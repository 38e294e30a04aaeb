import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, statSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { DataOwner } from "../../src/drivers/common/data-owner.ts";
import { isOverwritten } from "../../src/drivers/common/overwritten-file.ts";
import { amendLabel, renewLabel } from "../../src/drivers/mysql/host/mysql-copy-label.ts";
import type { MysqlHost } from "../../src/drivers/mysql/host/mysql-host.ts";
import { lacks, optional } from "../support/prerequisites.ts";

const BIRTH_TIMES = optional("a temporary directory with birth times", () => {
  const script = 'file=$(mktemp) && stat -c %W "$file" && rm "$file"';
  return Number(execFileSync("sh", ["-c", script])) > 0;
});

function labelled() {
  const data = mkdtempSync(join(tmpdir(), "paceline-label-"));
  onTestFinished(() => rmSync(data, { recursive: true }));
  const account = { name: "", uid: process.getuid!(), gid: process.getgid!(), home: "" };
  const host = { data, owner: new DataOwner(account, {}, () => undefined) } as MysqlHost;
  const path = join(data, "paceline.id");
  writeFileSync(path, '{"serverId":7}\n');
  return { host, path };
}

function shiftTime(path: string, seconds: number): void {
  const time = Date.now() / 1_000 + seconds;
  utimesSync(path, time, time);
}

test.skipIf(lacks(BIRTH_TIMES)).each([
  ["was only created", 0, false],
  ["has the time of a backup, as after cp -a", -60, true],
  ["was written later, as by cp -r", 60, true],
])("a file that %s (%i s) counts as overwritten: %s", (_, seconds, expected) => {
  const { path } = labelled();
  shiftTime(path, seconds);
  expect(isOverwritten(path)).toBe(expected);
});

test("a start makes the label a new file, even if its text stays the same", () => {
  const { host, path } = labelled();
  const { ino } = statSync(path);
  amendLabel(host, { serverId: 7 });
  expect(statSync(path).ino).toBe(ino);
  renewLabel(host, { serverId: 7 });
  expect(statSync(path).ino).not.toBe(ino);
});

test.skipIf(lacks(BIRTH_TIMES))("a start does not make an overwritten label valid again", () => {
  const { host, path } = labelled();
  shiftTime(path, -60);
  renewLabel(host, { serverId: 8 });
  expect([isOverwritten(path), readFileSync(path, "utf8")]).toEqual([true, '{"serverId":7}\n']);
});
