import { expect, test } from "vitest";
import { readVipParams } from "../../src/io/addresses/vip-params.ts";
import { isLinkLocal } from "../../src/model/definition/vip-addresses.ts";

function read(params: Readonly<Record<string, string>>) {
  const given = Object.entries(params).map(([name, value]) => [`OCF_RESKEY_${name}`, value]);
  return readVipParams({
    PACELINE_LINKS: "watched",
    OCF_RESOURCE_INSTANCE: "web-ip",
    HA_RSCTMP: "/run/x",
    ...Object.fromEntries(given),
  });
}

test("the parameters are read as the agent reads them", () => {
  expect(read({ ip: "10.0.0.100", cidr_netmask: "24", announce_count: "2" })).toEqual({
    targets: [
      {
        resource: "web-ip",
        address: "10.0.0.100",
        family: 4,
        prefix: 24,
        nic: undefined,
        stateFile: "/run/x/paceline-vip-web-ip",
      },
    ],
    label: "pcl",
    looksForDuplicates: true,
    announceCount: 2,
    hasRoutes: false,
    lifetimeSeconds: 0,
  });
  const [target] = read({ ip: "FE80:0::1%eth0/64", duplicate_check: "No" })?.targets ?? [];
  expect(target).toMatchObject({ address: "fe80::1", family: 6, prefix: 64, nic: "eth0" });
});

test.each([
  ["what is not an address", { ip: "10.0.0.x/24" }],
  ["a prefix too long", { ip: "10.0.0.1/33" }],
  ["an interface that can't be one", { ip: "10.0.0.1/24", nic: "eth0;reboot" }],
  ["a look for another holder before", { ip: "10.0.0.1/24", duplicate_check: "before" }],
  ["a link that nobody else watches", { ip: "10.0.0.1/24" }, ""],
] as const)("left to the agent: %s", (_, params, links?: string) => {
  const given = Object.entries(params).map(([name, value]) => [`OCF_RESKEY_${name}`, value]);
  expect(
    readVipParams({ PACELINE_LINKS: links ?? "watched", ...Object.fromEntries(given) }),
  ).toBeUndefined();
});

test.each([
  ["fe80::1", true],
  ["febf::1", true],
  ["fec0::1", false],
  ["169.254.1.1", true],
  ["10.0.0.1", false],
])("%s is link-local: %s", (address, expected) => {
  expect(isLinkLocal(address)).toBe(expected);
});
