import { expect, test } from "vitest";
import { loadDefinition } from "../../src/config/load-definition.ts";
import { hostPatience } from "../../src/controller/settings/host-patience.ts";

const TWO = "nodes: { a: 10.0.0.1, b: 10.0.0.2 }";
const THREE = "nodes: { a: 10.0.0.1, b: 10.0.0.2, c: 10.0.0.3 }";
const HEAVY = "nodes: { a: { addresses: [10.0.0.1], votes: 2 }, b: 10.0.0.2, c: 10.0.0.3 }";
const ADDRESS = "resources: { r: { agent: dummy } }";
const data = (meta = "") =>
  `resources: { r: { agent: dummy, meta: { harmless-twice: false${meta} } } }`;
const unfenced = (policy = "stop") =>
  `properties: { fencing-enabled: false, no-quorum-policy: ${policy} }`;
const FENCED =
  "fencing: { devices: { d: { agent: exec, targets: [a, b], params: { off: x, on: x, status: x } } } }";
const WATCHDOG = "properties: { fencing-enabled: true, fencing-watchdog-timeout: 10s }";
const ARBITER = "quorum: { arbiter: 10.0.0.9 }";

test.each([
  ["all", "addresses only", [TWO, ADDRESS]],
  ["all", "fencing", [TWO, data(), FENCED]],
  ["all", "both sides go on", [TWO, data(), unfenced("ignore")]],
  ["all", "what is cut off goes on", [THREE, data(), unfenced("freeze")]],
  ["one", "no fencing", [THREE, data(), unfenced()]],
  [undefined, "a start that waits for no fencing", [TWO, data(", requires: quorum"), FENCED]],
  [undefined, "an arbiter", [TWO, data(), unfenced(), ARBITER]],
  [undefined, "an arbiter that overrules ignore", [TWO, data(), unfenced("ignore"), ARBITER]],
  [undefined, "a node without which there is no quorum", [HEAVY, data(), unfenced()]],
])("%s is waited for with %s", (expected, _, lines) => {
  expect(patienceWith(lines).waitsForHosts).toBe(expected);
});

test.each([
  [300, "addresses only", [THREE, ADDRESS]],
  [300, "fencing", [TWO, data(), FENCED]],
  [undefined, "no fencing", [THREE, data(), unfenced()]],
  [undefined, "a watchdog", [THREE, data(), WATCHDOG]],
])("the wait has a floor of %s ms with %s", (expected, _, lines) => {
  expect(patienceWith(lines).stallFloorMs).toBe(expected);
});

function patienceWith(lines: string[]) {
  const { definition, diagnostics } = loadDefinition(["cluster: c", ...lines, ""].join("\n"));
  expect(diagnostics.filter(({ severity }) => severity === "error")).toEqual([]);
  return hostPatience(definition!);
}
