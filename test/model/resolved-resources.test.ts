import * as fc from "fast-check";
import { expect, test } from "vitest";
import { loadDefinition } from "../../src/config/load-definition.ts";
import type {
  PolicyDefinition,
  PrimitiveDefinition,
} from "../../src/model/definition/policy-definition.ts";
import { optionsOf, resolvedResources } from "../../src/model/definition/resolved-resources.ts";
import type { AttributeSet, Rule } from "../../src/model/definition/rule.ts";
import { finish } from "../../src/policy/state/work.ts";
import { WorkingSet } from "../../src/policy/state/working-set.ts";
import { unpack } from "../../src/policy/unpack/unpack.ts";

function policyOf(more: string): PolicyDefinition {
  const nodes = "nodes: { a: 10.0.0.1, b: 10.0.0.2, c: 10.0.0.3 }";
  return loadDefinition(`cluster: c\n${nodes}\n${more}`).definition!.policy;
}

const EMPTY = policyOf("");
const ruleOf = (text: string): Rule =>
  policyOf(`defaults: { resource: [{ rule: "${text}", values: { priority: 1 } }] }`)
    .resourceDefaults[0]!.rule!;
const AGENT_RULES = ["resource ocf:test:One", "resource ocf:test:One or resource ocf:test:Two"];
const OPEN_RULES = ["date spec hours=0-5", "date spec hours=6-23 and resource ocf:test:Two"];

const flag = fc.constantFrom("true", "false", "yes", "#default");
const count = fc.constantFrom("1", "2", "3");
const values = fc.record(
  {
    ...{ promotable: flag, "globally-unique": flag, notify: flag, critical: flag },
    ...{ "clone-node-max": count, "promoted-max": count, "master-max": count },
    priority: fc.constantFrom("-5", "7", "INFINITY"),
    "failure-timeout": fc.constantFrom("30", "2min", "PT1H"),
  },
  { requiredKeys: [] },
);

/** A cloned group with a template and a plain primitive, with meta attributes at every level. */
function policies(rules: readonly string[]): fc.Arbitrary<PolicyDefinition> {
  const set = fc
    .tuple(values, fc.nat(2), fc.constantFrom(undefined, undefined, ...rules.map(ruleOf)))
    .map(
      ([pairs, score, rule]): AttributeSet => ({
        ...{ id: "set", score, values: new Map(Object.entries(pairs)) },
        ...(rule && { rule }),
      }),
    );
  const levels = fc.array(fc.array(set, { maxLength: 2 }), { minLength: 7, maxLength: 7 });
  return fc.tuple(levels, fc.boolean()).map(([sets, legacyMaster]) => {
    const common = (id: string, level: number) => ({ id, meta: sets[level]!, params: [] });
    const primitive = (id: string, level: number, type?: string): PrimitiveDefinition => ({
      ...{ kind: "primitive", ...common(id, level), operations: [], utilization: [] },
      ...(type ? { agent: { class: "ocf", provider: "test", type } } : { template: "base" }),
    });
    const members = [primitive("one", 0), primitive("two", 1, "Two")];
    const child = { kind: "group", ...common("group", 2), members } as const;
    return {
      ...EMPTY,
      resources: [{ kind: "clone", ...common("set", 3), child, legacyMaster }, primitive("own", 4)],
      templates: [primitive("base", 5, "One")],
      resourceDefaults: sets[6]!,
    };
  });
}

function unpacked(policy: PolicyDefinition, hour: number): WorkingSet {
  const ws = new WorkingSet(policy, { quorate: true, nodes: [], tickets: [] }, hour * 3_600);
  finish(unpack(ws));
  expect(new Set([...ws.resourceById.values()].map(({ baseId }) => baseId)).size).toBe(5);
  return ws;
}

test("without open rules, every option has the value that the planner uses", async () => {
  const property = fc.property(policies(AGENT_RULES), (policy) => {
    for (const resource of unpacked(policy, 0).resourceById.values()) {
      const { options, isPromotable, isUniqueClone } = resolvedResources(policy).get(
        resource.baseId,
      )!;
      const { config, assignment, cloneConfig } = resource;
      expect(options.possible("priority")).toHaveLength(1);
      expect(options.value("priority")).toBe(assignment.priority);
      expect(options.value("failure-timeout")).toBe(config.failureTimeoutMs);
      expect(options.value("notify")).toBe(config.notify);
      expect(options.value("critical")).toBe(config.critical);
      if (resource.variant !== "clone") continue;
      expect([isPromotable, isUniqueClone]).toEqual([
        cloneConfig.isPromotable,
        cloneConfig.isUnique,
      ]);
      if (isPromotable) expect(options.value("promoted-max")).toBe(cloneConfig.promotedMax);
    }
  });
  await fc.assert(property, { numRuns: 150 });
});

test("whichever rules hold, the planner uses one of the possible values", async () => {
  const drawn = policies([...AGENT_RULES, ...OPEN_RULES]);
  const property = fc.property(drawn, fc.constantFrom(3, 12), (policy, hour) => {
    for (const resource of unpacked(policy, hour).resourceById.values()) {
      const { options, isPromotable, isUniqueClone } = resolvedResources(policy).get(
        resource.baseId,
      )!;
      const priorities = options.possible("priority").map((value = 0) => value);
      expect(priorities).toContain(resource.assignment.priority);
      if (resource.variant !== "clone") continue;
      expect(isPromotable || !resource.cloneConfig.isPromotable).toBe(true);
      expect(isUniqueClone || !resource.cloneConfig.isUnique).toBe(true);
    }
  });
  await fc.assert(property, { numRuns: 150 });
});

test("the value skips a set with an open rule, and the possible values include it", () => {
  const policy = policyOf(`resources:
  web: { agent: dummy, meta: [{ rule: "date spec hours=0-5", values: { priority: 9 } }] }
defaults: { resource: { priority: 2 } }`);
  expect(optionsOf(policy, "web").value("priority")).toBe(2);
  expect(optionsOf(policy, "web").possible("priority")).toEqual([9, 2]);
  expect(optionsOf(policy, "removed:0").possible("priority")).toEqual([2]);
});

test("a definition is resolved once", () => {
  expect(resolvedResources(EMPTY)).toBe(resolvedResources(EMPTY));
});
