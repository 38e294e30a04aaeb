import { spawn, spawnSync } from "node:child_process";
import { describe, expect, onTestFinished, test } from "vitest";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";
import { standInIp } from "./sandbox.ts";
import { VipLab } from "./vip-lab.ts";

describe.skipIf(lacks(NAMESPACES, "perl"))("another program changes addresses all the time", () => {
  const lab = new VipLab(true);

  /** The kernel lists addresses of a narrower scope first, so each of these shifts all others. */
  function churn(): void {
    const each = (verb: string) =>
      `for i in $(seq 30); do echo "addr ${verb} 10.7.0.$i/32 dev eth0 scope link"; done`;
    const loop = `for _ in $(seq 20000); do ${each("add")}; ${each("del")}; done`;
    const script = `${loop} | ip -n ${lab.here} -batch -`;
    const { pid } = spawn("sh", ["-c", script], { detached: true, stdio: "ignore" });
    onTestFinished(() => void process.kill(-pid!, "SIGKILL"));
  }

  test("the daemon finds each of many addresses, and its stop leaves none", async () => {
    // So many that the kernel lists them in several parts.
    const addresses = Array.from({ length: 1_000 }, (_, i) => `10.8.${i >> 8}.${i & 255}/32`);
    const params = { ip: addresses.join(" "), nic: "eth0", duplicate_check: "off" };
    churn();
    for (let round = 0; round < 4; round++) {
      expect(await lab.act("start", params)).toBe(0);
      for (let i = 0; i < 3; i++) expect(await lab.act("monitor", params)).toBe(0);
      expect(await lab.act("stop", params)).toBe(0);
      const left = spawnSync("ip", ["-n", lab.here, "-o", "addr", "show", "to", "10.8.0.0/16"]);
      expect(String(left.stdout)).toBe("");
    }
    expect(lab.left).toEqual([]);
  }, 120_000);
});

describe.skipIf(lacks(NAMESPACES))("the agent gets interrupted lists of addresses", () => {
  const lab = new VipLab(false);
  const params = { ip: "10.9.0.100/24", nic: "eth0" };

  function interrupted(times: number, given: Record<string, string> = params) {
    return { ...given, PATH: standInIp(lab.sandbox.dir, { interrupted: times }) };
  }

  test("a start and a monitor look again", async () => {
    expect(await lab.act("start", interrupted(7))).toBe(0);
    expect(await lab.act("monitor", interrupted(7))).toBe(0);
  });

  test("a stop looks again for an address that is not where it was put up", async () => {
    expect(await lab.act("start", { ...params, ip: "10.9.0.100/27" })).toBe(0);
    const forgetful = interrupted(1, { ...params, OCF_RESOURCE_INSTANCE: "other" });
    expect([await lab.act("stop", forgetful), lab.holders("10.9.0.100")]).toEqual([0, []]);
  });

  test("an address that all of them lack is not running, and its stop succeeds", async () => {
    expect(await lab.act("monitor", interrupted(1_000))).toBe(7);
    expect(await lab.act("stop", interrupted(1_000))).toBe(0);
  });
});
