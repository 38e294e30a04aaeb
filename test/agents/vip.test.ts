import { spawn, spawnSync } from "node:child_process";
import { existsSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { AGENT_PATHS } from "../../src/io/agents/agent-lookup.ts";
import { guardWords } from "../../src/io/guardian/guardian-lines.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";
import { ip, pathWith, Sandbox, until } from "./sandbox.ts";
import { VipLab, WAYS } from "./vip-lab.ts";

describe.skipIf(lacks("ip"))("parameters", () => {
  const wrong = [
    ["no address", {}, 6, /ip is missing/],
    ["no address at all", { ip: "example" }, 6, /is not an address/],
    ["letters in an IPv4 address", { ip: "10.0.0.x" }, 6, /is not an address/],
    ["a prefix too long", { ip: "10.0.0.1/33" }, 6, /too long/],
    ["a prefix that is none", { ip: "10.0.0.1/a" }, 6, /bad prefix length/],
    ["a mask with a hole", { ip: "10.0.0.1", cidr_netmask: "255.0.255.0" }, 6, /bad prefix length/],
    ["a check of another kind", { ip: "127.0.0.1", duplicate_check: "maybe" }, 6, /after, before/],
    ["a hostile interface", { ip: "10.0.0.1/24", nic: "eth0;reboot" }, 6, /not an interface name/],
    ["a hostile address", { ip: "10.0.0.1;reboot" }, 6, /is not an address/],
    ["a count that is none", { ip: "10.0.0.1", announce_count: "x" }, 6, /not a number/],
    ["a missing interface", { ip: "10.0.0.1", nic: "nope0" }, 5, /no interface nope0/],
  ] as const;
  test.each(wrong)("%s", (_, params, rc, message) => {
    const sandbox = new Sandbox();
    const result = sandbox.action("vip", "validate-all", params);
    sandbox.close();
    expect(result).toMatchObject({ rc });
    expect(result.stderr).toMatch(message);
  });

  test("an unknown action is not implemented", () => {
    const sandbox = new Sandbox();
    expect(sandbox.action("vip", "explode").rc).toBe(3);
    sandbox.close();
  });
});

describe.skipIf(lacks(NAMESPACES, "perl")).each(WAYS)("with real addresses, %s", (_, isQuick) => {
  const lab = new VipLab(isQuick);
  const { act, run } = lab;

  /** Whether the kernel looks for duplicates of addresses that others add. */
  function acceptsDad(): string {
    return ip(`netns exec ${lab.here} cat /proc/sys/net/ipv6/conf/eth0/accept_dad`);
  }

  const forms = [
    ["IPv4, interface given", { ip: "10.9.0.100/24", nic: "eth0" }, "10.9.0.100/24"],
    ["IPv4, interface found", { ip: "10.9.0.100/24" }, "10.9.0.100/24"],
    ["IPv4, host address", { ip: "10.9.0.100" }, "10.9.0.100/32"],
    ["IPv4, IPaddr2's netmask", { ip: "10.9.0.100", cidr_netmask: "24" }, "10.9.0.100/24"],
    ["IPv4, a mask", { ip: "10.9.0.100", cidr_netmask: "255.255.255.0" }, "10.9.0.100/24"],
    ["IPv4, a zero too many", { ip: "10.9.0.100/024" }, "10.9.0.100/24"],
    ["IPv6, interface in the address", { ip: "fe80::99%eth0/64" }, "fe80::99/64"],
    ["IPv6, interface given", { ip: "fd09::100/64", nic: "eth0" }, "fd09::100/64"],
    ["IPv6, found, long form", { ip: "fd09:0:0:0::0100/64" }, "fd09::100/64"],
  ] as const;
  test.each(forms)("every action twice: %s", async (form, params, shown) => {
    const there = () => ip(`-n ${lab.here} addr show dev eth0`).includes(` ${shown} `);
    expect(await act("monitor", params)).toBe(7);
    expect([await act("stop", params), await act("stop", params)]).toEqual([0, 0]);
    expect([await act("start", params), there()]).toEqual([0, true]);
    expect([await act("start", params), there()]).toEqual([0, true]);
    expect([await act("monitor", params), await act("monitor", params)]).toEqual([0, 0]);
    expect([await act("validate-all", params), await act("validate-all", params)]).toEqual([0, 0]);
    expect([await act("stop", params), there()]).toEqual([0, false]);
    expect([await act("stop", params), await act("monitor", params)]).toEqual([0, 7]);
    if (isQuick && !/mask|zero/.test(form))
      expect(lab.left).toEqual(["validate-all", "validate-all"]);
    expect(ip(`-n ${lab.here} addr show dev eth0`)).toContain("10.9.0.1/24");
  });

  test("on lo it is there alone: its network stays where it was", async () => {
    const params = { ip: "10.9.0.100/24", nic: "lo" };
    expect([await act("start", params), await act("monitor", params)]).toEqual([0, 0]);
    expect(ip(`-n ${lab.here} addr show dev lo`)).toContain(" 10.9.0.100/32 ");
    expect(ip(`-n ${lab.here} route get 10.9.0.2`)).toContain("dev eth0");
    expect([await act("stop", params), await act("monitor", params)]).toEqual([0, 7]);
  });

  test("the address is labelled as ours", async () => {
    await act("start", { ip: "10.9.0.100/24", nic: "eth0" });
    expect(ip(`-n ${lab.here} -o addr show label eth0:pcl`)).toContain("10.9.0.100/24");
  });

  test("neighbours learn of the takeover at once, IPv4", async () => {
    ip(`-n ${lab.there} neigh replace 10.9.0.100 lladdr 02:00:00:00:00:01 dev eth1 nud stale`);
    await act("start", { ip: "10.9.0.100/24", nic: "eth0" });
    const mac = ip(`-n ${lab.here} -o link show dev eth0`).match(/link\/ether (\S+)/)?.[1];
    const learned = () => ip(`-n ${lab.there} neigh show 10.9.0.100`).includes(mac!);
    expect(await until(learned)).toBe(true);
  });

  test.skipIf(lacks("ping"))(
    "an IPv6 address answers, but is not the source of the host's own connections",
    async () => {
      await act("start", { ip: "fd09::100/64", nic: "eth0" });
      const shown = ip(`-n ${lab.here} -6 addr show dev eth0 to fd09::100`);
      expect(shown).toMatch(/deprecated/);
      expect(ip(`-n ${lab.here} -6 route get fd09::2`)).toContain(" src fd09::1 ");
      expect(ip(`netns exec ${lab.there} ping -6 -c 1 -W 2 fd09::100`)).toContain(
        " 0% packet loss",
      );
    },
  );

  test.skipIf(lacks("ping", "arping"))(
    "with the syntax of Habets' arping, it announces and finds no duplicate",
    async () => {
      const bin = pathWith(join(lab.sandbox.dir, "bin"), [
        "ip",
        "sh",
        "grep",
        "sleep",
        "rm",
        "mkdir",
        "ping",
      ]);
      // As its version 2.23 does with these words; what is to be sent is sent by the one of iputils.
      const real = spawnSync("sh", ["-c", "command -v arping"], { encoding: "utf8" }).stdout.trim();
      const stub = `#!/bin/sh
case "$*" in
*-s\\ 10.*) echo "arping: Weird MAC addr" >&2; exit 1 ;;
-D*) echo ". 100% packet loss (0 extra)"; exit 1 ;;
-r*) exit 1 ;;
esac
while [ $# -gt 1 ]; do [ "$1" = -i ] && nic=$2; shift; done
${real} -q -U -c 1 -w 1 -I "$nic" -s "$1" "$1"
exit 1
`;
      writeFileSync(join(bin, "arping"), stub, { mode: 0o755 });
      const params = { ip: "10.9.0.100/24", nic: "eth0", duplicate_check: "before", PATH: bin };
      ip(`-n ${lab.there} neigh replace 10.9.0.100 lladdr 02:00:00:00:00:01 dev eth1 nud stale`);
      expect(await act("start", params)).toBe(0);
      const mac = ip(`-n ${lab.here} -o link show dev eth0`).match(/link\/ether (\S+)/)?.[1];
      const learned = () => ip(`-n ${lab.there} neigh show 10.9.0.100`).includes(mac!);
      expect(await until(learned)).toBe(true);
    },
  );

  test("announce repeats it where the address is up, and only there", async () => {
    const params = { ip: "10.9.0.100/24", nic: "eth0", announce_count: "1" };
    expect(await act("announce", params)).toBe(7);
    // The start itself announces nothing, so that what the neighbour learns it learns afterwards.
    await act("start", { ...params, announce_count: "0", duplicate_check: "off" });
    const mac = ip(`-n ${lab.here} -o link show dev eth0`).match(/link\/ether (\S+)/)?.[1];
    const learned = () => ip(`-n ${lab.there} neigh show 10.9.0.100`).includes(mac!);
    ip(`-n ${lab.there} neigh replace 10.9.0.100 lladdr 02:00:00:00:00:01 dev eth1 nud stale`);
    expect(learned()).toBe(false);
    expect(await act("announce", params)).toBe(0);
    expect(await until(learned)).toBe(true);
  });

  test("neighbours learn of the takeover at once, IPv6", async () => {
    ip(`-n ${lab.there} neigh replace fd09::100 lladdr 02:00:00:00:00:01 dev eth1 nud stale`);
    // By the kernel alone: what an agent could send besides takes tools that not everybody has.
    await act("start", { ip: "fd09::100/64", nic: "eth0", announce_count: "0" });
    const mac = ip(`-n ${lab.here} -o link show dev eth0`).match(/link\/ether (\S+)/)?.[1];
    const learned = () => ip(`-n ${lab.there} neigh show fd09::100`).includes(mac!);
    expect(await until(learned)).toBe(true);
    expect(acceptsDad()).toBe("1\n");
  });

  test("two addresses of one subnet: taking the first down leaves the second", async () => {
    ip(`-n ${lab.here} addr del 10.9.0.1/24 dev eth0`);
    await act("start", { ip: "10.9.0.100/24", nic: "eth0", OCF_RESOURCE_INSTANCE: "one" });
    await act("start", { ip: "10.9.0.101/24", nic: "eth0", OCF_RESOURCE_INSTANCE: "two" });
    await act("stop", { ip: "10.9.0.100/24", nic: "eth0", OCF_RESOURCE_INSTANCE: "one" });
    expect(ip(`-n ${lab.here} addr show dev eth0`)).toContain("10.9.0.101/24");
  });

  test("a lost link makes the monitor fail, and a start", async () => {
    const params = { ip: "10.9.0.100/24", nic: "eth0", PACELINE_LINKS: "" };
    await act("start", params);
    ip(`-n ${lab.there} link set eth1 down`);
    const result = await run("monitor", params);
    expect(result.rc).toBe(1);
    expect(result.stderr).toContain("eth0 is down or has no carrier");
    expect(await act("monitor", { ...params, link_check: "false" })).toBe(0);
    await act("stop", params);
    expect(await act("start", params)).toBe(1);
    expect(ip(`-n ${lab.here} addr show dev eth0`)).not.toContain("10.9.0.100");
  });

  test.each(["10.9.0.100/24", "fd09::100/64"])(
    "where the cluster watches the links, %s can be up without one",
    async (address) => {
      const params = { ip: address, PACELINE_LINKS: "watched" };
      const isThere = () => ip(`-n ${lab.here} addr show dev eth0`).includes(` ${address} `);
      ip(`-n ${lab.there} link set eth1 down`);
      expect([await act("start", params), isThere()]).toEqual([0, true]);
      expect(await act("monitor", params)).toBe(0);
      ip(`-n ${lab.there} link set eth1 up`);
      expect([await act("monitor", params), isThere()]).toEqual([0, true]);
      expect([await act("stop", params), isThere()]).toEqual([0, false]);
    },
  );

  const versions = [
    ["IPv4", "10.9.0.100/24", ""],
    ["IPv6", "fd09::100/64", " nodad"],
  ] as const;

  test.each(versions)(
    "another holder is refused when looked for before, degraded when found after: %s",
    async (_, address, how) => {
      const give = () => ip(`-n ${lab.there} addr add ${address} dev eth1${how}`);
      const take = () => ip(`-n ${lab.there} addr del ${address} dev eth1`);
      give();
      const params = { ip: address, nic: "eth0" };
      const before = await run("start", { ...params, duplicate_check: "before" });
      expect(before.rc).toBe(1);
      expect(before.stderr).toContain(`another host answers for ${address.split("/")[0]}`);
      expect(acceptsDad()).toBe("1\n");
      expect(await act("start", params)).toBe(0);
      const found = join(lab.sandbox.dir, "paceline-vip-test.duplicate");
      expect(await until(() => existsSync(found) && statSync(found).size > 0)).toBe(true);
      expect(await act("monitor", params)).toBe(190);
      take();
      // Without anybody's help: the holder that has gone is not held against the address.
      expect(await act("monitor", params)).toBe(0);
      give();
      expect(await act("monitor", params)).toBe(0);
      expect(await act("monitor", { ...params, OCF_CHECK_LEVEL: "10" })).toBe(190);
    },
  );

  test.skipIf(lacks("ping")).each(versions)(
    "without arping or ndisc6, ping looks for a duplicate: %s",
    async (_, address, how) => {
      const params = { ip: address, nic: "eth0", duplicate_check: "before" };
      const PATH = pathWith(join(lab.sandbox.dir, "with-ping"), [
        "ip",
        "ping",
        "grep",
        "mkdir",
        "sleep",
        "rm",
      ]);
      expect(await act("start", { ...params, PATH })).toBe(0);
      expect(await act("stop", params)).toBe(0);
      ip(`-n ${lab.there} addr add ${address} dev eth1${how}`);
      expect(await act("start", { ...params, PATH })).toBe(1);
      const bare = pathWith(join(lab.sandbox.dir, "bare"), ["ip", "grep", "mkdir", "sleep", "rm"]);
      expect(await act("start", { ...params, PATH: bare })).toBe(5);
    },
  );

  test.each(versions)("a routine announcement reaches the neighbours: %s", async (_, address) => {
    const params = { ip: address, nic: "eth0", duplicate_check: "off" };
    const [plain] = address.split("/");
    ip(`-n ${lab.here} addr add ${address} dev eth0${address.includes(":") ? " nodad" : ""}`);
    ip(`-n ${lab.there} neigh replace ${plain} lladdr 02:00:00:00:00:01 dev eth1 nud stale`);
    expect(await act("announce", { ...params, OCF_RESKEY_CRM_meta_announce: "once" })).toBe(0);
    const mac = ip(`-n ${lab.here} -o link show dev eth0`).match(/link\/ether (\S+)/)?.[1];
    expect(await until(() => ip(`-n ${lab.there} neigh show ${plain}`).includes(mac!))).toBe(true);
  });

  test("several addresses of both families are one resource", async () => {
    const params = { ip: "10.9.0.100/24, fd09::100/64 10.9.0.101", nic: "eth0" };
    const shown = ["10.9.0.100/24", "fd09::100/64", "10.9.0.101/32"];
    const there = () =>
      shown.filter((each) => ip(`-n ${lab.here} addr show`).includes(` ${each} `));
    expect([await act("monitor", params), await act("stop", params)]).toEqual([7, 0]);
    expect([await act("start", params), await act("start", params)]).toEqual([0, 0]);
    expect([await act("monitor", params), there()]).toEqual([0, shown]);
    ip(`-n ${lab.here} addr del fd09::100/64 dev eth0`);
    const missing = await run("monitor", params);
    expect(missing).toMatchObject({ rc: 1 });
    expect(missing.stderr).toContain("fd09::100 is missing, while 10.9.0.101 is up");
    expect([await act("start", params), await act("monitor", params)]).toEqual([0, 0]);
    expect([await act("stop", params), there()]).toEqual([0, []]);
    expect(await act("monitor", params)).toBe(7);
    expect(ip(`-n ${lab.here} addr show dev eth0`)).toContain("10.9.0.1/24");
  });

  test("all neighbours learn of several addresses at once", async () => {
    const addresses = ["10.9.0.100", "10.9.0.101", "fd09::100"];
    for (const each of addresses) {
      ip(`-n ${lab.there} neigh replace ${each} lladdr 02:00:00:00:00:01 dev eth1 nud stale`);
    }
    const params = { ip: addresses.join(" "), nic: "eth0" };
    expect(await act("start", params)).toBe(0);
    const mac = ip(`-n ${lab.here} -o link show dev eth0`).match(/link\/ether (\S+)/)?.[1];
    const learned = () =>
      addresses.every((e) => ip(`-n ${lab.there} neigh show ${e}`).includes(mac!));
    expect(await until(learned)).toBe(true);
  });

  test("nothing is announced that has gone meanwhile", async () => {
    await act("start", { ip: "10.9.0.100/24", nic: "eth0" });
    ip(`-n ${lab.here} addr del 10.9.0.100/24 dev eth0`);
    const other = "02:00:00:00:00:01";
    ip(`-n ${lab.there} neigh replace 10.9.0.100 lladdr ${other} dev eth1 nud stale`);
    // Three further announcements were due by then.
    await new Promise((resolve) => setTimeout(resolve, 1_200));
    expect(ip(`-n ${lab.there} neigh show 10.9.0.100`)).toContain(other);
  });

  test("routes and rules come and go with the address", async () => {
    const params = {
      ip: "10.9.0.100/24",
      nic: "eth0",
      routes: "default via 10.9.0.2 table 100; fd0a::/64 via fd09::2",
      rules: "from 10.9.0.100 table 100",
    };
    const ways = () => [
      ip(`-n ${lab.here} route show table all`).includes("default via 10.9.0.2 dev eth0 table 100"),
      ip(`-n ${lab.here} -6 route`).includes("fd0a::/64 via fd09::2"),
      ip(`-n ${lab.here} rule`).split("from 10.9.0.100 lookup 100").length - 1,
    ];
    expect([await act("start", params), await act("start", params)]).toEqual([0, 0]);
    expect(ways()).toEqual([true, true, 1]);
    ip(`-n ${lab.here} route flush table 100`);
    expect([await act("monitor", params), ways()]).toEqual([0, [true, true, 1]]);
    expect([await act("stop", params), await act("stop", params)]).toEqual([0, 0]);
    expect(ways()).toEqual([false, false, 0]);
    const wrong = await run("start", { ...params, routes: "default via 192.0.2.1" });
    expect(wrong.rc).toBe(1);
    expect(wrong.stderr).toContain("route default via 192.0.2.1 was not accepted");
    expect((await run("start", { ...params, rules: "from $(reboot)" })).rc).toBe(6);
  });

  test("an IPv6 address serves at once: nobody waits for its duplicate detection", async () => {
    await act("start", { ip: "fd09::100/64", nic: "eth0" });
    const shown = ip(`-n ${lab.here} -6 addr show dev eth0 to fd09::100`);
    expect(shown).toContain("fd09::100/64");
    expect(shown).not.toMatch(/tentative|optimistic/);
    expect(shown).toContain("nodad");
  });

  test("the guardian takes the addresses down when the daemon is gone", async () => {
    const runDir = lab.sandbox.dir;
    writeFileSync(join(runDir, "guardian.token"), "t\n");
    const addresses = [
      ["four", "10.9.0.100/24"],
      ["six", "fd09::100/64"],
    ] as const;
    for (const [resource, address] of addresses) {
      const params = { ip: address, nic: "eth0", OCF_RESOURCE_INSTANCE: resource };
      expect(await act("start", params)).toBe(0);
    }
    const lines = addresses.map(([resource, address], index) => {
      const params = { ip: address, nic: "eth0", OCF_RESOURCE_INSTANCE: resource };
      const words = guardWords(
        {
          resource,
          agent: { class: "ocf", provider: "paceline", type: "vip" },
          params,
          env: { OCF_RESKEY_ip: address, OCF_RESOURCE_INSTANCE: resource, HA_RSCTMP: runDir },
          timeoutMs: 5000,
          addresses: [`${address.split("/")[0]}%eth0`],
        },
        AGENT_PATHS,
      );
      return `set ${index} ${words}\n`;
    });
    const script = `${AGENT_PATHS.agentDirs[0]}/lib/guardian`;
    const guardian = spawn(
      "ip",
      ["netns", "exec", lab.here, "/bin/sh", script, runDir, "t", "0.05"],
      {
        stdio: ["pipe", "ignore", "ignore"],
      },
    );
    guardian.stdin.write(`${lines.join("")}order 0 1\n`);
    expect(ip(`-n ${lab.here} addr show dev eth0`)).toContain("10.9.0.100");
    guardian.stdin.end();
    const gone = () => !/10\.9\.0\.100|fd09::100/.test(ip(`-n ${lab.here} addr show dev eth0`));
    expect(await until(gone)).toBe(true);
    expect(await until(() => guardian.exitCode === 0)).toBe(true);
    expect(ip(`-n ${lab.here} addr show dev eth0`)).toContain("10.9.0.1/24");
    expect(existsSync(join(runDir, "paceline-vip-four"))).toBe(false);
  });
});
