import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { inputFiles } from "./input-files.ts";
import { ADDRESS, ADDRESSES, imported, instance } from "./keepalived-files.ts";

const { file } = inputFiles();

/** Two hosts that track these scripts; `more`: beside them in the instance. */
function tracking(...scripts: readonly (readonly [name: string, settings: string] | string)[]) {
  const named = scripts.filter((each) => typeof each !== "string");
  const more = scripts.filter((each) => typeof each === "string").join("");
  const texts = named.map(([name, settings]) => {
    return `vrrp_script ${name} {\n script "/usr/bin/pgrep haproxy"\n ${settings}\n}\n`;
  });
  const track = `track_script {\n ${named.map(([name]) => name).join("\n ")}\n }`;
  return ["a", "b"].map((name, i) => {
    return `${name}=${file(`${name}.conf`, texts.join("") + instance(100 - i, more + track))}`;
  });
}

test.each([
  ["keeps the address off", "", "requires: up }"],
  ["adds to the priority", "weight 20", "requires: { up: 20 } }"],
  ["takes from the priority", "weight -20", "requires: { up: 20 } }"],
  ["makes up for the priorities by little", "weight 2", "requires: { up: 20 } }"],
])("a tracked script %s", (_what, weight, expected) => {
  const text = imported(tracking(["up", weight]), ADDRESSES);
  expect(text).toContain(`prefer: [ a, b ], ${expected}`);
});

test.each([
  ["weight 1", "", "its weight of 1 is not more than the difference of the priorities"],
  ["weight -20", "nopreempt\n", "with nopreempt the holder keeps it"],
])("a tracked script that never moved anything is left out: %s", (weight, more, reason) => {
  const text = imported(tracking(["up", weight], more), ADDRESSES);
  expect(text).toContain(
    `# - up is left out: its result never moved WEB, because ${reason}; to make the check move it: requires: up`,
  );
  expect(text).not.toContain("checks:");
});

test.each([
  ["nopreempt", "failback: never"],
  ["preempt_delay 300", "failback: after 300s"],
  ["preempt_delay 300\n nopreempt", "failback: never"],
])("%s holds where keepalived heeds it", (setting, expected) => {
  const hosts = (state: string) => [
    `a=${file("a.conf", instance(100, `${setting}\n state ${state}`))}`,
    `b=${file("b.conf", instance(90))}`,
  ];
  expect(imported(hosts("BACKUP"), ADDRESSES)).toContain(`${expected} }`);
  expect(imported(hosts("MASTER"), ADDRESSES)).not.toContain("failback");
});

test("notify scripts run as they are, without the user that they had", () => {
  const own = 'notify_master "/etc/up.sh WEB" nobody\n notify_fault /etc/fault.sh';
  const [a, b] = ["a", "b"].map((name, i) => {
    return `${name}=${file(`${name}.conf`, instance(100 - i, i === 0 ? own : "notify /etc/n.sh"))}`;
  }) as [string, string];
  const text = imported([a], ADDRESSES);
  expect(text).toContain("notify: { master: /etc/up.sh WEB, fault: /etc/fault.sh } }");
  expect(text).toMatch(
    /^# - notify_master \(.*a\.conf:6\) runs as root here; keepalived ran it as the user nobody$/m,
  );
  expect(imported([b], ADDRESSES)).toContain("notify: /etc/n.sh }");
});

test.each([
  [`"/bin/sh -c \\"pidof haproxy # it\\""`, `'/bin/sh -c "pidof haproxy # it"'`],
  [`'/usr/bin/pgrep -f "my app"'`, '/usr/bin/pgrep -f "my app"'],
  ["/usr/bin/pgrep haproxy}", "/usr/bin/pgrep haproxy"],
])("the script %s", (script, command) => {
  const text = `vrrp_script up {script ${script}${script.endsWith("}") ? "" : "\n}"}\n`;
  const whole = text + instance(100, "track_script {up}");
  expect(imported([`a=${file("a.conf", whole)}`], ADDRESS)).toContain(`command: ${command},`);
});

test("a port that bash would open is checked without it", () => {
  const text = `vrrp_script up {\n script "</dev/tcp/127.0.0.1/80"\n}\n${instance(100, "track_script {up}")}`;
  expect(imported([`a=${file("a.conf", text)}`], ADDRESS)).toContain(
    "up: { tcp: 127.0.0.1:80, interval: 1s,",
  );
});

test.each([
  [
    "script x\n weight 5 reverse",
    "track_script {\n up\n }",
    "vrrp_script (FILE:1) up is left out: `reverse` is not supported",
  ],
  [
    "script x\n user www-data",
    "track_script {\n up\n }",
    "user (FILE:3) is left out: checks run as root",
  ],
  [
    "script x",
    "track_script {\n other\n }",
    "track_script other (FILE:9) is left out: its definition is left out, or does not precede this line as keepalived requires",
  ],
  [
    "script x",
    "track_interface {\n eth9 weight 3 reverse\n }",
    "track_interface eth9 (FILE:9) is left out:",
  ],
])("what a check can't do here is listed with its line: %j, %j", (settings, track, expected) => {
  const conf = file("a.conf", `vrrp_script up {\n ${settings}\n}${instance(100, track)}`);
  const text = imported([`a=${conf}`], { address: ["a=10.0.0.1"] });
  expect(text.replaceAll("a.conf", "FILE")).toContain(`# - ${expected}`);
});

test("two checks that compete keep the priorities as numbers", () => {
  const text = imported(tracking(["up", "weight 20"], ["fast", "weight -5"]), ADDRESSES);
  expect(text).toContain("requires: { up: 20, fast: 5 } }");
  expect(text).toContain("{ resource: WEB, node: b, score: 99 }");
  expect(text).not.toContain("prefer");
});

