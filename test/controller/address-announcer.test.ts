import { expect, test } from "vitest";
import {
  AddressAnnouncer,
  type AnnounceRight,
} from "../../src/controller/host/address-announcer.ts";
import type { AddressResource } from "../../src/policy/address-resources.ts";

const VIP: AddressResource = {
  id: "vip",
  address: "10.0.0.9",
  nic: "vr1",
  onLinkOnly: false,
  needsLink: true,
  isManaged: true,
  hasCompany: false,
  isDefended: true,
};
const CLAIM = { resource: "vip", address: "10.0.0.9", mac: "02:00:00:00:00:01" };

/** A holder that has had its right for two seconds. `until` returns its outputs as "TIME MODE". */
function holder(right: AnnounceRight, more: Partial<AddressResource> = {}) {
  const announcer = new AddressAnnouncer();
  const facts = {
    right,
    advertIntervalMs: 100,
    resources: [{ ...VIP, ...more }],
    active: ["vip"],
    quick: new Set<string>(),
  };
  const clock = { now: 0 };
  const until = (end: number, isClaimed = false): string[] => {
    const seen: string[] = [];
    for (; clock.now < end; clock.now += 100) {
      if (isClaimed) announcer.claimed(clock.now, CLAIM);
      for (const output of announcer.look(clock.now, { ...facts })) {
        if (output.kind === "announce") seen.push(`${clock.now} ${output.mode ?? "burst"}`);
        if (output.kind === "set-attribute") seen.push(output.value ? "conflict" : "over");
      }
    }
    return seen;
  };
  until(2_000);
  return { announcer, facts, clock, until };
}

test.each([
  ["quorum", {}, ["10000 once", "20000 once"]],
  ["alone", { announceMs: 15_000 }, ["15000 once"]],
  ["quorum", { announceMs: 0 }, []],
  ["quorum", { isManaged: false }, []],
  ["quorum", { isDefended: false }, []],
  ["pending", {}, []],
  ["none", {}, []],
] as const)("periodic announcements with the right %s and %j", (right, more, expected) => {
  expect(holder(right, more).until(21_000)).toEqual(expected);
});

test("a returning link is announced at once with quorum, and otherwise after quorum has returned", () => {
  const { announcer, facts, until } = holder("quorum");
  announcer.request(2_000, "link");
  expect(until(3_000)).toEqual(["2000 burst"]);
  facts.right = "none";
  announcer.request(3_000, "link");
  announcer.request(3_000, "order");
  expect(until(6_000)).toEqual(["3000 cancel"]);
  facts.right = "quorum";
  expect(until(9_000)).toEqual(["7500 burst"]);
});

test("under ignore, a node whose link returns first listens for its peers", () => {
  const { announcer, until } = holder("alone");
  announcer.request(2_000, "link");
  expect(until(4_000)).toEqual(["3500 burst"]);
});

test("a node that was paused delays its overdue announcement", () => {
  const { clock, until } = holder("quorum");
  clock.now = 30_000;
  expect(until(32_000)).toEqual(["31500 once"]);
});

test.each([
  ["quorum", "once"],
  ["alone", "probe"],
] as const)("with the right %s, a flood of claims causes one %s in two seconds", (right, mode) => {
  const { until } = holder(right);
  expect(until(6_000, true)).toEqual([`2500 ${mode}`, "conflict", `4500 ${mode}`]);
  expect(until(9_000)).toEqual([`6500 ${mode}`, "over", "8500 once"]);
});

test("a single claim is answered and not reported", () => {
  const { until } = holder("quorum");
  expect([...until(2_100, true), ...until(9_000)]).toEqual(["2500 once", "4500 once"]);
});
