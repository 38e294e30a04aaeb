import { spawnSync } from "node:child_process";
import { describe, expect, onTestFinished, test } from "vitest";
import { QuickVip } from "../../src/io/addresses/quick-vip.ts";
import { OWN_AGENT_DIR } from "../../src/io/agents/agent-lookup.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";
import { ip, sysctl } from "./sandbox.ts";
import { VipLab, WAYS } from "./vip-lab.ts";

const PARAMS = {
  ip: "10.9.0.100/24",
  nic: "eth0",
  announce_count: "0",
  duplicate_check: "off",
  PACELINE_LINKS: "watched",
};
const YIELD = { ...PARAMS, CRM_meta_announce: "yield" };

/** Adds the virtual address before the host's own, on an interface that promotes no secondary addresses. */
function displace({ here }: VipLab, virtual = PARAMS.ip, own = "10.9.0.1/24"): void {
  for (const nic of ["all", "eth0"]) sysctl(here, `net.ipv4.conf.${nic}.promote_secondaries=0`);
  ip(`-n ${here} -4 addr flush dev eth0`);
  for (const address of [virtual, own]) ip(`-n ${here} addr add ${address} dev eth0`);
  ip(`-n ${here} route add default via 10.9.0.2 dev eth0 onlink`);
}

const sourceTo = ({ here }: VipLab, address: string) =>
  /src (\S+)/.exec(ip(`-n ${here} route get ${address}`))?.[1];

describe.skipIf(lacks(NAMESPACES)).each(WAYS)("yielding the source %s", (_way, isQuick) => {
  const lab = new VipLab(isQuick);

  test.each([
    ["10.9.0.100/24 brd + label eth0:pcl", "10.9.0.1/24"],
    ["10.9.0.100/24 metric 7 valid_lft 900 preferred_lft 900", "10.9.0.1/24"],
    ["10.9.0.100/32 noprefixroute", "10.9.0.1/32"],
  ])("keeps the attributes and routes of %s", async (virtual, own) => {
    displace(lab, virtual, own);
    ip(`-n ${lab.here} route add 10.1.0.0/24 dev eth0 src 10.9.0.100`);
    ip(`-n ${lab.here} route add 10.2.0.0/24 dev eth0 src 10.9.0.1 table 7`);
    const shown = () =>
      ip(`-n ${lab.here} -o addr show to 10.9.0.100`).replace(/secondary |\d+sec/g, "");
    const before = shown();
    expect(sourceTo(lab, "10.3.0.1")).toBe("10.9.0.100");
    expect(await lab.run("announce", YIELD)).toMatchObject({ rc: 0, stderr: "" });
    expect(["10.9.0.2", "10.3.0.1", "10.1.0.1"].map((to) => sourceTo(lab, to))).toEqual([
      "10.9.0.1",
      "10.9.0.1",
      "10.9.0.100",
    ]);
    expect(ip(`-n ${lab.here} route show table 7`)).toContain("10.2.0.0/24");
    expect(shown()).toBe(before);
  });

  test("adds no missing address", async () => {
    expect(await lab.act("announce", YIELD)).toBe(7);
    expect(lab.holders("10.9.0.100")).toEqual([]);
  });
});

describe.skipIf(lacks(NAMESPACES, "/usr/bin/perl"))("with a read-only /proc/sys", () => {
  const lab = new VipLab(false);
  // `ip netns exec` creates a mount namespace.
  const confined = (more = ":") => [
    "netns",
    "exec",
    lab.here,
    "sh",
    "-c",
    `mount --bind -o ro /proc/sys /proc/sys && ${more} && exec "$@"`,
    "sh",
  ];
  const agent = (action: string, more?: string) =>
    spawnSync("ip", [...confined(more), `${OWN_AGENT_DIR}/vip`, action], {
      env: lab.sandbox.environment(YIELD),
    }).status;

  test.each(["stop", "announce"])("the agent's %s keeps the subnet's other addresses", (action) => {
    displace(lab);
    expect(agent(action)).toBe(0);
    expect(sourceTo(lab, "10.3.0.1")).toBe("10.9.0.1");
  });

  test("the daemon's stop keeps them", async () => {
    displace(lab);
    const quick = new QuickVip(["ip", ...confined()]);
    onTestFinished(() => quick.close());
    expect(await quick.run("stop", lab.sandbox.environment(PARAMS))).toBe(0);
    expect(sourceTo(lab, "10.3.0.1")).toBe("10.9.0.1");
  });

  test("without Perl, the agent refuses to reorder them", () => {
    displace(lab);
    expect(agent("announce", "mount --bind /dev/null /usr/bin/perl")).toBe(1);
    expect(lab.holders("10.9.0.1")).toEqual(["eth0"]);
  });
});
