import { expect, test } from "vitest";
import { inputFiles } from "./input-files.ts";
import { ADDRESS, ADDRESSES, imported, instance } from "./keepalived-files.ts";

const { file } = inputFiles();

test("an address with its priorities", () => {
  const text = imported(
    [`a=${file("a.conf", instance(100))}`, `b=${file("b.conf", instance(90))}`],
    ADDRESSES,
  );
  expect(text).toContain("WEB: { agent: vip, params: { ip: 10.0.0.100/24, nic: eth0 }");
  expect(text).toContain("prefer: [ a, b ] }");
  expect(text).not.toContain("constraints:");
});

test.each([
  ["", "garp_master_refresh 5", "5s"],
  ["vrrp_garp_master_refresh 60", "", "60s"],
  ["vrrp_garp_master_refresh 60", "garp_master_refresh 0", "0s"],
])("the refresh of global_defs { %s } and an instance with '%s' is %s", (global, own, interval) => {
  const conf = `global_defs {\n${global}\n}\n${instance(100, own)}`;
  const text = imported([`a=${file("a.conf", conf)}`], ADDRESS);
  expect(text).toContain(`announce_interval: ${interval}`);
  expect(text).not.toContain("garp_master_refresh");
});

test("priorities that are alike stay numbers", () => {
  const alike = ["a", "b"].map((name) => `${name}=${file(`${name}.conf`, instance(100))}`);
  expect(imported(alike, ADDRESSES)).toContain("{ resource: WEB, node: b, score: 100 }");
});

test("several addresses are one resource, with routes and rules as ip(8) takes them", () => {
  const ways = `virtual_ipaddress_excluded {
    2001:db8::1/64
  }
  virtual_routes {
    src 10.0.0.100 to 10.2.0.0/16 via 10.0.0.254 track_group G
    src 10.0.0.100 10.4.0.0/16 gw 10.0.0.254
    10.3.0.0/16 via 10.0.0.253 or 10.0.0.252
  }
  virtual_rules {
    from 10.0.0.100 table 5 no_track
  }`;
  const text = imported([`a=${file("a.conf", instance(100, ways))}`], ADDRESS);
  expect(text).toContain(
    "WEB: { agent: vip, params: { ip: [ 10.0.0.100/24, 2001:db8::1/64 ], nic: eth0, " +
      "routes: [ 10.2.0.0/16 src 10.0.0.100 via 10.0.0.254, 10.4.0.0/16 src 10.0.0.100 via 10.0.0.254 ], " +
      "rules: from 10.0.0.100 table 5 }",
  );
  expect(text).toContain(
    "# - virtual_routes 10.3.0.0/16 via 10.0.0.253 or 10.0.0.252 (a.conf:12) is left out:",
  );
});

test("an address that is there twice counts once", () => {
  const again = "virtual_ipaddress_excluded {\n 10.0.0.100 label eth0:1\n }";
  const text = imported([`a=${file("a.conf", instance(100, again))}`], ADDRESS);
  expect(text).toContain("WEB: { agent: vip, params: { ip: 10.0.0.100/24, nic: eth0 }");
});

test("instances with the same number on several interfaces are all there", () => {
  const second = (priority: number) =>
    instance(priority).replace("WEB", "LAN").replace("eth0", "eth1").replace("10.0.0.", "10.1.0.");
  const a = file("a.conf", instance(100) + second(90));
  const b = file("b.conf", second(100) + instance(90));
  const text = imported([`a=${a}`, `b=${b}`], ADDRESSES);
  expect(text).toMatch(/WEB: .* ip: 10\.0\.0\.100\/24, nic: eth0 .* prefer: \[ a, b \]/);
  expect(text).toMatch(/LAN: .* ip: 10\.1\.0\.100\/24, nic: eth1 .* prefer: \[ b, a \]/);
});

test("addresses on several interfaces are a group", () => {
  const other = "virtual_ipaddress_excluded {\n 10.9.0.1/24 dev eth1\n }";
  const text = imported([`a=${file("a.conf", instance(100, other))}`], ADDRESS);
  expect(text).toContain("WEB-2: { agent: vip, params: { ip: 10.9.0.1/24, nic: eth1 }");
  expect(text).toContain("WEB: { group: [ WEB-1, WEB-2 ]");
});

test("interfaces may have another name on each host", () => {
  const other = instance(90).replace("eth0", "ens3");
  const text = imported(
    [`a=${file("a.conf", instance(100))}`, `b=${file("b.conf", other)}`],
    ADDRESSES,
  );
  expect(text).toContain('{ rule: "#uname eq b", values: { nic: ens3 } }');
});

test("a rule that has no address where one belongs is left out", () => {
  const more = "virtual_rules {\n from 10.0.0.100 table 2\n to 10.0.0./24 table 2\n }";
  const text = imported([`a=${file("a.conf", instance(100, more))}`], ADDRESS);
  expect(text).toContain("rules: from 10.0.0.100 table 2 }");
  expect(text).toContain(
    "to 10.0.0./24 table 2 (a.conf:8) is left out: 10.0.0./24 is not an address",
  );
});

