import { expect, test } from "vitest";
import { Guest } from "./lab/guest.ts";
import { GuestPair, installApp } from "./lab/guest-pair.ts";
import { pauseUntilReset, testEvents } from "./lab/machine-events.ts";
import { eventually } from "./lab/machine-lab.ts";

const pair = new GuestPair({ address: "vip" });

async function configureBond(node: Guest) {
  const files = {
    "10-bond.netdev":
      "[NetDev]\nName=bond0\nKind=bond\n[Bond]\nMode=active-backup\nMIIMonitorSec=100ms",
    "10-vlan.netdev": "[NetDev]\nName=vlan55\nKind=vlan\n[VLAN]\nId=55",
    "10-ports.network": "[Match]\nName=eth0 eth3\n[Network]\nBond=bond0",
    "10-bond.network":
      "[Match]\nName=bond0\n[Network]\nVLAN=vlan55\nLinkLocalAddressing=no\n[Link]\nRequiredForOnline=carrier",
    "10-vlan.network": `[Match]\nName=vlan55\n[Network]\nAddress=10.55.0.${node.number}/24\nIPv6AcceptRA=no`,
  };
  for (const [name, text] of Object.entries(files))
    await node.write(`/etc/systemd/network/${name}`, text);
  await installApp(node, "/dev/null");
  await node.sh(`networkctl reload; /lib/systemd/systemd-networkd-wait-online -i vlan55
    modprobe softdog; echo softdog >/etc/modules-load.d/softdog.conf; systemctl enable --now app`);
}

/** The host's kernel may lack VLANs, so a guest routes the client into the VLAN. */
async function startRouter() {
  const router = new Guest(pair.lab, 3);
  await router.waitUntilUp();
  await router.sh(`ip link add vlan55 link eth0 up type vlan id 55; ip address add 10.55.0.3/24 dev vlan55
    sysctl -qw net.ipv4.ip_forward=1
    nft 'add table nat; add chain nat out { type nat hook postrouting priority 100; }; add rule nat out oif vlan55 masquerade'`);
  pair.lab.ip("route add 10.55.0.0/24 via 10.76.0.3");
}

test("the address finds the VLAN on the bond", async () => {
  await Promise.all([startRouter(), pair.initialize()]);
  await Promise.all(pair.nodes.map(configureBond));
  await pair.startWith("bond-vlan.yaml");
  pair.startClient("10.55.0.100");
  await pair.serves(pair.nodes[0]);
  expect(await pair.nodes[0].sh("ip address show vlan55")).toContain("10.55.0.100/24");
});

test("the address stays when one port fails, and moves when both do", async () => {
  const [node, peer] = pair.nodes;
  const activePort = () => node.sh("cat /sys/class/net/bond0/bonding/active_slave");
  const [first, second] =
    (await activePort()) === "eth0" ? (["eth0", "eth3"] as const) : (["eth3", "eth0"] as const);
  node.setCarrier(first, false);
  await eventually(async () => expect(await activePort()).toBe(second));
  await pair.serves(node);
  node.setCarrier(second, false);
  await pair.serves(peer);
  for (const port of [first, second]) node.setCarrier(port, true);
  await pair.healthy();
});

// With auto-tie-breaker, the cluster has no quorum while node1 is down. So the events happen to node2.
test("the address moves to node2", async () => {
  await pair.paceline(pair.active, "resource migrate vip node2 --wait 10min");
  expect(await pair.healthy()).toBe(pair.nodes[1]);
});

testEvents(pair, { "a pause": pauseUntilReset });
