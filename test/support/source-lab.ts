import { expect, onTestFinished } from "vitest";
import { Lab } from "../../src/tools/lab/lab.ts";
import { until } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";

const DEFINITION = `cluster: source
nodes: { node1: 10.77.0.1 }
messaging: { key-file: KEYFILE, advert-interval: 500ms }
properties: { fencing-enabled: false }
resources:
  dual: { agent: vip, params: { ip: [10.77.0.100/24, "fd77::100/64"], nic: eth0 } }
  unlabeled: { agent: vip, params: { ip: 10.77.0.101/24, label: "" } }
  foreign: { agent: vip, params: { ip: 10.88.0.1/32, nic: eth0 } }
  mac: { agent: vip, params: { ip: [10.77.0.102/24, "fd77::102/64"], nic: eth0, virtual_mac: "02:00:00:00:00:01" } }
`;
const VIRTUAL = [
  "10.77.0.100",
  "10.77.0.101",
  "10.77.0.102",
  "10.88.0.1",
  "fd77::100",
  "fd77::102",
];
const PATIENCE = { timeout: 30_000 };

/** One node with virtual addresses of every kind. Its own addresses are 10.77.0.1 and fd77::1. */
export function sourceLab(): Lab {
  const lab = new Lab({ nodes: ["node1"], definition: DEFINITION });
  onTestFinished(() => lab.close());
  return lab;
}

export async function addressesAreUp(node: LabNode): Promise<void> {
  for (const address of VIRTUAL) await until(`${address} is up`, () => node.hasAddress(address));
}

/** Waits until the node uses its own addresses, both on the link and through the default routes. */
export async function expectOwnSources(node: LabNode): Promise<void> {
  await addressesAreUp(node);
  const sourceTo = async (to: string) =>
    /src (\S+)/.exec((await node.exec("ip", "route", "get", to)).stdout)?.[1];
  await expect
    .poll(
      () => Promise.all(["10.77.0.9", "10.99.0.9", "fd77::109", "fd99::9"].map(sourceTo)),
      PATIENCE,
    )
    .toEqual(["10.77.0.1", "10.77.0.1", "fd77::1", "fd77::1"]);
  await addressesAreUp(node);
}
