import { describe, expect, test } from "vitest";
import type { GuardEntry } from "../../src/model/agents/operation.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";
import { ip } from "./sandbox.ts";
import { VipLab, WAYS } from "./vip-lab.ts";

const ADDRESSES = ["10.9.0.100", "fd09::100", "fd10::100"];
const PARAMS = {
  ip: "10.9.0.100/24 fd09::100/64 fd10::100/64",
  nic: "eth0",
  announce_count: "0",
  duplicate_check: "off",
  PACELINE_ADDRESS_LIFETIME: "1000",
};

const shown = (lab: VipLab, address: string) => ip(`-n ${lab.here} -o addr show to ${address}`);

/** The remaining lifetimes of the addresses and of the route to fd10::/64, in thousands of seconds. */
function lifetimes(lab: VipLab): number[] {
  const route = ip(`-n ${lab.here} -6 route show fd10::/64`);
  return [...ADDRESSES.map((address) => shown(lab, address)), route].map((line) =>
    Math.round(Number(/(?:valid_lft|expires) (\d+)/.exec(line)?.[1]) / 1000),
  );
}

function expectPermanentHostRoute(lab: VipLab): void {
  expect(ip(`-n ${lab.here} -6 route show fd09::/64`)).toContain("kernel metric 256 pref");
}

describe.skipIf(lacks(NAMESPACES)).each(WAYS)("a start %s", (_way, isQuick) => {
  const lab = new VipLab(isQuick);

  test("gives addresses a lifetime", async () => {
    expect([await lab.act("start", PARAMS), await lab.act("monitor", PARAMS)]).toEqual([0, 0]);
    expect(lifetimes(lab)).toEqual([1, 1, 1, 1]);
    expectPermanentHostRoute(lab);
  });
});

describe.skipIf(lacks(NAMESPACES, "perl"))("a renewal", () => {
  const lab = new VipLab(true);
  const renew = async (more = {}) => {
    const env = lab.sandbox.environment({ ...PARAMS, ...more, PACELINE_ADDRESS_LIFETIME: "3000" });
    const agent = { class: "ocf", provider: "paceline", type: "vip" } as const;
    const entry: GuardEntry = {
      resource: "test",
      agent,
      env,
      params: {},
      timeoutMs: 0,
      addresses: [],
    };
    lab.quick!.lifetimes.keep([entry]);
    await lab.quick!.lifetimes.renewal;
  };

  test.each([
    {},
    { PACELINE_ADDRESS_LIFETIME: "0" },
    { virtual_mac: "02:00:00:00:00:01" },
    { nic: "eth0:1" },
  ])("sets the lifetime after a start with %j", async (more) => {
    await lab.act("start", { ...PARAMS, ...more });
    await renew(more);
    expect(lifetimes(lab)).toEqual([3, 3, 3, 3]);
    expect(shown(lab, "fd09::100")).toContain("preferred_lft 0sec");
    expect(ip(`-n ${lab.here} route get 10.9.0.2`)).toContain("dev eth0 src 10.9.0.1 ");
    expectPermanentHostRoute(lab);
  });

  test("adds no address, and ignores one on another interface", async () => {
    ip(`-n ${lab.here} addr add 10.9.0.100/32 dev lo`);
    await renew();
    expect(ADDRESSES.flatMap((address) => lab.holders(address))).toEqual(["lo"]);
    expect(shown(lab, "10.9.0.100")).toContain("valid_lft forever");
  });

  test("skips a resource that is stopping", async () => {
    await lab.act("start", PARAMS);
    lab.quick!.lifetimes.follow({ action: "stop", resource: "test" });
    await renew();
    expect(lifetimes(lab)).toEqual([1, 1, 1, 1]);
  });
});
