import { describe, expect, test } from "vitest";
import { importCrmCommand } from "../../src/cli/import/import-text.ts";
import { CRM } from "./foreign-texts.ts";
import { ADDRESSES, imported } from "./import-trial.ts";
import { inputFiles } from "./input-files.ts";

const { file } = inputFiles();

describe("what crm prints", () => {
  const pair = "node 1: node1\nnode 2: node2\nproperty stonith-enabled=false\n";

  test("may have lost its backslashes", async () => {
    const whole = await imported(importCrmCommand, file("crm", CRM), ADDRESSES);
    const lost = file("lost", CRM.replaceAll(" \\\n", "\n"));
    expect(await imported(importCrmCommand, lost, ADDRESSES)).toBe(whole);
  });

  test("has members that it prints as XML", async () => {
    const text = `${pair}xml <primitive id="a" class="ocf" provider="heartbeat" type="Dummy"/>
primitive b Dummy
group g a b
`;
    const found = await imported(importCrmCommand, file("crm", text), ADDRESSES);
    expect(found).toContain("g: { group: [ a, b ] }");
  });

  test("may be what was typed for it", async () => {
    const whole = await imported(importCrmCommand, file("crm", CRM), ADDRESSES);
    const typed = CRM.replace(/^(?=[a-z])/gm, "sudo crm configure ");
    const found = await imported(importCrmCommand, file("typed", typed), ADDRESSES);
    expect(found).toBe(whole);
  });

  test("has sets, tickets, tags, alerts and what it says as XML", async () => {
    const text = `${pair}primitive a Dummy
primitive b Dummy
primitive c ocf:pacemaker:ping params host_list="10.0.0.254 10.0.0.253"
order o Optional: ( a b ) c:start
colocation p inf: [ a b ] c
rsc_ticket t T: a b loss-policy=stop
tag both: a b
alert mail /usr/bin/mail.sh select fencing attributes { load } to { "ops@example.org" } meta timeout=9s
xml <rsc_location id="x" rsc="a" node="node2" score="7"/>
`;
    const found = await imported(importCrmCommand, file("crm", text), ADDRESSES);
    expect(found).toContain(
      "{ id: o-set-0, members: [ a, b ], sequential: false }, { id: o-set-1, members: [ c ], action: start }",
    );
    expect(found).toContain(
      "{ id: p-set-0, members: [ a, b ], sequential: false, require-all: false }",
    );
    expect(found).toContain("{ id: t, ticket: T, loss-policy: stop, sets: [ [ a, b ] ] }");
    expect(found).toContain("both: [ a, b ]");
    expect(found).toContain("mail: { command: /usr/bin/mail.sh");
    expect(found).toMatch(/recipients: \[ ops@example.org \]/);
    expect(found).toMatch(/attributes: \[ load \]/);
    expect(found).toContain("{ id: x, resource: a, node: node2, score: 7 }");
    expect(found).toContain("host_list: 10.0.0.254 10.0.0.253");
  });

  test("is told by line where it can't be taken over", async () => {
    const text = `${pair}primitive st stonith:fence_virsh params ip=10.9.0.1 password="******"
group g nowhere
location l st node1
role admin write xpath:/cib
frobnicate
`;
    const found = await imported(importCrmCommand, file("crm", text), ADDRESSES);
    const remarks = found.split("\n").filter((line) => line.startsWith("# - "));
    expect(remarks).toContain(
      "# - hidden in the old configuration, so write the value yourself: password of st (line 4)",
    );
    expect(remarks).toContain("# - line 5: nowhere of g is left out: there is no such resource");
    expect(remarks).toContain(
      "# - line 6: location l is left out: expected SCORE: NODE, or a rule",
    );
    expect(found).toContain("access control lists are left out");
    expect(found).toContain('# - line 8: "frobnicate" is ignored');
  });
});

test("what was set by hand in the old cluster is a remark, not a part of the definition", async () => {
  const text = `${CRM.replace("node 2: node2", "node 2: node2 attributes standby=on rack=a")}
location cli-ban-web-on-node2 web role=Started -inf: node2
location cli-prefer-disk disk role=Master inf: node1
`;
  const found = await imported(importCrmCommand, file("crm", text), ADDRESSES);
  expect(found).toContain("node2: { id: 2, addresses: [ 10.0.0.2 ], attributes: { rack: a } }");
  expect(found).not.toContain("{ id: cli-");
  expect(found).toContain(
    "node2 was in standby (line 2); to keep that: paceline node standby node2\n",
  );
  expect(found).toContain("paceline resource ban web node2\n");
  expect(found).toContain("paceline resource migrate disk node1 --role Promoted\n");
});

test("what was stopped by hand does not start by the import, and the command for it is named", async () => {
  const meta = "primitive nginx systemd:nginx meta target-role=Stopped is-managed=false";
  const text = CRM.replace("primitive nginx systemd:nginx", meta).replace(
    "property cib-bootstrap-options:",
    "property cib-bootstrap-options: maintenance-mode=true",
  );
  const found = await imported(importCrmCommand, file("crm", text), ADDRESSES);
  expect(found).toContain("meta: { target-role: Stopped, is-managed: false }");
  expect(found).toContain('nginx was stopped (line 7), and "target-role: Stopped" preserves that');
  expect(found).toContain("paceline resource stop nginx\n");
  expect(found).toContain("paceline resource unmanage nginx\n");
  expect(found).toContain("# - maintenance-mode was on");
});

test("a resource that needs Pacemaker's own surroundings is told of", async () => {
  const text = `${CRM}primitive dlm ocf:pacemaker:controld\nclone dlm-clone dlm\n`;
  const found = await imported(importCrmCommand, file("crm", text), ADDRESSES);
  expect(found).toMatch(/# - dlm \(line \d+\) cannot run here: its agent needs corosync/);
});

test("a resource that was started by hand is one like the others", async () => {
  const text = CRM.replace("systemd:nginx", "systemd:nginx meta target-role=Started");
  const found = await imported(importCrmCommand, file("crm", text), ADDRESSES);
  expect(found).toBe(await imported(importCrmCommand, file("crm", CRM), ADDRESSES));
  // Here it says that this member runs although its group does not.
  const beside = text.replace(
    "group web vip nginx",
    "group web vip nginx meta target-role=Stopped",
  );
  expect(await imported(importCrmCommand, file("crm", beside), ADDRESSES)).toContain(
    "meta: { target-role: Started }",
  );
});

test("a device that lets nodes in, and a bundle, keep what is said of them", async () => {
  const text = `${CRM}primitive scsi fence_scsi params devices=/dev/sdb meta provides=unfencing
primitive cache ocf:pacemaker:Stateful
bundle boxes docker image=cache masters=1 replicas=2 network ip-range-start=10.0.0.200 \\
	meta interleave=true primitive cache
`;
  const found = await imported(importCrmCommand, file("crm", text), ADDRESSES);
  expect(found).toMatch(/scsi: \{ agent: fence_scsi, .*provides: unfencing/);
  expect(found).toContain("docker: { image: cache, promoted-max: 1, replicas: 2 }");
  expect(found).toContain("meta: { interleave: true }");
  expect(found).not.toContain("left out");
});
