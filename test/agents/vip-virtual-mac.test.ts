import { describe, expect, test } from "vitest";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";
import { ip, sysctl } from "./sandbox.ts";
import { VipLab } from "./vip-lab.ts";

const MAC = "00:00:5e:00:01:33";
const QUIET = { announce_count: "0", duplicate_check: "off" };
const PARAMS = { ip: "10.9.0.100/24 fd09::100/64", nic: "eth0", virtual_mac: MAC, ...QUIET };

describe.skipIf(lacks(NAMESPACES, "ping"))("vip with a virtual MAC address", () => {
  const lab = new VipLab(true);
  const macvlans = () => ip(`-n ${lab.here} -o link show type macvlan`);
  const macOf = (address: string) => {
    ip(`netns exec ${lab.there} ping -c 1 -w 15 ${address}`);
    return /lladdr (\S+)/.exec(ip(`-n ${lab.there} neigh show ${address}`))?.[1];
  };

  test("only its addresses resolve to it, even with strict reverse path filtering", async () => {
    sysctl(lab.here, "net.ipv4.conf.all.rp_filter=1");
    expect(await lab.act("monitor", PARAMS)).toBe(7);
    for (const action of ["validate-all", "start", "start", "monitor"])
      expect(await lab.run(action, PARAMS)).toMatchObject({ rc: 0, stderr: "" });
    expect([macOf("10.9.0.100"), macOf("fd09::100")]).toEqual([MAC, MAC]);
    expect(macOf("10.9.0.1")).not.toBe(MAC);
    for (const peer of ["10.9.0.2", "fd09::2"])
      expect(ip(`-n ${lab.here} route get ${peer}`)).toContain("dev eth0");
    expect([await lab.act("stop", PARAMS), await lab.act("stop", PARAMS)]).toEqual([0, 0]);
    expect(macvlans()).toBe("");
  });

  test("the monitor fails if the macvlan interface is down", async () => {
    const params = { ...PARAMS, ip: "10.9.0.100" };
    await lab.act("start", params);
    ip(`-n ${lab.here} link set ${lab.holders("10.9.0.100")[0]} down`);
    expect(await lab.act("monitor", params)).toBe(1);
  });

  test("a start fails if another interface has the MAC address, and the stop keeps that one", async () => {
    ip(`-n ${lab.here} link add link eth0 name vrrp.51 address ${MAC} up type macvlan`);
    expect((await lab.run("start", PARAMS)).stderr).toContain("another interface has it");
    expect(await lab.act("stop", PARAMS)).toBe(0);
    expect(macvlans().match(/\S+(?=@)/g)).toEqual(["vrrp.51"]);
  });

  test.each([
    [{ virtual_mac: "01:00:5e:00:01:33" }, 6],
    [{ nic: "" }, 6],
    [{ nic: "eth9" }, 5],
  ])("%j fails the start but not the stop", async (change, code) => {
    const params = { ...PARAMS, ...change };
    expect([await lab.act("start", params), await lab.act("stop", params)]).toEqual([code, 0]);
  });
});
