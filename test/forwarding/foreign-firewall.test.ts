import { expect, test } from "vitest";
import { ForeignFirewall } from "../../src/forwarding/foreign-firewall.ts";
import { readLegacyTable } from "../../src/forwarding/legacy-firewall.ts";
import { type Ruleset, readRuleset } from "../../src/forwarding/nft-listing.ts";

function blockageIn(ruleset: Ruleset) {
  const servers = [{ name: "a", address: "10.1.0.3", port: 8080, weight: 1 }];
  const service = {
    name: "web",
    protocol: "tcp",
    address: "10.0.0.100",
    port: 80,
    mode: "nat",
    scheduler: "random",
    persistence: null,
    servers,
  } as const;
  const paths = {
    interfaces: ["eth0", "eth1", "wg0", "docker0"],
    front: "eth0",
    servers: [{ interface: "eth1" }],
  };
  return new ForeignFirewall(ruleset).blockages(service, paths)[0];
}

/** Semicolons separate the rules of the forward chain and of the chain `sub`. */
function listed(policy: string, rules: string, sub = "", table = "inet fw"): Ruleset {
  const lines = (text: string) => text.replaceAll("; ", "\n\t\t");
  const hook = `type filter hook forward priority filter; policy ${policy};`;
  return readRuleset(
    `table ${table} {\n\tchain pass {\n\t\t${hook}\n\t\t${lines(rules)}\n\t}\n\n\tchain sub {\n\t\t${lines(sub)}\n\t}\n}\n`,
  );
}

test.each([
  ["", ""],
  [
    'counter jump sub; oifname "docker0" xt match "conntrack" accept; iifname "docker0" accept',
    "return",
  ],
  ["ct state vmap { invalid : drop, established : accept }; icmp type echo-request accept", ""],
  ["tcp dport { 80, 443-450 } accept; ct state related,established accept", ""],
  [
    "ct state new ip daddr 10.1.0.0/24 accept; ip saddr 10.2.0.0/24 ct state established accept",
    "",
  ],
  ['iif "lo" accept; iifname "br-0123456789ab" accept; ct state established accept', ""],
  ["goto sub; accept", 'log prefix "accept"'],
])("a drop policy blocks despite %j", (rules, sub) => {
  expect(blockageIn(listed("drop", rules, sub))).toEqual({
    detail: "policy drop of chain pass in table inet fw",
    remedy: "nft insert rule inet fw pass ct status dnat accept",
  });
});

test.each([
  "ct status dnat counter accept",
  'iifname "eth*" accept comment "drop"',
  'iifname "wg0" accept; ct state established accept',
  'iifname "eth2" oifname "eth1" accept; iifname "eth1" oifname "eth2" accept',
  'iifname { "lo", "vrrp*" } accept; ct state established accept',
  'iifname vmap { "lo" : accept, "br-wan" : accept }; ct state established accept',
  "iifname eth2 accept; ct state established accept",
  "ip daddr @servers accept",
  "ip daddr . tcp dport { 10.1.0.3 . 8080 } accept",
  "tcp dport >= 1024 accept",
  "ct state & (established | new) != 0 accept",
  "meta mark 0x1 accept",
  "iifname vmap @zones",
  "queue to 1",
  'xt target "NFQUEUE"',
  "ip saddr 192.0.2.0/24 drop; limit rate over 5/second drop; accept",
])("no blockage is claimed for %j", (rules) => {
  expect(blockageIn(listed("drop", rules))).toBeUndefined();
});

test("a rule that rejects is named, unless it is for the other family", () => {
  const rule = "tcp dport 8080 reject with tcp reset";
  expect(blockageIn(listed("accept", "jump sub", rule))?.detail).toBe(
    `rule '${rule}' of chain sub in table inet fw`,
  );
  expect(blockageIn(listed("accept", "jump sub", rule, "ip6 fw"))).toBeUndefined();
});

test("the rules of iptables-legacy count too", () => {
  const docker =
    "-P FORWARD DROP\n-N USER\n-A FORWARD -j USER\n-A FORWARD -i docker0 ! -o docker0 -j ACCEPT\n";
  const remedy = (text: string) =>
    blockageIn(new Map([["ip legacy filter", readLegacyTable(text, "ip")]]))?.remedy;
  expect(remedy(docker)).toBe("iptables-legacy -I FORWARD -m conntrack --ctstate DNAT -j ACCEPT");
  expect(remedy(`${docker}-A USER -m conntrack --ctstate DNAT -j ACCEPT\n`)).toBeUndefined();
});
