import { expect, test } from "vitest";
import { loadDefinition } from "../../src/config/load-definition.ts";

const MAC = "virtual_mac: 02:00:00:00:00:0a";
const vip = (host: number, params: string) =>
  `v${host}: { agent: vip, params: { ip: 10.0.0.${host}, ${params} } }`;
const FIRST = vip(8, `nic: eth0, ${MAC}`);
const textOf = (resources: string) =>
  `cluster: c\nnodes: { a: 10.0.0.1 }\nresources: { ${resources} }\n`;

test.each([
  ["has a virtual_mac but no nic", vip(8, MAC)],
  ["must be a unicast MAC address", vip(8, "nic: eth0, virtual_mac: true")],
  ["must be a unicast MAC address", vip(8, "nic: eth0, virtual_mac: 01:00:5e:00:00:01")],
  ["must be a unicast MAC address", vip(8, "nic: eth0, virtual_mac: 00:00:00:00:00:00")],
  ["already used by v8", `${FIRST}, ${vip(9, "nic: eth0, virtual_mac: 02:00:00:00:00:0A")}`],
  ["is cloned", `${FIRST}, g: { group: [v8] }, all: { clone: g }`],
])("a new definition is refused, and a stored one loads: %s", (message, resources) => {
  expect(loadDefinition(textOf(resources)).diagnostics).toMatchObject([
    { severity: "error", message: expect.stringContaining(message) },
  ]);
  expect(loadDefinition(textOf(resources), { inForce: true }).definition).toBeDefined();
});

test("one virtual MAC address can be used on several interfaces", () => {
  const text = textOf(`${FIRST}, ${vip(9, `nic: eth1, ${MAC}`)}`);
  expect(loadDefinition(text).diagnostics).toEqual([]);
});
