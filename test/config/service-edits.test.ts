import { expect, test } from "vitest";
import { keepAddressNames } from "../../src/config/address-names.ts";
import { loadDefinition } from "../../src/config/load-definition.ts";
import { moveLimits } from "../../src/model/network/service-limits.ts";

const HEAD =
  "cluster: c\nnodes: { n1: 10.0.0.1, n2: 10.0.0.2 }\nproperties: { no-quorum-policy: ignore }\n";
const WEB = "  web: { listen: 10.0.0.100:80, servers: [10.0.0.3] }\n";
const API = "  api: { listen: 10.0.0.100:81, servers: [10.0.0.3] }\n";
const BEFORE = `${HEAD}services:\n${WEB}`;
const AFTER = `${HEAD}services:\n${API}${WEB}`;

test.each([
  ["a service is added above", AFTER],
  ["the first service is removed", `${HEAD}services:\n${API}`],
  ["resources are a block", `${AFTER}resources:\n    # note\n    d: { agent: dummy }\n`],
  ["resources are in braces", `${AFTER}resources: { d: { agent: dummy } }\n`],
  ["resources are empty braces", `${AFTER}resources: {}\n`],
  ["resources are empty", `resources: # none\n${AFTER}`],
  ["lines end with CRLF", AFTER.replaceAll("\n", "\r\n")],
])("an implicit address keeps its name when %s", (_, text) => {
  const kept = keepAddressNames(text, BEFORE);
  expect(loadDefinition(kept).definition?.services?.[0]?.resource).toBe("web-ip");
  expect(kept).toContain("resource-stickiness: 1");
  expect(keepAddressNames(text, kept)).toBe(kept);
  expect(keepAddressNames(kept, kept)).toBe(kept);
});

test("names that the user chooses or removes are respected", () => {
  const own = "resources: { front: { agent: vip, params: { ip: 10.0.0.100 } } }\n";
  const usesNewName = `${AFTER}constraints: { location: [{ resource: api-ip, node: n1, score: 1 }] }\n`;
  expect(keepAddressNames(AFTER + own, BEFORE)).toBe(AFTER + own);
  expect(keepAddressNames(AFTER, BEFORE + own)).toBe(AFTER);
  expect(keepAddressNames(usesNewName, BEFORE)).toBe(usesNewName);
});

function loaded(settings: string) {
  return loadDefinition(`${HEAD}services: { s: { listen: 10.0.0.100:53, ${settings} } }\n`);
}

test.each([
  ["protocol: udp, servers: [10.0.0.3]", ["UDP_UNCHECKED"]],
  ["protocol: udp, servers: [10.0.0.3], check: ping", []],
  ["mode: nat, servers: [10.0.0.2]", ["NODE_AS_SERVER"]],
  ["servers: [10.0.0.2], check: { http: /, credentials: ann }", ["CHECK_TARGET"]],
  ["servers: [10.0.0.2], check: { http: /, credentials: 'ann:x' }", []],
])("a service with %s gets the diagnostics %j", (settings, codes) => {
  const found = loaded(settings).diagnostics.map(({ code }) => code);
  expect(found.filter((code) => code !== "SPLIT_BOTH_ACTIVE")).toEqual(codes);
});

test("the limits of a move are stated for the services that have them", () => {
  const limits = (settings: string) =>
    moveLimits(loaded(`servers: [10.0.0.3], ${settings}`).definition?.services);
  expect(limits("mode: direct")).toEqual([]);
  expect(limits("persistence: 1min")).toEqual([
    expect.stringContaining("same source port"),
    expect.stringContaining("persistence"),
  ]);
});
