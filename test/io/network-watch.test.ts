import { type ChildProcess, spawn } from "node:child_process";
import { join } from "node:path";
import { afterEach, describe, expect, test } from "vitest";
import { InterfaceTable, readIpLine } from "../../src/io/host/ip-lines.ts";
import { readGateways, readIpv4Routes, readIpv6Routes } from "../../src/io/host/route-files.ts";
import type { NetworkState } from "../../src/model/network/network-state.ts";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { ip, pidsIn, removeNamespace, until } from "../../src/tools/lab/lab-commands.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

describe("lines of ip(8), as iproute2 6.1 prints them", () => {
  const lines = [
    "3: eth0@eth1: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc noqueue state UP group default \\    link/ether ca:ac:93:61:87:e3 brd ff:ff:ff:ff:ff:ff",
    "3: eth0    inet 10.9.0.1/24 scope global eth0\\       valid_lft forever preferred_lft forever",
    "3: eth0    inet6 fd09::1/64 scope global nodad \\       valid_lft forever preferred_lft forever",
    "4: tun0    inet 10.8.0.1 peer 10.8.0.2/32 scope global tun0\\       valid_lft forever",
  ];

  function told(...more: string[]) {
    const table = new InterfaceTable();
    for (const line of [...lines, ...more].map(readIpLine)) if (line) table.apply(line);
    return table.interfaces(false);
  }

  test("a link with its addresses", () => {
    const addresses = ["10.9.0.1/24", "fd09::1/64"];
    expect(told()).toEqual([{ name: "eth0", isUp: true, hasCarrier: true, addresses }]);
  });

  test("without a carrier, though the lower layer has not noticed yet", () => {
    const line =
      "3: eth0@eth1: <NO-CARRIER,BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 state LOWERLAYERDOWN";
    expect(told(line)).toMatchObject([{ isUp: true, hasCarrier: false }]);
  });

  test("disabled, then renamed: the addresses go along, and are named by the old name for a while", () => {
    const found = told(
      "3: lan0@eth1: <BROADCAST,MULTICAST> mtu 1500 qdisc noqueue state DOWN group default",
      "Deleted 3: eth0    inet6 fd09::1/64 scope global nodad \\       valid_lft forever",
    );
    const addresses = ["10.9.0.1/24"];
    expect(found).toEqual([{ name: "lan0", isUp: false, hasCarrier: false, addresses }]);
  });

  test.each([
    ["lo: <LOOPBACK,UP,LOWER_UP>", true],
    ["dummy0: <BROADCAST,NOARP,UP,LOWER_UP>", true],
    ["tunl0@NONE: <NOARP,UP,LOWER_UP>", true],
    ["wg0: <POINTOPOINT,NOARP,UP,LOWER_UP>", undefined],
  ])("whether other hosts reach its addresses: %s", (link, isLocal) => {
    expect(told(`9: ${link} mtu 1500 state UNKNOWN`)[1]?.isLocal).toBe(isLocal);
  });

  test("a host that answers for all its addresses on every interface hides none", () => {
    const table = new InterfaceTable();
    table.apply(readIpLine("1: lo: <LOOPBACK,UP,LOWER_UP> mtu 65536 state UNKNOWN")!);
    expect(table.interfaces(true)).toEqual([
      { name: "lo", isUp: true, hasCarrier: true, addresses: [] },
    ]);
  });

  test("secondary addresses come last as sources, and a promoted one follows the other primaries", () => {
    const added = [
      "3: eth0    inet 10.9.0.2/24 scope global secondary eth0",
      "3: eth0    inet 169.254.0.1/16 scope link eth0",
      "3: eth0    inet 10.7.0.1/32 scope global eth0",
    ];
    expect(told(...added)[0]?.sources).toEqual(["10.9.0.1/24", "10.7.0.1/32", "10.9.0.2/24"]);
    const promoted = [`Deleted ${lines[1]}`, "3: eth0    inet 10.9.0.2/24 scope global eth0"];
    expect(told(...added, ...promoted)[0]?.sources).toEqual(["10.7.0.1/32", "10.9.0.2/24"]);
  });

  test("removed", () => {
    expect(told("Deleted 3: eth0@NONE: <BROADCAST,MULTICAST> mtu 1500 state DOWN")).toEqual([]);
  });
});

test("routes of /proc/net", () => {
  const four = `Iface	Destination	Gateway 	Flags	RefCnt	Use	Metric	Mask		MTU	Window	IRTT
eth0	00000000	010200C0	0003	0	0	0	00000000	0	0	0
eth0	000200C0	00000000	0001	0	0	0	00FFFFFF	0	0	0
*	0000FEA9	00000000	0200	0	0	0	0000FFFF	0	0	0
`;
  expect(readIpv4Routes(four)).toEqual([
    { to: "0.0.0.0/0", interface: "eth0", hasGateway: true },
    { to: "192.0.2.0/24", interface: "eth0" },
  ]);
  const six = `fd000000000000000000000000000000 40 00000000000000000000000000000000 00 00000000000000000000000000000000 00000100 00000001 00000000 00000001     eth0
00000000000000000000000000000000 00 00000000000000000000000000000000 00 00000000000000000000000000000000 ffffffff 00000001 00000000 00200200       lo
`;
  expect(readIpv6Routes(six)).toEqual([
    { to: "fd00:0000:0000:0000:0000:0000:0000:0000/64", interface: "eth0" },
  ]);
});

