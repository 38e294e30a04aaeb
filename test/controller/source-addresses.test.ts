import { expect, test } from "vitest";
import type { AddressFacts } from "../../src/controller/host/address-watch.ts";
import { SourceAddresses } from "../../src/controller/host/source-addresses.ts";

const VIRTUAL = Object.entries({ a: "10.0.0.100", b: "10.0.0.101", c: "192.0.2.1" });
const DISPLACED = "10.0.0.100/24 10.0.0.1/24";

function facts(
  order: string,
  { isManaged = true, isChanging = false, nic = "eth0" } = {},
): AddressFacts {
  const sources = order.split(" ");
  const rest = { nic, isManaged, onLinkOnly: false, needsLink: true, hasCompany: false };
  return {
    state: {
      interfaces: [{ name: "eth0", isUp: true, hasCarrier: true, addresses: sources, sources }],
    },
    resources: VIRTUAL.map(([id, address]) => ({ id, address, ...rest })),
    active: VIRTUAL.map(([resource, address]) => ({
      resource,
      address,
      isChanging,
      isRestoring: false,
    })),
  };
}

test.each([
  ["10.0.0.1/24 10.0.0.100/24", []],
  ["10.0.0.100/24 10.0.0.101/24", []],
  ["10.0.0.1/24 192.0.2.1/32 10.0.0.100/24 10.0.0.2/24", []],
  ["10.0.0.100/24 192.0.2.1/32 10.0.0.101/24 10.0.0.1/24", ["a", "b"]],
  ["192.0.2.1/32 10.0.0.1/32", ["c"]],
  ["10.1.0.1/24 10.0.0.100/24 10.0.0.1/24", ["a"]],
])("with the order %s, %j must yield", (order, expected) => {
  const outputs = new SourceAddresses().look(0, facts(order));
  expect(outputs.flatMap((each) => (each.kind === "yield" ? each.resource : []))).toEqual(expected);
});

test.each([{ isManaged: false }, { isChanging: true }, { nic: "eth1" }])(
  "an address with %j is left alone",
  (change) => {
    expect(new SourceAddresses().look(0, facts(DISPLACED, change))).toEqual([]);
  },
);

test("attempts without effect back off, and cause a warning until the order is right", () => {
  const watch = new SourceAddresses();
  const kindsAt = (now: number) =>
    watch
      .look(now, facts(DISPLACED))
      .map(({ kind }) => kind)
      .join();
  expect([0, 999, 1_000, 3_000, 7_000].map(kindsAt)).toEqual([
    "yield,note",
    "",
    "yield",
    "yield",
    "yield,attribute",
  ]);
  expect(watch.nextDeadline()).toBe(15_000);
  expect(watch.look(8_000, facts("10.0.0.1/24 10.0.0.100/24"))).toEqual([
    { kind: "attribute", name: "paceline-warning-a", value: undefined },
  ]);
  expect(watch.nextDeadline()).toBeUndefined();
});

test("a program that undoes the order causes no busy loop", () => {
  const watch = new SourceAddresses();
  watch.look(0, facts(DISPLACED));
  watch.look(10, facts("10.0.0.1/24 10.0.0.100/24"));
  expect(watch.look(20, facts(DISPLACED))).toEqual([]);
  expect(watch.nextDeadline()).toBe(1_000);
});
