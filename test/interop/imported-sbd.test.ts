import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { parse } from "yaml";
import { importCibCommand } from "../../src/cli/import/import-cib.ts";
import {
  importCrmCommand,
  importHaresourcesCommand,
  importPcsCommand,
} from "../../src/cli/import/import-text.ts";
import { ADDRESSES, type Import, imported } from "./import-trial.ts";
import { sbdCib, sbdPrimitive } from "./sbd-cib.ts";

const CRM = "node 1: node1\nnode 2: node2\nprimitive data ocf:heartbeat:Dummy\n";
const THREE = { address: [...ADDRESSES.address, "node3=10.0.0.3"] };
const COROSYNC = `nodelist {\n${[1, 2].map((id) => `node {\nname: node${id}\nring0_addr: 10.0.0.${id}\n}\n`).join("")}}\nquorum {\ntwo_node: 1\n}\n`;

async function convert(read: Import, files: Record<string, string>, options = ADDRESSES) {
  const directory = mkdtempSync(join(tmpdir(), "paceline-sbd-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(directory, name), text);
  const text = await imported(read, join(directory, "main"), options);
  return { text, definition: parse(text) };
}

test.each<[string, Import, Record<string, string>]>([
  [
    "fence_sbd",
    importCrmCommand,
    { main: `${CRM}primitive pill stonith:fence_sbd params devices="/dev/a, /dev/b"\n` },
  ],
  [
    "a cloned external/sbd with two_node",
    importCrmCommand,
    {
      main: `${CRM}primitive pill stonith:external/sbd params sbd_device="/dev/a;/dev/b"
clone pills pill
location here pills 10: node1
property no-quorum-policy=ignore stonith-watchdog-timeout=0\n`,
      "corosync.conf": COROSYNC,
    },
  ],
  ["fence_sbd in a CIB", importCibCommand, { main: sbdCib(sbdPrimitive("/dev/a,/dev/b")) }],
  [
    "a cloned template of external/sbd in a CIB",
    importCibCommand,
    {
      main: sbdCib(`
<template id="sbd" class="stonith" type="external/sbd">
  <instance_attributes id="params"><nvpair id="disks" name="sbd_device" value="/dev/a;/dev/b"/></instance_attributes>
</template>
<clone id="pills"><primitive id="pill" template="sbd"/></clone>`),
      "corosync.conf": COROSYNC,
    },
  ],
  [
    "pcs",
    importPcsCommand,
    {
      main: `Resources:
 Resource: data (class=ocf provider=heartbeat type=Dummy)
Stonith Devices:
 Resource: pill (class=stonith type=fence_sbd)
  Attributes: devices=/dev/a,/dev/b\n`,
    },
  ],
  [
    "Heartbeat",
    importHaresourcesCommand,
    {
      main: "node1 10.0.0.100\n",
      "ha.cf": "node node1 node2\nstonith_host * external/sbd /dev/a;/dev/b\n",
    },
  ],
])("%s becomes a watchdog and a tie-breaker on the first disk", async (_, read, files) => {
  const { text, definition } = await convert(read, files);
  expect(definition.quorum).toEqual({ disk: "/dev/a" });
  expect(definition.properties).toMatchObject({
    "fencing-enabled": true,
    "fencing-watchdog-timeout": "12s",
    "no-quorum-policy": "stop",
  });
  expect(definition.fencing).toBeUndefined();
  expect(Object.keys(definition.resources)).toHaveLength(1);
  expect(text).toContain("paceline fence wipe-sbd /dev/a");
  expect(text).toMatch(/not used.*: \/dev\/b/);
});

test("other devices keep their levels, and a disk that is not named is asked for", async () => {
  const main = `${CRM}node 3: node3
primitive pill stonith:external/sbd
primitive pdu stonith:fence_apc
fencing_topology node1: pill pdu
property stonith-watchdog-timeout=30s\n`;
  const { text, definition } = await convert(importCrmCommand, { main }, THREE);
  expect(Object.keys(definition.fencing.devices)).toEqual(["pdu"]);
  expect(JSON.stringify(definition.fencing.topology)).toContain("pdu");
  expect(definition.properties["fencing-watchdog-timeout"]).toBe("30s");
  expect(text).toContain("SBD_DEVICE");
});

test("SBD without a disk becomes a watchdog", async () => {
  const main = `${CRM}node 3: node3\nprimitive watchdog stonith:fence_watchdog\nproperty stonith-watchdog-timeout=-1\n`;
  const { definition } = await convert(importCrmCommand, { main }, THREE);
  expect(definition.properties["fencing-watchdog-timeout"]).toBe("12s");
  expect([definition.quorum, definition.fencing]).toEqual([undefined, undefined]);
});

test("a pair whose SBD disk is unknown gets auto-tie-breaker, unless --sbd-disk names it", async () => {
  const main = `${CRM}primitive pill stonith:external/sbd\n`;
  const { text, definition } = await convert(importCrmCommand, { main });
  expect(definition.quorum).toEqual({
    "auto-tie-breaker": true,
    "auto-tie-breaker-node": ["node1"],
  });
  expect(text).toContain("DOES NOT SURVIVE the loss of node1");
  const options = { ...ADDRESSES, sbdDisk: "/dev/sdb" };
  expect((await convert(importCrmCommand, { main }, options)).definition.quorum).toEqual({
    disk: "/dev/sdb",
  });
});
