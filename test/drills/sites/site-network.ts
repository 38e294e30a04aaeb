import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "../../../src/tools/build/checkout.ts";
import { ip } from "../../../src/tools/lab/lab-commands.ts";
import type { MachineRoom } from "../safety/machine-room.ts";

/** The sites of etc/examples/sites.yaml, with the numbers of their nodes. The client and BIND are at the last. */
export const SITES = { east: [1, 2], west: [3, 4], office: [5] } as const;
export type Site = keyof typeof SITES;

export const DNS_SERVER = "10.3.0.53";
/** In each direction. */
const DELAY_MS = 30;

const subnetOf = (site: string): string => `10.${Object.keys(SITES).indexOf(site) + 1}.0`;

/** Replaces the lab's one subnet with one per site. The switch routes between them, through a delay line. */
export function buildSites({ lab, machines }: MachineRoom): void {
  const onSwitch = (command: string): void => ip("-n", lab.switchNamespace, ...command.split(" "));
  const settings = ["ip_forward=1", "conf.all.rp_filter=0", "conf.default.rp_filter=0"];
  ip("netns", "exec", lab.switchNamespace, "sysctl", ...settings.map((each) => `net.ipv4.${each}`));
  onSwitch("tuntap add dev wan mode tun");
  onSwitch("link set wan txqueuelen 10000 up");
  onSwitch("route add default dev wan table 7");
  const program = join(ROOT, "test/drills/sites/delay-line.py");
  lab.spawn(lab.switchNamespace, "chrt", ["-f", "1", "python3", program, "wan", `${DELAY_MS}`]);
  const hosts = ["127.0.0.1 localhost", `${DNS_SERVER} client`];
  for (const [site, numbers] of Object.entries(SITES)) {
    const subnet = subnetOf(site);
    onSwitch(`link add ${site} type bridge`);
    onSwitch(`addr add ${subnet}.254/24 dev ${site}`);
    onSwitch(`link set ${site} up`);
    onSwitch(`rule add iif ${site} to 10.0.0.0/14 table 7`);
    for (const number of numbers) {
      const machine = machines[number - 1]!;
      onSwitch(`link set p${number}l0 master ${site}`);
      machine.onBoot = () => configure(machine.node.namespace, subnet, `${subnet}.${number}`);
      hosts.push(`${subnet}.${number} ${machine.name}`);
    }
  }
  onSwitch("link set pclient master office");
  configure(lab.clientNamespace, subnetOf("office"), DNS_SERVER);
  writeFileSync(lab.hostsFile, `${hosts.join("\n")}\n`);
}

function configure(namespace: string, subnet: string, address: string): void {
  ip("-4", "-n", namespace, "addr", "flush", "dev", "eth0");
  ip("-n", namespace, "addr", "add", `${address}/24`, "dev", "eth0");
  ip("-n", namespace, "route", "replace", "default", "via", `${subnet}.254`);
}

/** Drops all traffic between these pairs of sites, and none between the others. */
export function cutLinks({ lab }: MachineRoom, links: readonly (readonly [Site, Site])[]): void {
  const rules = links
    .flatMap(([a, b]) => [
      [a, b],
      [b, a],
    ])
    .map(([from, to]) => `ip saddr ${subnetOf(from!)}.0/24 ip daddr ${subnetOf(to!)}.0/24 drop;`);
  const chain = `chain cuts { type filter hook forward priority 0; ${rules.join(" ")} }`;
  execFileSync("ip", ["netns", "exec", lab.switchNamespace, "nft", "-f", "-"], {
    input: `table ip wan\ndelete table ip wan\ntable ip wan { ${chain}; }\n`,
  });
}

/** Serves example.org with the update policy in the example's comment. */
export function startBind({ lab }: MachineRoom, example: string): void {
  const { directory } = lab;
  writeFileSync(join(directory, "dns.key"), execFileSync("tsig-keygen", ["paceline"]));
  writeFileSync(
    join(directory, "zone"),
    `$TTL 60\n@ SOA ns admin 1 60 60 60 1\n@ NS ns\nns A ${DNS_SERVER}\n`,
  );
  writeFileSync(
    join(directory, "named.conf"),
    `include "${directory}/dns.key"; controls {};
options { directory "${directory}"; pid-file none; session-keyfile none; recursion no; dnssec-validation no; notify no; };
zone "example.org" { type primary; file "zone"; ${/update-policy.*/.exec(example)![0]} };`,
  );
  const options = ["-g", "-n1", "-c", join(directory, "named.conf")];
  lab.spawn(lab.clientNamespace, "named", options, { log: join(directory, "named.log") });
}
