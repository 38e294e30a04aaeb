import { describe, expect, test } from "vitest";
import { parsePlugs } from "../../src/fencing/plug-list.ts";
import type { FencingSettings } from "../../src/model/definition/definition.ts";
import { storedDevices, withDevices } from "./defined-devices.ts";
import { type Behaviour, FenceLab, honest } from "./fence-lab.ts";

const UUID = "0a1b2c3d-0000-4000-8000-00000000000";
const pdu = (rest: string, name = "d"): string => `${name}: { agent: fence_apc, ${rest} }`;

/** Tests and then fences node1. */
function fenced(settings: FencingSettings, list = ""): FenceLab {
  const d: Behaviour = (command, lab) =>
    command.action === "list"
      ? { after: 1, outcome: { ok: true, detail: "", plugs: parsePlugs(list) } }
      : honest(command, lab);
  const lab = new FenceLab(settings, { d });
  lab.give({ kind: "probe", key: "p", target: "node1", timeoutMs: 30_000 });
  lab.run();
  lab.fence("node1", "off");
  lab.run();
  return lab;
}

function expectPlug(lab: FenceLab, plug: string): void {
  expect(lab.calls.filter(({ call }) => call === "d off")).toMatchObject([{ plug }]);
  expect(lab.probes()[0]?.answers).toMatchObject([{ detail: `power is on (plug "${plug}")` }]);
  expect(lab.results()).toMatchObject([{ ok: true, detail: `d: verified off (plug "${plug}")` }]);
}

function expectRefusal(lab: FenceLab, reason: string): void {
  const refusal = { ok: false, detail: expect.stringContaining(reason) };
  lab.fence("node1", "on");
  lab.run();
  expect(lab.order().filter((call) => call !== "d list")).toEqual([]);
  expect(lab.probes()[0]?.answers).toMatchObject([refusal]);
  expect(lab.results()).toMatchObject([refusal, refusal]);
}

describe("a plug in the definition", () => {
  test.each([
    "db 1",
    "a:b",
    "a;node2:b",
    "a=b",
    "dom\\vm",
    "a\\ b",
    "007",
    "1.10",
    "1e3",
    "0x1F",
    "no",
    "Größe",
  ])("%s reaches the device as written", (plug) =>
    expectPlug(fenced(storedDevices(pdu(`targets: { node1: ${plug}, node2: b }`))), plug),
  );

  test.each([
    ["targets: [node1, node2]", "node1"],
    ["targets: { node1: '1,2', node2: '3,12' }", "1,2"],
    ["targets: { node1: 'a,1', node2: 'a,2' }, params: { plug_separator: + }", "a,1"],
    ["targets: [node1], params: { port: prod-1 }", "prod-1"],
    ["targets: { node1: 3 }, params: { port: 3 }", "3"],
    ["targets: [node1, node2], params: { port: dynamic }", "node1"],
    ["options: { host-map: 'NODE1:db\\ 1\\;x node2=db\\ 2' }", "db 1;x"],
    ["options: { host-map: 'node1:dom\\vm:1' }", "dom\\vm:1"],
  ])("%s selects %s", (rest, plug) => {
    expect(withDevices(pdu(rest)).definition).toBeDefined();
    expectPlug(fenced(storedDevices(pdu(rest))), plug);
  });

  const BOTH = "would be switched for both node1 and node2";
  const fixed = (node: string, ip: string): string =>
    `targets: [${node}], params: { ip: ${ip}, port: 3 }`;
  const bmc = (name: string, node: string, params: string): string =>
    `${name}: { agent: fence_ipmilan, targets: [${node}], params: { ${params} } }`;

  test.each([
    [pdu("targets: { node1: 3, node2: 3 }"), BOTH],
    [pdu("targets: { node1: 3, node2: 03 }"), BOTH],
    [pdu("targets: { node1: vm, node2: VM }"), BOTH],
    [pdu("targets: { node1: '1,2', node2: '2,3' }"), BOTH],
    [pdu("targets: [node1, node2], options: { host-map: 'node2:node1' }"), BOTH],
    [pdu("targets: [node1, node2], params: { port: 3 }"), BOTH],
    [pdu("params: { plug: 3 }"), BOTH],
    [pdu("params: { vm: 3 }, options: { host-argument: vm }"), BOTH],
    [`${pdu(fixed("node1", "a"))}, ${pdu(fixed("node2", "a"), "copy")}`, BOTH],
    ["d: { agent: exec, targets: { node1: 1, node2: 1 }, params: { command: x } }", BOTH],
    [
      "d: { agent: ipmi, targets: [node1, node2], params: { address: bmc, username: u, password: p } }",
      BOTH,
    ],
    ["d: { agent: fence_ipmilan, targets: { node1: 1, node2: 2 }, params: { ip: bmc } }", BOTH],
    ["d: { agent: fence_openstack, targets: [node1, node2], params: { uuid: u } }", BOTH],
    ["d: { agent: fence_xvm, targets: [node1, node2], params: { domain: vm } }", BOTH],
    ["d: { agent: fence_xvm, targets: { node1: db 1 } }", "contains a space"],
    [
      `${bmc("d", "node1", "ip: a, username: x")}, ${bmc("e", "node2", "ipaddr: a, login: y")}`,
      BOTH,
    ],
    [
      `${bmc("d", "node1", "ip: a, lanplus: 1")}, ${bmc("e", "node2", "ip: a, privlvl: user")}`,
      BOTH,
    ],
    [pdu("targets: { node1: 1 }, params: { port: 2 }"), 'but the parameter port is "2"'],
    [pdu("targets: [node1], params: { port: 1, plug: 2 }"), 'but the parameter plug is "2"'],
    [pdu("targets: [node1], options: { host-map: 'node2:2,node1:1' }"), "without a plug"],
    [pdu("targets: { node1: ~ }"), "is empty"],
    [pdu("targets: { node1: '1,' }"), "has an empty part"],
    [pdu("targets: { node1: 'db ' }"), "ends with a space"],
    [pdu('targets: { node1: "1\\naction=on" }'), "line break"],
    [pdu("options: { host-map: 'node1:db 1' }"), 'stray word "1"'],
    [pdu("options: { host-map: 'node1:1;node1:2' }"), "names node1 twice"],
    [pdu("options: { host-map: 'node1:1,node2:2' }"), "comma instead of a semicolon"],
    [pdu("targets: [node1], options: { host-map: 'node1 : 1' }"), "without a plug"],
    [pdu("targets: [node1], params: { pcmk_host_map: 'node1:1' }"), "no effect under params"],
  ])("%s is an error, and is never called if it is stored", (devices, reason) => {
    expect(withDevices(devices).diagnostics).toContainEqual(
      expect.objectContaining({ severity: "error", message: expect.stringContaining(reason) }),
    );
    expectRefusal(fenced(storedDevices(devices)), reason);
  });

  test("the same number on two strips is no conflict", () => {
    expectPlug(
      fenced(storedDevices(`${pdu(fixed("node1", "a"))}, ${pdu(fixed("node2", "b"), "e")}`)),
      "3",
    );
  });

  test("a comma in the plug of an exec device separates nothing", () => {
    const device =
      "d: { agent: exec, targets: { node1: 'a,1', node2: 'a,2' }, params: { command: x } }";
    expectPlug(fenced(storedDevices(device)), "a,1");
  });

  test("a fixed port is shared if the agent does not read the host-argument", () => {
    const stored = storedDevices(
      pdu("targets: [node1, node2], params: { port: 3 }, options: { host-argument: nodename }"),
    );
    const declared = { synonyms: [["plug", "port"]], hasOtherPort: false };
    const devices = stored.devices.map((device) => ({ ...device, declared }));
    expectRefusal(fenced({ ...stored, devices }), BOTH);
  });

  test.each([
    pdu("options: { host-map: 'node2:2;node1.example.com:1' }"),
    "d: { agent: fence_ipmilan, params: { ip: a }, options: { host-map: 'node2:2' } }",
  ])("a topology cannot give %s a node outside its host-map", (device) => {
    const reason = "its host-map does not name node1";
    expect(withDevices(device, false, "node1: [[d]]").diagnostics).toContainEqual(
      expect.objectContaining({ severity: "error", message: expect.stringContaining(reason) }),
    );
    expectRefusal(fenced(storedDevices(device, "node1: [[d]]")), reason);
  });

  test("a stored device with a fixed plug serves only the node whose topology names it", () => {
    const lab = fenced(storedDevices(pdu("params: { port: 3 }"), "node1: [[d]]"));
    expectPlug(lab, "3");
    lab.fence("node2", "off");
    lab.run();
    expect(lab.results()[1]).toMatchObject({ ok: false });
  });

  test("a shared plug fails its whole level, and the next level fences", () => {
    const devices = [
      pdu("targets: { node1: 3, node2: 3 }"),
      pdu(fixed("node1", "a"), "e"),
      pdu(fixed("node1", "b"), "f"),
    ];
    const lab = fenced(storedDevices(devices.join(", "), "node1: [[e, d], [f]]"));
    expect(lab.order().filter((call) => call.endsWith("off"))).toEqual(["f off"]);
  });
});

