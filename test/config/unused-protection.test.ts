import { describe, expect, test } from "vitest";
import { loadDefinition } from "../../src/config/load-definition.ts";
import { type InitAnswers, initTemplate } from "../../src/config/write/init-template.ts";

const PAIR = "a: 10.0.0.1, b: 10.0.0.2";
const THREE = `${PAIR}, c: 10.0.0.3`;
const witness = (more = ""): string => `w: { addresses: 10.0.0.4, role: witness${more} }`;
const device = (more = ""): string =>
  `{ agent: exec, params: { off: x, on: y, status: z }${more} }`;
const DEVICES = `fencing: { devices: { d: ${device()} } }`;
const IGNORE = "properties: { no-quorum-policy: ignore }";

/** The codes that `status` repeats. They must be all that `config check` reports. */
function warnings(nodes: string, rest: string, settings = ""): string[] {
  const { definition, diagnostics } = loadDefinition(`cluster: c
nodes: { ${nodes} }
resources: { ip: { agent: vip, params: { ip: 10.0.0.9/24 }, ${settings} } }
${rest}
`);
  expect(definition?.advice).toEqual(diagnostics);
  return diagnostics.map(({ code }) => code);
}

describe("fencing", () => {
  test.each(["stop", "freeze", "demote", "ignore"])(
    "devices are reported if fencing is off, with the policy %s and any number of nodes",
    (policy) => {
      const rest = `${DEVICES}\nproperties: { fencing-enabled: false, no-quorum-policy: ${policy} }`;
      for (const nodes of ["a: 10.0.0.1", PAIR, THREE]) {
        expect(warnings(nodes, rest)).toEqual(["FENCING_DISABLED"]);
      }
    },
  );

  test.each([
    ["fencing-watchdog-timeout: 10s, fencing-enabled: false", "WATCHDOG_UNUSED"],
    ["no-quorum-policy: suicide", "SUICIDE_WITHOUT_FENCING"],
    ["priority-fencing-delay: 5s", "FENCING_UNUSED"],
    ["untrusted-node-policy: fence", "FENCING_UNUSED"],
  ])("the property %s is reported without fencing", (property, code) => {
    expect(warnings(THREE, `properties: { ${property} }`)).toEqual([code]);
  });

  test.each([
    ["", "operations: { monitor: { interval: 5s, on-fail: fence } }"],
    ["", "meta: { requires: fencing }"],
    ["defaults: { operation: { on-fail: fence } }", ""],
    ["constraints: { ticket: [{ resource: ip, ticket: t, loss-policy: fence }] }", ""],
  ])("`%s%s` is reported only without fencing", (rest, settings) => {
    expect(warnings(THREE, rest, settings)).toEqual(["FENCING_UNUSED"]);
    expect(warnings(THREE, `${rest}\n${DEVICES}`, settings)).toEqual([]);
  });

  test("two-node is reported without fencing", () => {
    expect(warnings(PAIR, `quorum: { two-node: true }\n${IGNORE}`)).toEqual(["FENCING_UNUSED"]);
  });

  test.each([
    ["an empty list of targets", `spare: ${device(", options: { host-check: static-list }")} }`],
    ["no place in the topology", `spare: ${device(", targets: [a]")} }, topology: { a: [[d]] }`],
  ])("a device with %s is reported", (_, rest) => {
    const fencing = `fencing: { devices: { d: ${device()}, ${rest} }`;
    expect(warnings(THREE, fencing)).toEqual(["FENCING_UNUSED"]);
  });
});

describe("tie-breakers", () => {
  test.each([
    ["an arbiter for three nodes", THREE, "quorum: { arbiter: 10.0.0.8 }"],
    ["a disk beside an arbiter", PAIR, "quorum: { arbiter: 10.0.0.8, disk: /dev/x }"],
    [
      "an arbiter beside auto-tie-breaker",
      PAIR,
      "quorum: { arbiter: 10.0.0.8, auto-tie-breaker: true }",
    ],
    ["auto-tie-breaker under ignore", PAIR, `quorum: { auto-tie-breaker: true }\n${IGNORE}`],
    [
      "an arbiter for four nodes under ignore",
      `${THREE}, d: 10.0.0.5`,
      `quorum: { arbiter: 10.0.0.8 }\n${IGNORE}`,
    ],
    ["a witness under ignore", `${PAIR}, ${witness()}`, IGNORE],
    ["a witness without a vote", `${THREE}, ${witness(", votes: 0")}`, ""],
    ["an outvoted witness", `a: { addresses: 10.0.0.1, votes: 3 }, b: 10.0.0.2, ${witness()}`, ""],
  ])("%s is reported", (_, nodes, rest) => {
    expect(warnings(nodes, rest)).toEqual(["TIE_BREAKER_UNUSED"]);
  });

  test("status repeats that ping targets decide nothing alone", () => {
    expect(warnings(PAIR, "quorum: { ping-targets: 10.0.0.8 }")).toEqual(["PING_DECIDES_NOTHING"]);
  });

  test.each([
    ["an arbiter for a pair under ignore", PAIR, `quorum: { arbiter: 10.0.0.8 }\n${IGNORE}`],
    [
      "an arbiter for the last two of three",
      THREE,
      "quorum: { arbiter: 10.0.0.8, last-man-standing: true }",
    ],
    ["a witness under ignore with fencing", `${PAIR}, ${witness()}`, `${DEVICES}\n${IGNORE}`],
    ["three nodes that behave like Keepalived", THREE, IGNORE],
  ])("%s is not reported", (_, nodes, rest) => {
    expect(warnings(nodes, rest)).toEqual([]);
  });
});

test.each<Partial<InitAnswers>>([
  { split: "ignore" },
  { split: "ping", tieBreaker: "10.0.0.8" },
  { split: "arbiter", tieBreaker: "10.0.0.8" },
  { split: "disk", tieBreaker: "/dev/x" },
  { split: "witness", witness: { name: "w", address: "10.0.0.4" } },
])("adding a device turns fencing on after init with $split", (answers) => {
  const nodes = ["a", "b"].map((name, index) => ({ name, address: `10.0.0.${index + 1}` }));
  const text = initTemplate({ cluster: "c", nodes, vip: "10.0.0.9/24", ...answers });
  const { definition, diagnostics } = loadDefinition(`${text}${DEVICES}\n`);
  expect([definition?.choices.fencingEnabled, diagnostics]).toEqual([true, []]);
});
