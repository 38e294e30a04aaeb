import { spawnSync } from "node:child_process";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { BLOCKS } from "../../src/interop/keepalived/keepalived-keywords.ts";
import { inputFiles } from "./input-files.ts";
import { ADDRESSES, imported, instance } from "./keepalived-files.ts";

const { file } = inputFiles();

function pair(a: string, b: string) {
  const text = imported([`a=${file("a.conf", a)}`, `b=${file("b.conf", b)}`], ADDRESSES);
  return { text, ...parse(text) };
}

/** Runs a command as the daemon of a node does. */
function runOn(node: string, command: string) {
  const env = { PACELINE_NODE: node };
  return spawnSync("/bin/sh", ["-c", command], { env, encoding: "utf8" });
}

const tracking = (priority: number, command: string, weight = 0, more = "") =>
  `vrrp_script app {\nscript "${command}"\nweight ${weight}\n}${instance(priority, `track_script { app }\n${more}`)}`;
const second = (text: string) =>
  text.replace("WEB", "DB").replace("51", "52").replace(".100", ".101");

test("each host runs its own command of a check", () => {
  const { command } = pair(tracking(100, "echo 'one;;' # x"), tracking(90, "echo two; exit 3"))
    .checks.app;
  expect(["a", "b", "renamed"].map((node) => runOn(node, command))).toMatchObject([
    { status: 0, stdout: "one;;\n" },
    { status: 3, stdout: "two\n" },
    { status: 1 },
  ]);
});

test("a check passes on a host that does not track it, and adds no priority there", () => {
  const { checks, resources } = pair(instance(100), tracking(90, "false", 20));
  expect(["a", "b"].map((node) => runOn(node, checks.app.command).status)).toEqual([0, 1]);
  expect(resources.WEB).toMatchObject({ prefer: ["b", "a"], requires: { app: 20 } });
});

test("a weighted check moves the address if only its holder has nopreempt", () => {
  const { resources, text } = pair(
    tracking(100, "true", -20, "nopreempt"),
    tracking(90, "true", -20),
  );
  expect(resources.WEB).toMatchObject({ failback: "never", requires: "app" });
  expect(text).toContain("if the check fails on all nodes");
});

test("checks that outweigh a priority only together are kept", () => {
  const host = (priority: number) =>
    `vrrp_script db {\nscript true\nweight -6\n}\n${tracking(priority, "true", -6, "track_script { db }")}`;
  expect(pair(host(100), host(90)).resources.WEB.requires).toEqual({ app: 6, db: 6 });
});

test("addresses and routes of the second host are kept", () => {
  const own = "virtual_ipaddress { 10.0.0.101/24 }\nvirtual_routes { 10.1.0.0/16 via 10.0.0.9 }";
  const { resources, text } = pair(instance(100), instance(90, own));
  expect(resources.WEB.params).toEqual([
    { values: { ip: ["10.0.0.100/24", "10.0.0.101/24"], nic: "eth0" } },
    { rule: "#uname eq b", values: { routes: "10.1.0.0/16 via 10.0.0.9" } },
  ]);
  expect(text).toContain("10.0.0.101/24 on every node, although a did not have it");
});

test("an instance runs only on the hosts that have it", () => {
  const { constraints } = pair(instance(100), instance(90) + second(instance(90)));
  expect(constraints.location).toEqual([{ resource: "DB", node: "a", score: "-INFINITY" }]);
});

test("a sync group runs the notify scripts of all its instances, with their own names", () => {
  const own = instance(100, 'notify_master "echo up"\nnotify echo');
  const host = (name: string) =>
    `vrrp_sync_group ${name} {\ngroup { WEB DB }\nnotify echo\n}${own}${second(own)}`;
  const { master, any } = pair(host("one"), host("two")).resources.one.notify;
  expect(runOn("a", master).stdout).toBe("up\nup\n");
  expect(runOn("b", `${any} GROUP one FAULT 0`).stdout).toBe(
    "INSTANCE WEB FAULT 100\nINSTANCE DB FAULT 100\nGROUP two FAULT 0\n",
  );
});

test("the prefix lengths of hosts' addresses are ignored", () => {
  const own = instance(100, "unicast_src_ip 10.0.0.1/24\nunicast_peer { 10.0.0.2/24 }");
  expect(Object.values(parse(imported([file("a.conf", own)])).nodes)).toEqual([
    "10.0.0.1",
    "10.0.0.2",
  ]);
});

