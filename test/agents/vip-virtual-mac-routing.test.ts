import { beforeEach, describe, expect, test } from "vitest";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";
import { ip } from "./sandbox.ts";
import { VipLab } from "./vip-lab.ts";

const PARAMS = {
  nic: "eth0",
  virtual_mac: "00:00:5e:00:02:33",
  announce_count: "0",
  duplicate_check: "off",
};
/** The rules of firewalld's `IPv6_rpfilter`, for both families. */
const FILTER =
  "table inet strict { chain early { type filter hook prerouting priority 10; icmpv6 type nd-neighbor-solicit accept; fib saddr . mark . iif oif missing drop; }; }";

describe.skipIf(lacks(NAMESPACES, "ping", "nft", "sysctl"))(
  "a virtual MAC address behind a strict reverse path filter",
  { timeout: 30_000 },
  () => {
    const lab = new VipLab(false);
    const inside = (namespace: string, ...commands: string[]) =>
      commands.map((command) => ip(`netns exec ${namespace} ${command}`)).join("");
    const expectReply = (from: string, to: string) =>
      expect(inside(lab.there, `ping -c 1 -i 0.2 -w 15 -I ${from} ${to}`)).toContain("bytes from");
    beforeEach(() => void inside(lab.here, `nft ${FILTER}`));

    /** Connects a server, 10.8.0.2 and fd08::2, to a second interface of the host. */
    function addUplink(): void {
      const server = lab.sandbox.host("c");
      inside(lab.here, `ip link add wan type veth peer name wan netns ${server}`);
      for (const [index, name] of [lab.here, server].entries()) {
        inside(
          name,
          "sysctl net.ipv6.conf.wan.accept_dad=0",
          "ip link set wan up",
          `ip addr add 10.8.0.${index + 1}/24 dev wan`,
          `ip addr add fd08::${index + 1}/64 dev wan`,
        );
      }
      inside(server, "ip route add default via 10.8.0.1", "ip route add default via fd08::1");
      inside(
        lab.here,
        "sysctl net.ipv4.conf.default.forwarding=0 net.ipv4.conf.eth0.forwarding=1 net.ipv4.conf.wan.forwarding=1 net.ipv6.conf.all.forwarding=1",
      );
    }

    test("answers neighbours and routed clients, also after the rules were flushed", async () => {
      const params = { ...PARAMS, ip: "10.9.0.100/24 fd09::100/64" };
      inside(lab.there, "ip addr add fd07::2/128 dev eth1 nodad");
      inside(lab.here, "ip route add default via fd09::2");
      for (const action of ["start", "monitor"]) {
        inside(lab.here, "nft flush ruleset", `nft ${FILTER}`);
        expect(await lab.run(action, params)).toMatchObject({ rc: 0, stderr: "" });
        expectReply("10.9.0.2", "10.9.0.100");
        for (const client of ["fd09::2", "fd07::2"]) expectReply(client, "fd09::100");
      }
      const rules = inside(lab.here, "nft --handle list ruleset");
      await lab.act("monitor", params);
      expect(inside(lab.here, "nft --handle list ruleset")).toBe(rules);
      await lab.act("stop", params);
      expect(inside(lab.here, "nft list tables")).toBe("table inet strict\n");
    });

    test.each([
      ["fd0a::1", 64, "fd0a::5", "fd08::2"],
      ["fd09::100", 64, "fd09::5", "fd08::2"],
      ["fe80::1", 64, "fd09::5", "fd08::2"],
      ["10.10.0.1", 24, "10.10.0.5", "10.8.0.2"],
    ])("forwards as the gateway %s/%i of %s", async (gateway, prefix, client, server) => {
      addUplink();
      expect(await lab.act("start", { ...PARAMS, ip: `${gateway}/${prefix}` })).toBe(0);
      // As after a failover, the client knows the gateway, but the gateway must resolve the client.
      inside(
        lab.there,
        `ip addr add ${client}/${prefix} dev eth1 nodad`,
        `ip neigh add ${gateway} lladdr ${PARAMS.virtual_mac} dev eth1`,
        `ip route add default via ${gateway} dev eth1`,
      );
      expectReply(client, server);
    });
  },
);
