import { readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";

type Edge = readonly [from: string, to: string];

const SRC = join(import.meta.dirname, "../src");

/** Every import between source files, including type-only and dynamic ones. */
const IMPORTS = readdirSync(SRC, { recursive: true, encoding: "utf8" })
  .filter((file) => file.endsWith(".ts"))
  .flatMap((file) => {
    const text = readFileSync(join(SRC, file), "utf8");
    const targets = text.matchAll(/\b(?:from|import\(?)\s*"(\.[^"]+\.ts)"/g);
    return [...targets].map(([, target]): Edge => [file, join(dirname(file), target!)]);
  });

/** Removes edges without a predecessor or successor until only cycles, and paths between them, remain. */
function cyclesIn(edges: readonly Edge[]): string[] {
  const sources = new Set(edges.map(([from]) => from));
  const targets = new Set(edges.map(([, to]) => to));
  const inner = edges.filter(([from, to]) => from !== to && targets.has(from) && sources.has(to));
  if (inner.length < edges.length) return cyclesIn(inner);
  return [...new Set(edges.map((edge) => edge.join(" -> ")))];
}

test("a cycle is found, without the imports that lead into or out of it", () => {
  const edges = ["ab", "bc", "cd", "db", "de"].map(([from, to]): Edge => [from!, to!]);
  expect(cyclesIn(edges)).toEqual(["b -> c", "c -> d", "d -> b"]);
});

test("no files form an import cycle", () => {
  expect(IMPORTS).toContainEqual(["daemon/main.ts", "daemon/start-daemon.ts"]);
  expect(cyclesIn(IMPORTS)).toEqual([]);
});

test("no folders form an import cycle", () => {
  expect(cyclesIn(IMPORTS.map(([from, to]) => [dirname(from), dirname(to)]))).toEqual([]);
});
