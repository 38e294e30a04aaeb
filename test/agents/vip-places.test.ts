import { beforeEach, describe, expect, test } from "vitest";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";
import { ip } from "./sandbox.ts";
import { VipLab, WAYS } from "./vip-lab.ts";

describe.skipIf(lacks(NAMESPACES)).each(WAYS)("the interface of an address, %s", (_, isQuick) => {
  const lab = new VipLab(isQuick);
  const { act, run } = lab;

  test("taken away together with the host's own address, it goes back to where it was", async () => {
    const params = { ip: "10.9.0.100/24" };
    expect(await act("start", params)).toBe(0);
    ip(`-n ${lab.here} addr flush dev eth0`);
    // By now another way leads to it, which is none for the address itself.
    ip(`-n ${lab.here} link add eth5 type veth peer name eth6`);
    for (const name of ["eth5", "eth6"]) ip(`-n ${lab.here} link set ${name} up`);
    ip(`-n ${lab.here} addr add 10.5.0.1/24 dev eth5`);
    ip(`-n ${lab.here} route add default via 10.5.0.2`);
    expect(await act("start", params)).toBe(0);
    expect(ip(`-n ${lab.here} -4 addr show dev eth0`)).toContain("10.9.0.100/24");
  });

  test("a stop takes it off its own interface alone, whatever the prefix", async () => {
    ip(`-n ${lab.here} link add dum0 type bridge`);
    // As on a real server of the same address.
    ip(`-n ${lab.here} addr add 10.9.0.100/32 dev lo`);
    const params = { ip: "10.9.0.100/24", nic: "eth0" };
    expect([await act("start", params), lab.holders("10.9.0.100")]).toEqual([0, ["eth0", "lo"]]);
    expect([await act("stop", params), lab.holders("10.9.0.100")]).toEqual([0, ["lo"]]);
    ip(`-n ${lab.here} addr add 10.9.0.100/27 dev eth0`);
    expect([await act("stop", params), lab.holders("10.9.0.100")]).toEqual([0, ["lo"]]);
    expect(await act("monitor", params)).toBe(7);
  });

  test("a stop takes it off the interface that the definition had when it was started", async () => {
    ip(`-n ${lab.here} link add dum0 type bridge`);
    const changed = { ip: "10.9.0.100/24", nic: "eth0", link_check: "false" };
    expect(await act("start", { ...changed, nic: "dum0" })).toBe(0);
    const moved = await run("monitor", changed);
    expect(moved.rc).toBe(1);
    expect(moved.stderr).toContain("10.9.0.100 is on dum0, not on eth0");
    expect([await act("stop", changed), lab.holders("10.9.0.100")]).toEqual([0, []]);
    expect(await act("monitor", changed)).toBe(7);
  });

  describe("without an interface in the definition", () => {
    // Its link does not matter here.
    const params = { ip: "10.9.0.100/24", link_check: "false" };
    beforeEach(() => ip(`-n ${lab.here} link add dum0 type bridge`));

    test("it is apart from that of a real server, on lo", async () => {
      ip(`-n ${lab.here} addr add 10.9.0.100/32 dev lo`);
      expect(await act("monitor", params)).toBe(7);
      expect([await act("start", params), lab.holders("10.9.0.100")]).toEqual([0, ["eth0", "lo"]]);
      expect(await act("monitor", params)).toBe(0);
      expect([await act("stop", params), lab.holders("10.9.0.100")]).toEqual([0, ["lo"]]);
      expect(await act("monitor", params)).toBe(7);
    });

    test("a stop takes it off the interface where it was put up", async () => {
      expect(await act("start", params)).toBe(0);
      ip(`-n ${lab.here} addr add 10.9.0.100/27 dev dum0`);
      expect([await act("stop", params), lab.holders("10.9.0.100")]).toEqual([0, ["dum0"]]);
    });

    test("a stop finds it where a network script has moved it", async () => {
      expect(await act("start", params)).toBe(0);
      ip(`-n ${lab.here} addr del 10.9.0.100/24 dev eth0`);
      ip(`-n ${lab.here} addr add 10.9.0.100/24 dev dum0`);
      expect(await act("monitor", params)).toBe(0);
      expect([await act("stop", params), lab.holders("10.9.0.100")]).toEqual([0, []]);
    });

    test("a stop takes it off wherever it was not put up by the agent", async () => {
      ip(`-n ${lab.here} addr add 10.9.0.100/27 dev dum0`);
      ip(`-n ${lab.here} addr add 10.9.0.100/24 dev eth0`);
      expect([await act("stop", params), lab.holders("10.9.0.100")]).toEqual([0, []]);
    });
  });

  test("no interface reaches it", async () => {
    const result = await run("start", { ip: "192.0.2.9/24" });
    expect(result.rc).toBe(1);
    expect(result.stderr).toContain("no interface reaches 192.0.2.9");
  });

  test("a link-local address is another one on every interface", async () => {
    ip(`-n ${lab.here} link add eth5 type veth peer name eth6`);
    for (const name of ["eth5", "eth6"]) ip(`-n ${lab.here} link set ${name} up`);
    const one = { ip: "fe80::1/64", nic: "eth0", OCF_RESOURCE_INSTANCE: "one" };
    const two = { ip: "fe80::1%eth5/64", OCF_RESOURCE_INSTANCE: "two" };
    const there = () =>
      ["eth0", "eth5"].map((nic) => ip(`-n ${lab.here} addr show ${nic}`).includes(" fe80::1/64 "));
    expect([await act("start", one), there()]).toEqual([0, [true, false]]);
    expect([await act("monitor", two), await act("stop", two)]).toEqual([7, 0]);
    expect([await act("start", two), there()]).toEqual([0, [true, true]]);
    expect([await act("stop", one), there()]).toEqual([0, [false, true]]);
    expect([await act("monitor", one), await act("monitor", two)]).toEqual([7, 0]);
    expect([await act("stop", two), there()]).toEqual([0, [false, false]]);
  });
});