/** Two addresses that move together; `own`, `group`: more in the first one, and in the group. */
function synced(own: string, group = "", priority = 100): string {
  const text = `vrrp_script up {
    script "pidof haproxy"
    weight -20
  }
  vrrp_sync_group G {
    group {
      WEB
      LAN
    }
    ${group}
  }`;
  const other = instance(priority).replace("WEB", "LAN").replace("0.100", "1.100");
  const hosts = ["a", "b"].map((name, i) => {
    const whole = text + instance(priority - i, own) + other.replace("_id 51", "_id 52");
    return `${name}=${file(`${name}.conf`, whole)}`;
  });
  return imported(hosts, ADDRESSES);
}

// keepalived 2.2.7 says so: "ignoring tracked script up with weights due to SYNC group".
test("a member of a sync group tracks no script with a weight", () => {
  const text = synced("track_script {\n up\n }");
  expect(text).toContain(
    "# - up is left out: its result never moved G, because a member of a sync group tracks no",
  );
  expect(text).not.toContain("requires: {");
  expect(synced("track_script {\n up weight 0\n }")).toContain("requires: up }");
  expect(synced("track_interface {\n eth9 weight 20\n }")).toContain("requires: link_eth9 }");
  const weighted = synced("track_script {\n up\n }", "sync_group_tracking_weight");
  expect(weighted).toContain("requires: { up: 20 }");
});

test("a sync group itself may track with weights", () => {
  expect(synced("", "track_script {\n up\n }")).toContain("requires: { up: 20 }");
});

test("a sync group with one member has its notify scripts and checks", () => {
  const group = `vrrp_script up {\n script "pidof haproxy"\n }
    vrrp_sync_group G {\n group {\n WEB\n }\n notify_master /up.sh\n track_script {\n up\n }\n }`;
  const text = imported([`a=${file("a.conf", group + instance(100))}`], ADDRESS);
  expect(text).toContain("requires: up, notify: { master: /up.sh } }");
});

test("the owner of an address ignores weights and nopreempt", () => {
  const [a, b] = tracking(["up", "weight -20"], "nopreempt\n");
  file("a.conf", readFileSync(a!.slice(2), "utf8").replace("priority 100", "priority 255"));
  const text = imported([a!, b!], ADDRESSES);
  expect(text).not.toContain("failback");
  expect(text).toContain("# - up is left out");
});

test.each([
  ["interval 10", "interval: 10s, timeout: 10s,"],
  ["interval 10\n timeout 4", "interval: 10s, timeout: 4s,"],
  ["interval 0.5", "interval: 0.5s, rise"],
  ["", "interval: 1s, rise"],
  ["interval 2\n timeout 5", "interval: 2s, rise"],
])("a script has as long as under keepalived: %j", (settings, expected) => {
  const text = imported(tracking(["up", settings]), ADDRESSES);
  expect(text).toContain(expected);
  const isShorter = text.includes(
    "timeout (a.conf:4; b.conf:4) is 2s here: a check must end before the next",
  );
  expect(isShorter).toBe(settings.includes("timeout 5"));
});

test("a script that may stop keepalived has to fail instead", () => {
  const text = instance(100, "track_script {\n up\n }");
  const conf = file("a.conf", `vrrp_script up {\n script "/etc/check.sh 80"\n }${text}`);
  expect(imported([`a=${conf}`], ADDRESS)).toContain(
    "# - script (a.conf:2) names a file that the import did not read: if that script stops keepalived to move the address, make it exit with 1 instead",
  );
});

test.each([
  ['"/etc/up.sh" ;', '";"'],
  ["/etc/up.sh --state master", '"--state master"'],
  ["/etc/up.sh 10.0.0.1", '"10.0.0.1"'],
])("text after a notify script is not called a user: %s", (rest, quoted) => {
  const text = imported([`a=${file("a.conf", instance(100, `notify_master ${rest}`))}`], ADDRESS);
  expect(text).toContain(`runs without ${quoted}: keepalived expects a user name after the script`);
  expect(text).not.toContain("as the user");
});

test("of several notify scripts for a state keepalived runs the first", () => {
  const more = "notify_master /one.sh\n notify_master /two.sh";
  const text = imported([`a=${file("a.conf", instance(100, more))}`], ADDRESS);
  expect(text).toContain("notify: { master: /one.sh }");
  expect(text).toContain(
    "# - notify_master (a.conf:7) is left out: keepalived runs only the first",
  );
});

// keepalived 2.2.7 raises a priority of 100 to 105 by a 5 in the file, if nothing is said of a weight.
test.each([
  ["", "", false],
  ["weight 0", "", true],
  ["", "weight 0", true],
  ["weight 0", "weight 2", false],
])("a tracked file is a check only without a weight: %j %j", (own, tracked, expected) => {
  const track = instance(100, `track_file {\n f ${tracked}\n }`);
  const conf = file("a.conf", `vrrp_track_file f {\n file /run/f\n ${own}\n }${track}`);
  const text = imported([`a=${conf}`], ADDRESS);
  expect(text.includes(`f: { command: test ! -s /run/f || test "$(cat /run/f)" = 0,`)).toBe(
    expected,
  );
  expect(text.includes("# - track_file f (a.conf:10) is left out: the number in")).toBe(!expected);
});

// keepalived 2.2.7 says so: "track script up not found, ignoring".
test("a script that is defined below what tracks it does not count", () => {
  const below = `${instance(100, "track_script {\n up\n }")}\nvrrp_script up {\n script x\n }`;
  const text = imported([`a=${file("a.conf", below)}`], ADDRESS);
  expect(text).toContain(
    "# - track_script up (a.conf:7) is left out: its definition is left out, or does not precede this line as keepalived requires",
  );
  expect(text).not.toContain("requires:");
});
