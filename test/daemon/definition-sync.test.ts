import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pino } from "pino";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { DefinitionFile } from "../../src/daemon/definition/definition-file.ts";
import { DefinitionSync } from "../../src/daemon/definition/definition-sync.ts";

const [OLD, NEW, EDITED] = ["cluster: a\n", "cluster: a # new\n", "cluster: a # edited\n"];

let directory: string;
let path: string;
let sync: DefinitionSync;
/** The base versions of the edits that a daemon would apply. */
let applied: number[];

beforeEach(() => {
  vi.useFakeTimers();
  directory = mkdtempSync(join(tmpdir(), "paceline-sync-"));
  path = join(directory, "cluster.yaml");
  applied = [];
  restart();
  commit([OLD]);
});

afterEach(() => {
  vi.useRealTimers();
  rmSync(directory, { recursive: true });
});

function restart(): void {
  vi.clearAllTimers();
  const file = new DefinitionFile(path, join(directory, "copy"));
  file.noticeEdit();
  const edits = { found: (version: number) => applied.push(version) };
  sync = new DefinitionSync(file, edits, pino({ enabled: false }));
}

/** Reports the last of these versions as being in force. */
function commit(texts: readonly string[], isCurrent = true): void {
  const history = texts.slice(0, -1).map((text) => ({ text }));
  const current = { text: texts.at(-1)!, version: texts.length, definition: undefined };
  sync.update({ kind: "definition", ...current, history, isCurrent });
}

/** Occupies the name of the temporary file, which stops root too. */
const blockWrites = () => mkdirSync(`${path}.new`);
const apply = (text: string) => ({ method: "config-apply", text, author: "ann" }) as const;
const keptFiles = () => readdirSync(directory).filter((name) => name.includes(".before-"));

test.each([
  ["unchanged", OLD, 0],
  ["edited", EDITED, 1],
])("an %s file that missed a change is not applied, and is updated later", (_, text, kept) => {
  blockWrites();
  commit([OLD, NEW]);
  writeFileSync(path, text);
  restart();
  commit([OLD, NEW]);
  vi.advanceTimersByTime(20_000);
  expect(applied).toEqual([]);
  expect(sync.guard(apply(text))).toMatchObject({ code: "VERSION_CONFLICT" });
  expect(sync.guard({ ...apply(text), baseVersion: 2 })).toMatchObject(apply(text));
  rmSync(`${path}.new`, { recursive: true });
  vi.advanceTimersByTime(5_000);
  expect(readFileSync(path, "utf8")).toBe(NEW);
  expect(keptFiles()).toHaveLength(kept);
  expect(sync.guard(apply(text))).toEqual(apply(text));
});

test.each([
  ["an earlier version", OLD, [], NEW],
  ["a new text", EDITED, [2], EDITED],
])("a restart with %s applies only a real edit", (_, text, bases, result) => {
  commit([OLD, NEW]);
  writeFileSync(path, text);
  restart();
  commit([OLD, NEW]);
  expect(applied).toEqual(bases);
  expect(readFileSync(path, "utf8")).toBe(result);
});

test("a reload before the node has caught up is tied to the version that it knows", () => {
  restart();
  commit([OLD], false);
  expect(sync.guard(apply(OLD))).toEqual({ ...apply(OLD), baseVersion: 1 });
});