test("what has no counterpart is listed with its line", () => {
  const conf = file("a.conf", instance(100, "use_ipvlan"));
  expect(imported([`a=${conf}`], { address: ["a=10.0.0.1"] })).toContain(
    "# - use_ipvlan (a.conf:6) is left out:",
  );
});

test.each([
  ["100,main", '"100,main" is not a number from 1 to 255'],
  ["300", '"300" is not a number from 1 to 255'],
])("a priority of %s is keepalived's default, 100", (priority, why) => {
  const conf = file("a.conf", instance(0).replace("priority 0", `priority ${priority}`));
  const text = imported([`a=${conf}`, `b=${file("b.conf", instance(90))}`], ADDRESSES);
  expect(text).toContain(`# - priority (a.conf:5) is left out: ${why}`);
  expect(text).toContain("prefer: [ a, b ] }");
});

test("words around an address are read as ip(8) has them", () => {
  const more = `virtual_ipaddress_excluded {
    10.0.1.1/24 no_track dev eth1
    10.0.1.2/24 brd 10.0.1.255 dev eth1 scope global peer 10.0.1.3
    10.0.1.400/24 dev eth1
  }`;
  const text = imported([`a=${file("a.conf", instance(100, more))}`], ADDRESS);
  expect(text).toContain("params: { ip: [ 10.0.1.1/24, 10.0.1.2/24 ], nic: eth1 }");
  expect(text).toContain("# - peer 10.0.1.3 (a.conf:8) is left out: add a route to the peer");
  expect(text).toContain("# - 10.0.1.400/24 (a.conf:9) is left out: it is not an address");
});

test("an instance without addresses runs its scripts, as long as its interface has a link", () => {
  const text = `vrrp_instance CLOUD {
    interface eth0
    virtual_router_id 1
    notify_master /usr/local/bin/assign-ip.sh
  }`;
  const result = imported([`a=${file("a.conf", text)}`], ADDRESS);
  expect(result).toContain("CLOUD: { agent: dummy, prefer: [ a ], requires: link_eth0, notify:");
});

test.each(["unicast_src_ip node1", "mcast_src_ip node1"])(
  "%s: keepalived takes no host names",
  (own) => {
    const text = imported([`a=${file("a.conf", instance(100, own))}`], ADDRESS);
    expect(text).toContain('(a.conf:6) is left out: "node1" is not an address');
  },
);

test("keepalived takes one address from a line", () => {
  const conf = instance(100).replace("10.0.0.100/24", "10.0.0.100/24 10.0.0.101/24");
  const text = imported([`a=${file("a.conf", conf)}`], ADDRESS);
  expect(text).toContain("params: { ip: 10.0.0.100/24, nic: eth0 }");
  expect(text).toContain("# - 10.0.0.101/24 (a.conf:8) is left out: keepalived takes one address");
});

test.each([
  ["", "", false],
  ["", "smtp_alert", true],
  ["smtp_alert true", "", true],
  ["smtp_alert true", "smtp_alert off", false],
  ["smtp_alert\n smtp_alert_vrrp no", "", false],
])("mails are an alert if they were sent: %j %j", (global, own, expected) => {
  const defs = `global_defs {
    notification_email {
      ops@example.org
    }
    smtp_server 10.0.0.25
    ${global}
  }`;
  const text = imported([`a=${file("a.conf", defs + instance(100, own))}`], ADDRESS);
  expect(text.includes("recipients: [ ops@example.org ]")).toBe(expected);
  expect(text.includes("# - smtp_server (a.conf:5) is left out: alerts send mail")).toBe(expected);
});

test("of hosts without a file only the address is known, which is told", () => {
  const conf = file("a.conf", instance(100));
  const alone = imported([`a=${conf}`], ADDRESS);
  expect(alone).toContain("# - only one host was imported: add the files of the other hosts");
  const both = imported([`a=${conf}`], ADDRESSES);
  expect(both).toContain("nodes:\n  a: 10.0.0.1\n  b: 10.0.0.2\n");
  expect(both).toContain("# - import the file of b as well, for its priorities: b=FILE");
  expect(both).not.toContain("only one host was imported");
  // The name of a peer of which the file has the address.
  const peers = instance(100, "unicast_peer {\n 10.0.0.2\n 10.0.0.3\n }");
  const named = imported([`a=${file("a.conf", peers)}`], ADDRESSES);
  expect(named).toContain("  b: 10.0.0.2\n  node-10-0-0-3: 10.0.0.3\n");
});

test("an address of another family than the first one is told of", () => {
  const conf = instance(100).replace("10.0.0.100/24", "10.0.0.100/24\n fd00::100/64");
  const text = imported([`a=${file("a.conf", conf)}`], ADDRESS);
  expect(text).toContain("ip: [ 10.0.0.100/24, fd00::100/64 ]");
  expect(text).toContain("# - fd00::100/64 (a.conf:9) is imported; keepalived 2 ignores it");
});