test("the gateways in the files of /proc", () => {
  const four = `Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT
eth0\t00000000\tFE00000A\t0003\t0\t0\t0\t00000000\t0\t0\t0
eth0\t0000000A\t00000000\t0001\t0\t0\t0\t00FFFFFF\t0\t0\t0
`;
  const any = "00000000000000000000000000000000";
  const six = `${any} 00 ${any} 00 fe800000000000000000000000000001 00000400 00000001 00000000 00000003     eth1
${any} 00 ${any} 00 ${any} ffffffff 00000001 00000000 00200200       lo
`;
  expect(readGateways(four, six)).toEqual([
    { address: "10.0.0.254", interface: "eth0" },
    { address: "fe80:0000:0000:0000:0000:0000:0000:0001", interface: "eth1" },
  ]);
});

describe.skipIf(lacks(NAMESPACES))("a real host", () => {
  const namespace = `pcl${process.pid}nw`;
  let child: ChildProcess | undefined;
  afterEach(() => {
    child?.kill("SIGKILL");
    removeNamespace(namespace);
  });

  /** Starts a watch, by the command `before` if there is one; gives the states that it has told so far. */
  function watch(...before: string[]): () => NetworkState[] {
    const printer = join(ROOT, "dist-test/support/network-printer.js");
    child = spawn("ip", ["netns", "exec", namespace, ...before, process.execPath, printer]);
    let text = "";
    child.stdout?.setEncoding("utf8").on("data", (more: string) => {
      text += more;
    });
    return () =>
      text
        .split("\n")
        .slice(0, -1)
        .map((line) => JSON.parse(line));
  }

  test("every change is seen, and nothing is left of the watch when its owner is killed", async () => {
    ip("netns", "add", namespace);
    const on = (...args: string[]) => ip("-n", namespace, ...args);
    on("link", "add", "eth0", "type", "veth", "peer", "name", "eth1");
    const states = watch();
    const seen = (what: string, test: (state: NetworkState) => boolean) =>
      until(what, async () => states().slice(-1).some(test));
    const eth0 = (state: NetworkState) => state.interfaces.find(({ name }) => name === "eth0");
    await seen("the first state", (state) => eth0(state)?.isUp === false);
    on("link", "set", "eth0", "up");
    await seen("it waits for the other end", (state) => eth0(state)?.isUp === true);
    on("link", "set", "eth1", "up");
    await seen("a carrier", (state) => eth0(state)?.hasCarrier === true);
    on("addr", "add", "10.9.0.1/24", "dev", "eth0");
    await seen("an address and its route", ({ interfaces, routes }) => {
      const isThere = interfaces.some(({ addresses }) => addresses.includes("10.9.0.1/24"));
      return isThere && routes?.some(({ to }) => to === "10.9.0.0/24") === true;
    });
    on("addr", "flush", "dev", "eth0");
    await seen("it is gone", (state) => eth0(state)?.addresses.includes("10.9.0.1/24") === false);
    expect(pidsIn(namespace).length).toBe(3);
    child?.kill("SIGKILL");
    await until("all have ended", async () => pidsIn(namespace).length === 0);
  });

  test("an interrupted list takes no address away, and is read again", async () => {
    ip("netns", "add", namespace);
    ip("-n", namespace, "addr", "add", "10.9.0.1/32", "dev", "lo");
    // The second list of addresses is empty, and the third has one more.
    const standIn = `#!/bin/sh
PATH=\${PATH#*:}
[ "$*" = "-o address show" ] && echo >>$0.count && case $(wc -l <$0.count) in
2) echo "Dump was interrupted and may be inconsistent." >&2; exit ;;
3) echo "1: lo    inet 10.9.0.3/32 scope global lo" ;;
esac
exec ip "$@"`;
    // ip-netns(8): the command has a mount namespace of its own.
    const script = `mount -t tmpfs none /usr/local/sbin && cd /usr/local/sbin &&
      printf '%s\\n' "$0" >ip && chmod +x ip && exec "$@"`;
    const states = watch("sh", "-c", script, standIn);
    const addresses = () => states().map(({ interfaces }) => interfaces[0]?.addresses.join());
    await until("the third list", async () => addresses().at(-1)?.includes("10.9.0.3") === true);
    expect(addresses()).toEqual(["10.9.0.1/32", "10.9.0.1/32,10.9.0.3/32"]);
  });
});