describe("a plug from the device's list", () => {
  const LISTING = pdu("params: {}");
  const mapped = (map: string): string =>
    pdu(`options: { host-check: dynamic-list, host-map: '${map}' }`);

  test.each([
    ["NODE1,\nnode2,\n", "NODE1"],
    ["NODE1,\nnode1,\n", "node1"],
    ["07,Node1\r\n8,node2\r\n", "07"],
    ["7,node1,ON\n8,node1,old\n", "7"],
    ["7,node1\n7,node1\n8,spare\n9,spare\n", "7"],
    ["node2 node1;node3\n", "node1"],
    [`node1 old     ${UUID}1 off\nnode1     ${UUID}2 on\n`, "node1"],
  ])("%j selects %s", (list, plug) => expectPlug(fenced(storedDevices(LISTING), list), plug));

  test.each([
    [LISTING, "3,node1\n4,node1\n", 'ambiguous: it lists plug "3" (node1) and plug "4" (node1)'],
    [LISTING, "3 node1\n4 node1\n", 'it lists "3 node1" and "4 node1"'],
    [LISTING, "3,node1,old\n", 'does not list node1, only plug "3" (node1,old)'],
    [LISTING, "3,node1\n4,NODE1\n", "ambiguous"],
    [LISTING, `node1 ${UUID}1 on\nnode1 ${UUID}2 on\n`, "ambiguous"],
    [LISTING, `node1 old ${UUID}1 on\n`, "does not list node1"],
    [LISTING, "3,node1\n3,node2\n", "for both node1 and node2"],
    [LISTING, "node2,node1\n", "for both node1 and node2"],
    [mapped("node2:3"), "3,node1\n", "for both node1 and node2"],
    [mapped("node1:3"), "3,node2\n", "for both node1 and node2"],
    [mapped("node1:db;node2:3"), "3,db\n", "for both node1 and node2"],
    [mapped("node1:db"), "3,db\n4,db\n", "ambiguous"],
  ])("%s with %j switches nothing", (devices, list, reason) => {
    expectRefusal(fenced(storedDevices(devices), list), reason);
  });
});
