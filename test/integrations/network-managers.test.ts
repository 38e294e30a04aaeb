import { describe, expect, test } from "vitest";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";
import { expectOwnSources, sourceLab } from "../support/source-lab.ts";
import { SystemServices } from "./system-services.ts";

const NETWORKD = "/lib/systemd/systemd-networkd";

// Both profiles detect duplicates. That delays the host's address as DHCP would, so the virtual ones return first.
const PROFILE = `type ethernet con-name lan ifname eth0 ipv4.dad-timeout 1000 \
  ip4 10.77.0.1/24 gw4 10.77.0.250 ip6 fd77::1/64 gw6 fd77::250`;
const NETWORK = `[Match]
Name=eth0
[Network]
Address=fd77::1/64
Gateway=10.77.0.250
Gateway=fd77::250
IPv6AcceptRA=no
[Address]
Address=10.77.0.1/24
DuplicateAddressDetection=ipv4
`;

describe.skipIf(lacks(NAMESPACES, "dbus-daemon"))(
  "the host's own address stays the source",
  { timeout: 180_000 },
  () => {
    test.skipIf(lacks("NetworkManager"))("under NetworkManager", async () => {
      const lab = sourceLab();
      const node = lab.node("node1");
      const host = await SystemServices.start(lab, node);
      host.write(
        "/etc/NetworkManager",
        "NetworkManager.conf",
        "[main]\nplugins=keyfile\ndns=none\nno-auto-default=*\nauth-polkit=root-only\n",
      );
      await host.launch("NetworkManager --debug", "nmcli device set eth0 managed yes");
      await host.shell(`nmcli connection add ${PROFILE}; nmcli connection up lan`);
      node.start();
      await expectOwnSources(node);
      for (const command of [
        "connection up lan",
        "device reapply eth0",
        "connection down lan; nmcli connection up lan",
      ]) {
        await node.paceline("wait");
        await host.shell(`nmcli ${command}`);
        await expectOwnSources(node);
      }
      expect(node.logEntries().map(({ event }) => event)).toContain("address-reordered");
    });

    test.skipIf(lacks(NETWORKD))("under systemd-networkd", async () => {
      const lab = sourceLab();
      const node = lab.node("node1");
      const host = await SystemServices.start(lab, node);
      host.write("/run/systemd/network", "00-lan.network", NETWORK);
      const configured = "grep -rq ADMIN_STATE=configured /run/systemd/netif/links";
      await host.shell("ip -4 addr flush dev eth0");
      const pid = await host.launch(NETWORKD, configured);
      node.start();
      await expectOwnSources(node);
      await node.paceline("wait");
      // networkd keeps a static address across a restart, so it is removed like a released lease.
      await host.shell(
        `kill -KILL ${pid}; rm -r /run/systemd/netif/links; ip addr del 10.77.0.1/24 dev eth0`,
      );
      await host.launch(NETWORKD, configured);
      await expectOwnSources(node);
      expect(node.logEntries().map(({ event }) => event)).toContain("address-reordered");
    });
  },
);
