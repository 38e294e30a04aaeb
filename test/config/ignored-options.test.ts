import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { loadDefinition } from "../../src/config/load-definition.ts";
import { CLUSTER_OPTIONS } from "../../src/config/values/cluster-options.ts";
import { OPERATION_OPTIONS, RESOURCE_DEFAULTS } from "../../src/config/values/resource-options.ts";
import { importIgnored } from "../../src/interop/convert/imported-ignored.ts";
import { plainValue } from "../../src/model/definition/plain-value.ts";

const SOURCE = join(import.meta.dirname, "../../src");

/** The code that acts on a definition, without comments. Loaders and importers only pass options on. */
function codeOf(files: RegExp): string {
  return readdirSync(SOURCE, { recursive: true, encoding: "utf8" })
    .filter((path) => path.endsWith(".ts") && files.test(path))
    .map((path) => readFileSync(join(SOURCE, path), "utf8"))
    .join("\n")
    .replace(/\/\*.*?\*\/|\/\/[^\n]*/gs, "");
}

const RUNTIME = codeOf(
  /^(policy|controller|transition|lrm)\/|^model\/definition\/(fence-loop|grace-period)|watchdog-checks|safety-choices/,
);
const OPERATIONS = codeOf(
  /^policy\/unpack\/(operation-config|resources)|^config\/resources\/operations-block/,
);

test.each([
  [CLUSTER_OPTIONS, RUNTIME],
  [RESOURCE_DEFAULTS, RUNTIME],
  [OPERATION_OPTIONS, OPERATIONS],
])("every $0.noun is used or declared as ignored", ({ kinds, ignored = {} }, code) => {
  const unused = Object.keys(kinds).filter(
    (name) => name !== "description" && !(name in ignored) && !code.includes(`"${name}"`),
  );
  expect(unused).toEqual([]);
  expect(Object.keys(ignored).filter((name) => !(name in kinds))).toEqual([]);
});

const load = (text: string) => loadDefinition(`cluster: c\nnodes: { a: 10.0.0.1 }\n${text}\n`);

test.each(Object.keys(CLUSTER_OPTIONS.ignored ?? {}))("%s loads with a warning", (name) => {
  const kind = CLUSTER_OPTIONS.kinds[name];
  const value = typeof kind === "object" ? kind[0] : kind === "duration" ? "1s" : "1";
  expect(load(`properties: { ${name}: ${value} }`).diagnostics).toMatchObject([
    { severity: "warning", message: `cluster option ${name} has no effect`, at: { line: 3 } },
  ]);
});

test("an import converts ignored options, and an existing default wins", () => {
  const { definition, diagnostics } = load(`
properties: { is-managed-default: false, default-resource-stickiness: 5, default-action-timeout: 300s, enable-acl: true }
defaults: { resource: { resource-stickiness: 7 } }
resources: { r: { agent: dummy, operations: { start: { requires: nothing } } } }`);
  expect(diagnostics.filter(({ code }) => code === "IGNORED_OPTION")).toHaveLength(5);
  expect(diagnostics[0]?.hint).toBe("write defaults: { resource: { is-managed: … } }");
  const { policy, remarks } = importIgnored(definition!.policy);
  expect(plainValue(policy.resourceDefaults, "is-managed")).toBe("false");
  expect(plainValue(policy.resourceDefaults, "resource-stickiness")).toBe("7");
  expect(plainValue(policy.operationDefaults, "timeout")).toBe("300s");
  expect(plainValue(policy.resources[0]!.meta, "requires")).toBe("nothing");
  expect(remarks).toContainEqual(expect.stringMatching(/^- enable-acl .* left out: .*access:/));
  expect(importIgnored(policy).remarks).toEqual([]);
});
