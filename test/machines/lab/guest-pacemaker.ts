import { expect } from "vitest";
import { shellWord } from "../../../src/core/shell-word.ts";
import { nvpairs } from "../../support/pacemaker-lab.ts";
import type { GuestPair } from "./guest-pair.ts";
import { eventually } from "./machine-lab.ts";

/** The ids differ from the positions in the list, from which fence_scsi derives its keys. */
const COROSYNC = `totem {
  version: 2
  cluster_name: store
  token: 10000
}
nodelist {
  node {
    name: node1
    nodeid: 7
    ring0_addr: 10.77.0.1
  }
  node {
    name: node2
    nodeid: 3
    ring0_addr: 10.77.0.2
  }
}
quorum {
  provider: corosync_votequorum
  two_node: 1
}
`;

export const ADOPT = "paceline adopt --yes";

export function primitive(id: string, agent: string, params = {}, more = ""): string {
  const parts = agent.split(":");
  const provider = parts.length === 3 ? `provider="${parts[1]}"` : "";
  return `<primitive id="${id}" class="${parts[0]}" ${provider} type="${parts.at(-1)}">
    <instance_attributes id="${id}-params">${nvpairs(id, params)}</instance_attributes>${more}</primitive>`;
}

/** The ledger on a file system, with its address. */
export const ledgerGroup = (device: string) => `<group id="service">
  ${primitive("data", "ocf:heartbeat:Filesystem", { device, directory: "/srv/data", fstype: "ext4" })}
  ${primitive("app", "systemd:app")}
  ${primitive("app-ip", "ocf:heartbeat:IPaddr2", { ip: "10.77.0.100", cidr_netmask: 24 })}
</group>`;

/** Resolves when Pacemaker serves the client. */
export async function startPacemaker(
  pair: GuestPair,
  resources: string,
  constraints = "",
): Promise<void> {
  for (const node of pair.nodes) await node.write("/etc/corosync/corosync.conf", COROSYNC);
  await pair.onBoth("systemctl enable --now corosync pacemaker");
  const [first] = pair.nodes;
  await eventually(async () =>
    expect(await first.sh("crm_mon -1")).toContain("Online: [ node1 node2 ]"),
  );
  const xml = `<configuration><crm_config/>
    <nodes><node id="7" uname="node1"/><node id="3" uname="node2"/></nodes>
    <resources>${resources}</resources><constraints>${constraints}</constraints>
    <rsc_defaults><meta_attributes id="r">${nvpairs("r", { "resource-stickiness": 100 })}</meta_attributes></rsc_defaults>
    <op_defaults><meta_attributes id="o">${nvpairs("o", { timeout: "120s" })}</meta_attributes></op_defaults>
  </configuration>`;
  await first.sh(`cibadmin --replace --scope configuration --xml-text ${shellWord(xml)}`);
  pair.startClient("10.77.0.100");
  await eventually(() => expect(pair.confirmed).not.toEqual([]));
  // Under emulation, heartbeats at the default rate take most of the processor.
  await first.sh(`crm_resource --wait; cibadmin --query >cib.xml
    paceline import cib cib.xml --corosync /etc/corosync/corosync.conf -o cluster.yaml
    sed -i '/^messaging:/a \\  advert-interval: 1s' cluster.yaml`);
}

/** Runs the hand-over, and checks that it has not restarted the service. */
export async function adopt(pair: GuestPair): Promise<void> {
  const [first, second] = pair.nodes;
  const pids = () => pair.onBoth("systemctl show --property=MainPID app");
  const before = await pids();
  const join = async () => {
    await eventually(() =>
      first.sh("test -e /etc/paceline/store.join; scp /etc/paceline/store.join node2:"),
    );
    await second.sh(`${ADOPT} --join store.join; sync`);
  };
  await Promise.all([first.sh(`${ADOPT} --definition cluster.yaml; sync`), join()]);
  await pair.healthy();
  expect(await pids()).toEqual(before);
}