test.each([
  ["use_vmac", "10.0.0.100/24 dev vrrp.51", "00:00:5e:00:01:33"],
  ["use_vmac", "fd00::100/64", "00:00:5e:00:02:33"],
  [
    "use_vmac mine 02:0:0:0:A:",
    "10.0.0.100 dev mine\n10.0.0.101 label eth0:1",
    "02:00:00:00:0a:33",
  ],
])("%s becomes virtual_mac: %j", (directive, addresses, mac) => {
  const host = instance(100, directive).replace("10.0.0.100/24", addresses);
  expect(pair(host, host).resources.WEB.params).toMatchObject({ nic: "eth0", virtual_mac: mac });
});

const service = (port: number, more: string) =>
  `\nvirtual_server 10.0.0.100 ${port} {\nprotocol TCP\n${more}\n}`;

test("the services of all hosts are kept, including servers on the service's own address", () => {
  const { services } = pair(
    instance(100) + service(80, "real_server 10.0.0.100 81\nreal_server 10.0.0.100 82"),
    instance(90) + service(443, "lb_kind DR\nreal_server 10.0.0.11 8443 { TCP_CHECK }"),
  );
  expect(services).toMatchObject({
    "WEB-80": { servers: ["10.0.0.100:81", "10.0.0.100:82"] },
    "WEB-443": { servers: ["10.0.0.11"], check: { port: 8443 } },
  });
});

test("large weights are scaled, together with the quorum", () => {
  const host = service(
    80,
    "quorum 15000\nreal_server 10.0.0.11 { weight 20000 }\nreal_server 10.0.0.12 { weight 5000 }",
  );
  expect(pair(host, host).services["service-80"]).toMatchObject({
    servers: { "10.0.0.11": { weight: 1000 }, "10.0.0.12": { weight: 250 } },
    quorum: { weight: 750 },
  });
});

const WHOLE = `global_defs {
notification_email { ops@example.org }
notification_email_from lb@example.org
smtp_alert
}
vrrp_script app {
script /check
interval 5
timeout 3
weight -20
rise 2
fall 2
}${instance(
  100,
  `track_script { app }
track_interface { eth1 }
preempt_delay 5
garp_master_refresh 5
use_vmac
dont_track_primary
virtual_ipaddress_excluded { 10.0.0.102 }
virtual_routes { 10.1.0.0/16 via 10.0.0.9 }
virtual_rules { from 10.0.0.100 table 7 }
notify_master /up
notify_backup /down
notify_fault /fault
notify_stop /stop
notify /any`,
)}${service(
  80,
  `lb_algo sh
lb_kind DR
delay_loop 9
persistence_timeout 9
sorry_server 10.0.0.19 80
real_server 10.0.0.11 80 {
weight 2
HTTP_GET {
connect_port 81
connect_timeout 3
retry 4
url {
path /health
status_code 204
}
}
}`,
)}`;

test("removing any directive from either host changes the definition or its remarks", () => {
  const whole = WHOLE.replace("priority 100", "priority 101");
  const result = (a: string, b: string) => pair(a, b).text.replace(/\([ab]\.conf[^)]*\)/g, "");
  const same = result(whole, whole);
  const lines = whole
    .split("\n")
    .filter((line) => /^\s*(?!virtual_router_id)[a-z][^{]*(\{.*\})?$/.test(line));
  const unnoticed = lines.filter((line) => {
    const changed = whole.replace(`${line}\n`, "\n");
    return result(whole, changed) === same || result(changed, whole) === same;
  });
  expect(lines.length).toBeGreaterThan(30);
  expect(unnoticed).toEqual([]);
});

test("an unknown directive is reported in every kind of block", () => {
  const kinds = [...BLOCKS.keys()].filter((kind) => new RegExp(`^${kind} .*\\{`, "m").test(WHOLE));
  const changed = WHOLE.replace(/^(\w+) [^}\n]*\{[^}\n]*$/gm, "$&\nin_$1 1");
  const reported = pair(WHOLE, changed).text.match(
    /(?<=- in_)\w+(?= \(b\.conf:\d+\) is left out)/g,
  );
  expect(reported.toSorted()).toEqual(kinds.toSorted());
});
