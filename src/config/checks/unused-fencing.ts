/* Warnings about fencing that is configured and has no effect. */

import type { FencingDevice, FencingSettings } from "../../model/definition/definition.ts";
import { canFence } from "../../model/definition/device-targets.ts";
import type { ResourceDefinition } from "../../model/definition/policy-definition.ts";
import { propertyOf } from "../../model/definition/property-values.ts";
import { writtenTexts } from "../../model/definition/resource-options.ts";
import type { AttributeSet } from "../../model/definition/rule.ts";
import type { Span } from "../yaml/source-text.ts";
import type { SafetyFacts, SafetyFinding } from "./safety-facts.ts";

/** A setting as the user wrote it, and its position. */
type Written = readonly [text: string, span: Span | undefined];

type Values = ReadonlyMap<string, string>;

export function unusedFencingFindings(
  facts: SafetyFacts,
  fencingEnabled: boolean,
): SafetyFinding[] {
  if (facts.simulation) return [];
  const { devices } = facts.fencing;
  if (fencingEnabled) {
    const idle = devices.filter((device) => !isUsed(device, facts.fencing));
    return idle.map(({ name }) => ({
      severity: "warning",
      code: "FENCING_UNUSED",
      span: facts.spanOf(name),
      message: `device ${name} has no effect, because it fences no node`,
      hint: "name a node in its targets and, if that node has a topology, put the device in a level",
    }));
  }
  if (devices.length > 0) return [switchedOff(facts)];
  return settingsThatFence(facts).map(([text, span]) => ({
    severity: "warning",
    code: "FENCING_UNUSED",
    span,
    message: `${text} needs fencing, which is off`,
    hint: "configure fencing devices, or remove the setting",
  }));
}

function switchedOff({ propertySpans }: SafetyFacts): SafetyFinding {
  return {
    severity: "warning",
    code: "FENCING_DISABLED",
    span: propertySpans.get("fencing-enabled"),
    message:
      "the fencing devices have no effect, because fencing-enabled is false: a lost node is not fenced",
    hint: "remove fencing-enabled: false, or remove the devices",
  };
}

/** A topology replaces a node's own devices, except those that unfence it. */
function isUsed(device: FencingDevice, { nodes, topology }: FencingSettings): boolean {
  const unfences = device.options.get("provides") === "unfencing";
  return nodes.some((node) => {
    const named = topology.get(node)?.flat();
    if (named?.includes(device.name)) return true;
    return (named === undefined || unfences) && canFence(device, node);
  });
}

function settingsThatFence(facts: SafetyFacts): Written[] {
  const { propertySpans, quorum, constraints, spanOf } = facts;
  const found: Written[] = [];
  if ((propertyOf(facts, "priority-fencing-delay") ?? 0) > 0) {
    found.push(["priority-fencing-delay", propertySpans.get("priority-fencing-delay")]);
  }
  if (propertyOf(facts, "untrusted-node-policy") === "fence") {
    found.push(["untrusted-node-policy: fence", propertySpans.get("untrusted-node-policy")]);
  }
  const { twoNode, arbiter, disk } = quorum.settings;
  if (twoNode && (arbiter ?? disk) === undefined) found.push(["two-node", quorum.span]);
  for (const each of constraints) {
    if (each.kind !== "ticket" || each.lossPolicy !== "fence") continue;
    found.push([`loss-policy: fence for ticket ${each.ticket}`, spanOf(each.id)]);
  }
  const defaults = valuesOf(facts.operationDefaults);
  return [
    ...found,
    ...optionsThatFence(facts.resourceDefaults, defaults, "the defaults", undefined),
    ...[...facts.resources, ...facts.templates]
      .flatMap(withParts)
      .flatMap((each) =>
        optionsThatFence(each.meta, operationOptions(each), each.id, spanOf(each.id)),
      ),
  ];
}

function optionsThatFence(
  meta: readonly AttributeSet[],
  operations: readonly Values[],
  owner: string,
  span: Span | undefined,
): Written[] {
  const texts = [
    ...writtenTexts(meta, "requires").map((text) => `requires: ${text.toLowerCase()}`),
    ...operations.flatMap((options) =>
      ["on-fail", "requires"].map((name) => `${name}: ${options.get(name)?.toLowerCase()}`),
    ),
  ];
  return ["on-fail: fence", "requires: fencing", "requires: unfencing"]
    .filter((text) => texts.includes(text))
    .map((text) => [`${text} in ${owner}`, span]);
}

function withParts(resource: ResourceDefinition): ResourceDefinition[] {
  if (resource.kind === "primitive") return [resource];
  if (resource.kind === "group") return [resource, ...resource.members];
  return [resource, ...(resource.child === undefined ? [] : withParts(resource.child))];
}

function operationOptions(resource: ResourceDefinition): Values[] {
  const operations = resource.kind === "primitive" ? resource.operations : [];
  return operations.flatMap(({ options, meta }) => [options, ...valuesOf(meta)]);
}

function valuesOf(sets: readonly AttributeSet[]): Values[] {
  return sets.map(({ values }) => values);
}
