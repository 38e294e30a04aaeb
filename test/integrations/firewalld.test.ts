import { describe, expect, onTestFinished, test } from "vitest";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { Lab } from "../../src/tools/lab/lab.ts";
import { run } from "../../src/tools/lab/lab-commands.ts";
import { ip } from "../agents/sandbox.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";
import { SystemServices } from "./system-services.ts";

// The host has addresses of its own in the first two networks only.
const ADDRESSES = ["10.77.0.100", "fd77::100", "10.88.0.1", "fd88::1"];
const DEFINITION = `cluster: edge
nodes: { node1: 10.77.0.1 }
messaging: { key-file: KEYFILE, advert-interval: 500ms }
properties: { fencing-enabled: false }
resources:
  vip:
    agent: vip
    params: { ip: 10.77.0.100/24 fd77::100/64 10.88.0.1/24 fd88::1/64, nic: eth0, virtual_mac: "00:00:5e:00:02:33" }
    operations: { monitor: { interval: 1s } }
`;
const PATIENCE = { timeout: 30_000, interval: 300 };

/** Starts firewalld with its defaults, runs `preparation`, and starts the daemon. */
async function firewalledNode(preparation: string) {
  const lab = new Lab({ nodes: ["node1"], definition: DEFINITION });
  onTestFinished(() => lab.close());
  const node = lab.node("node1");
  ip(`-n ${node.namespace} addr add fd77::1/64 dev eth0 nodad`);
  for (const address of ["fd77::250/64 nodad", "fd88::250/64 nodad", "10.88.0.250/24"])
    ip(`-n ${lab.clientNamespace} addr add ${address} dev eth0`);
  const host = await SystemServices.start(lab, node);
  await host.launch("firewalld --nofork --nopid", "firewall-cmd --state");
  await host.launch("socat TCP6-LISTEN:8080,fork PIPE", "ss -ltn | grep :8080");
  await host.shell(preparation);
  await host.launch(
    `${process.execPath} ${ROOT}/dist/daemon/main.js --config ${node.configFile} --node node1 --state-dir ${node.stateDir} --run-dir ${node.runDir}`,
    "ip addr | grep fd88::1",
  );
  const reached = async (command: (address: string) => string) => {
    const results = await Promise.all(
      ADDRESSES.map((address) =>
        run("ip", `netns exec ${lab.clientNamespace} ${command(address)}`.split(" ")),
      ),
    );
    return ADDRESSES.filter((_, index) => results[index]!.code === 0);
  };
  return {
    node,
    host,
    pinged: () => reached((address) => `ping -c 1 -w 5 ${address}`),
    connected: () =>
      reached(
        (address) =>
          `socat /dev/null TCP:${address.includes(":") ? `[${address}]` : address}:8080,connect-timeout=5`,
      ),
    check: () => node.paceline("status", "--check"),
  };
}

const failure = (text: string) => ({
  code: expect.toSatisfy((code) => code !== 0),
  stdout: expect.stringContaining(text),
});

describe.skipIf(lacks(NAMESPACES, "firewalld", "busctl", "nft", "socat", "ping"))(
  "a virtual MAC address under firewalld",
  { timeout: 120_000 },
  () => {
    test("passes the default filter, and follows the zone of its interface", async () => {
      const { node, host, pinged, connected, check } = await firewalledNode(
        "sysctl net.ipv4.conf.all.rp_filter=1",
      );
      expect(await pinged()).toEqual(ADDRESSES);
      expect(await connected()).toEqual([]);
      for (const [command, open] of [
        ["--zone trusted --change-interface eth0", ADDRESSES],
        ["--remove-interface eth0 --zone trusted", []],
        ["--permanent --zone trusted --add-interface eth0; firewall-cmd --reload", ADDRESSES],
      ] as const) {
        await host.shell(`firewall-cmd ${command}`);
        await expect.poll(connected, PATIENCE).toEqual(open);
      }
      await expect.poll(check, PATIENCE).toMatchObject({ code: 0 });
      await node.paceline("resource", "stop", "vip", "--wait");
      expect(await host.shell("nft list ruleset")).not.toContain("vmac");
    });

    test("fails the status check until nft is installed", async () => {
      const { host, pinged, check } = await firewalledNode("mount --bind /dev/null /usr/sbin/nft");
      await expect.poll(check, PATIENCE).toMatchObject(failure("reverse path filter"));
      expect(await pinged()).not.toContain("fd77::100");
      await host.shell("umount /usr/sbin/nft");
      await expect.poll(check, PATIENCE).toMatchObject({ code: 0 });
      expect(await pinged()).toEqual(ADDRESSES);
    });

    test("without access to the bus, fails the status check until its remedy is applied", async () => {
      const { host, connected, check } = await firewalledNode(
        'firewall-cmd --permanent --zone trusted --add-interface eth0; firewall-cmd --reload; mount --bind /dev/null "$(command -v busctl)"',
      );
      await expect.poll(check, PATIENCE).toMatchObject(failure("firewalld zone of eth0"));
      const [remedy] = /firewall-cmd.*--reload/s.exec((await check()).stdout)!;
      await host.shell(remedy.replace(/\s+/g, " ").replace("ZONE", "trusted"));
      await expect.poll(check, PATIENCE).toMatchObject({ code: 0 });
      expect(await connected()).toEqual(ADDRESSES);
    });
  },
);
