import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { parse } from "yaml";
import { loadDefinition } from "../../src/config/load-definition.ts";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { fenced } from "../support/manual-blocks.ts";
import { lacks } from "../support/prerequisites.ts";

const HEAD = "cluster: c\nnodes: { a: 10.0.0.1 }\n";
const UNUSUAL = [
  'messaging: { port: "7700", transport: Unicast, advert-interval: 0.5 Seconds }',
  "properties: { stonith-enabled: no, grace-period: PT4S, fencing-timeout: 1min 30s }",
  "resources: { r: { agent: dummy, meta: [{ values: { priority: inf } }], operations: ~ } }",
  "checks: { space: { disk: /, free: 1G } }",
  "services: { s: { listen: 10.0.0.9:80, servers: 10.0.0.8, check: tcp, quorum: { weight: 1 } } }",
];
const WRONG = [
  "resource: {}",
  "messaging: { port: 70000 }",
  "messaging: { transport: broadcast }",
  "properties: { grace-period: 4 parsecs }",
  "properties: { fencing-enable: true }",
  "resources: { r: { agent: dummy, meta: { is-managed: maybe } } }",
  "resources: { r: { agent: dummy, operations: { monitor: { intervall: 1s } } } }",
  "resources: { r: { postgresql: { adress: 10.0.0.9 } } }",
  "constraints: { order: [{ first: a, than: b }] }",
  "fencing: { devices: { d: { agent: ipmi, params: { adress: b } } } }",
];

let schema: string;
beforeAll(() => {
  const args = [join(ROOT, "dist/cli/main.js"), "config", "schema"];
  schema = execFileSync(process.execPath, args, { encoding: "utf8" });
});

function textsIn(folder: string, suffix: string, recursive = false): string[] {
  return readdirSync(join(ROOT, folder), { recursive, encoding: "utf8" })
    .filter((name) => name.endsWith(suffix))
    .map((name) => readFileSync(join(ROOT, folder, name), "utf8"));
}

function errorsOf(texts: readonly string[]): string[][] {
  const input = `[${schema},${JSON.stringify(texts.map((text) => parse(text, { merge: true })))}]`;
  const program = join(import.meta.dirname, "validate-schema.py");
  return JSON.parse(execFileSync("/usr/bin/python3", [program], { input, encoding: "utf8" }));
}

test("the schema has every key that a reader asks for; if not, extend schema-specimen.ts", () => {
  const calls = /\b(?:fields|inner)\??\.(?!missing)\w+\("([\w-]+)"/g;
  const keys = [...textsIn("src/config", ".ts", true).join().matchAll(calls)].map(([, key]) => key);
  expect(keys.length).toBeGreaterThan(100);
  expect(keys.filter((key) => !schema.includes(`"${key}": {`))).toEqual([]);
});

describe.skipIf(lacks("/usr/lib/python3/dist-packages/jsonschema"))("a validator", () => {
  test("accepts the examples, the manual's definitions and unusual spellings", () => {
    const unusual = UNUSUAL.map((line) => HEAD + line);
    for (const text of unusual) expect(loadDefinition(text).definition, text).toBeDefined();
    const manual = textsIn("src/manual", ".md").flatMap((page) => fenced(page, "yaml"));
    const examples = [...textsIn("etc", ".yaml"), ...textsIn("etc/examples", ".yaml")];
    expect(errorsOf([...examples, ...manual, ...unusual]).flat()).toEqual([]);
  });

  test("rejects unknown keys and wrong values", () => {
    const errors = errorsOf(WRONG.map((line) => HEAD + line));
    expect(WRONG.filter((_, index) => errors[index]!.length === 0)).toEqual([]);
  });
});
