import { describe, expect, test } from "vitest";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";
import { ip } from "./sandbox.ts";
import { VipLab, WAYS } from "./vip-lab.ts";

const ADDRESSES = {
  ip: "10.9.0.100/24 fd09::100/64",
  nic: "eth0",
  announce_count: "0",
  duplicate_check: "off",
};

describe.skipIf(lacks(NAMESPACES)).each(WAYS)("routes, rules and labels, %s", (_, isQuick) => {
  const lab = new VipLab(isQuick);
  const { act } = lab;
  /** The kernel updates link-local routes and link flags in its own time. */
  const table = () =>
    `${ip(`-n ${lab.here} -o -4 route`)}${ip(`-n ${lab.here} -o -6 route`)}`
      .replaceAll(" linkdown", "")
      .split("\n")
      .filter((line) => !line.startsWith("fe80"));

  test.each([
    ["10.9.0.0/24 dev eth0 src 10.9.0.100", ""],
    ["10.9.0.0/24 dev eth0", ""],
    ["default via 10.9.0.2 src 10.9.0.100", "default via 10.9.0.2"],
    ["default via 10.9.0.2 metric 50", "default via 10.9.0.2 metric 100"],
    ["to default via 10.9.0.2", "default via 10.9.0.2 metric 100"],
    ["default via 10.9.0.2 mtu 1400", "default via 10.9.0.2"],
    ["blackhole 10.8.0.0/16", "10.8.0.0/16 dev eth0"],
    ["10.8.0.0/16 nexthop via 10.9.0.2 nexthop via 10.9.0.3", ""],
    ["fd09::/64 dev eth0 src fd09::100", ""],
    ["fd0a::/64 via fd09::2 metric 50", "fd0a::/64 via fd09::2"],
    ["fd0a::/64 via fd09::2 src fd09::100 metric 1024", "fd0a::/64 via fd09::2"],
  ])("%s is added once and removed, beside the host's own route %s", async (routes, own) => {
    if (own !== "") ip(`-n ${lab.here} route add ${own}`);
    const before = table();
    const params = { ...ADDRESSES, routes };
    const added = () => table().filter((line) => !before.includes(line));
    expect([await act("start", params), await act("monitor", params)]).toEqual([0, 0]);
    expect(added()).toEqual([expect.stringContaining(/src \S+/.exec(routes)?.[0] ?? "")]);
    expect([await act("stop", params), await act("stop", params)]).toEqual([0, 0]);
    expect(table()).toEqual(before);
  });

  test.each([
    ["10.9.0.0/24", "10.9.0.100", "10.9.0.2"],
    ["fd09::/64", "fd09::100", "fd09::2"],
  ])(
    "the source for %s takes effect, also after the address was restored",
    async (network, source, peer) => {
      const params = { ...ADDRESSES, routes: `${network} dev eth0 src ${source}` };
      for (let round = 0; round < 2; round++) {
        expect(await act("start", params)).toBe(0);
        expect(ip(`-n ${lab.here} route get ${peer}`)).toContain(` src ${source} `);
        ip(`-n ${lab.here} addr del ${source}/${network.split("/")[1]} dev eth0`);
      }
    },
  );

  const rules = () =>
    `${ip(`-n ${lab.here} -4 rule`)}\n${ip(`-n ${lab.here} -6 rule`)}`.split("\n");

  test.each([
    ["from 10.9.0.100/32 table 100", "from 10.9.0.100 fwmark 1 table 100"],
    ["from 10.9.0.0/255.255.255.0 lookup 100", "from 10.9.0.1 table 100"],
    ["to 10.8.0.0/16 table 100 priority 50", "to 10.8.0.0/16 iif eth0 table 100 pref 50"],
    ["from 10.9.0.100 table 100", "from 10.9.0.100 table 100 protocol static"],
    ["from 10.9.0.100", "from 10.9.0.100 table 100"],
    ["fwmark 1 table 100", "not fwmark 1 table 100"],
    ["to 10.8.0.0/16 blackhole", "to 10.8.0.0/16 prohibit"],
    ["table main suppress_prefixlength 0", "table main suppress_prefixlength 8"],
    ["from fd09:0::100/128 table 100 protocol 4", "table 100"],
  ])("the rule %s is added once and removed, beside the host's own rule %s", addAndRemove);

  test.skipIf(lacks("/etc/protocols"))("a rule can name a protocol and a port", async () => {
    await addAndRemove("fwmark 16/255 ipproto tcp dport 80 table 100", "fwmark 16 table 100");
  });

  async function addAndRemove(rule: string, own: string): Promise<void> {
    ip(`-n ${lab.here} rule add ${own}`);
    const before = rules();
    const params = { ...ADDRESSES, rules: rule };
    expect([await act("start", params), await act("monitor", params)]).toEqual([0, 0]);
    expect(rules()).toHaveLength(before.length + 1);
    expect([await act("stop", params), await act("stop", params)]).toEqual([0, 0]);
    expect(rules()).toEqual(before);
  }

  test("a stop removes every copy of a rule that an earlier release added", async () => {
    const before = rules();
    const rule = "to 10.8.0.0/16 blackhole";
    for (const pref of [50, 51]) ip(`-n ${lab.here} rule add ${rule} pref ${pref}`);
    expect([await act("stop", { ...ADDRESSES, rules: rule }), rules()]).toEqual([0, before]);
  });

  test.each([{ label: "a\nl d eth0" }, { label: "a b" }, { label: "a\\" }, { routes: "$(x)" }])(
    "%j fails the start, but not the stop",
    async (wrong) => {
      const params = { ...ADDRESSES, ...wrong };
      expect([await act("start", params), await act("stop", params)]).toEqual([6, 0]);
      expect([lab.holders("10.9.0.1"), lab.holders("10.9.0.100")]).toEqual([["eth0"], []]);
    },
  );
});
