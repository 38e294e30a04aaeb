import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";

const BUNDLE = join(import.meta.dirname, "../../dist/bundle");

test("what the daemon loads on demand has the same name in the next build", () => {
  const loaded = readdirSync(BUNDLE)
    .filter((name) => name.endsWith(".js"))
    .flatMap((name) => readFileSync(join(BUNDLE, name), "utf8").match(/\bimport\("\.[^"]+/g) ?? []);
  expect(loaded).toContain('import("./monitoring.js');
  expect(loaded.filter((name) => name.includes("chunk-"))).toEqual([]);
});
