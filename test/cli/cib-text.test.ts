import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterEach, beforeEach, expect, test } from "vitest";
import { readCibText } from "../../src/cli/simulate/cib-text.ts";
import { lacks } from "../support/prerequisites.ts";

const CIB = '<cib description="Küche"/>\n';
let path: string;

beforeEach(() => {
  path = join(mkdtempSync(join(tmpdir(), "paceline-cib-")), "cib");
});
afterEach(() => rmSync(join(path, ".."), { recursive: true, force: true }));

test("a packed CIB is unpacked", () => {
  writeFileSync(path, gzipSync(CIB));
  expect(readCibText(path).text).toBe(CIB);
});

test.skipIf(lacks("bzip2"))("so is a pe-input of Pacemaker", () => {
  writeFileSync(path, spawnSync("bzip2", ["-c"], { input: CIB }).stdout);
  expect(readCibText(path).text).toBe(CIB);
});

test("what a terminal has around it is dropped, and lines keep their numbers", () => {
  const cib = "<cib>\n  <status/>\n</cib>\n";
  writeFileSync(path, `[root@node1 ~]# cibadmin --query\n${cib}[root@node1 ~]# `);
  expect(readCibText(path).text).toBe(`\n${cib}`);
});

test("a file that is cut short is named", () => {
  writeFileSync(path, gzipSync(CIB).subarray(0, 20));
  expect(() => readCibText(path)).toThrow(`cannot unpack ${path}`);
});
