import { expect, test } from "vitest";
import type { Millis } from "../../src/core/units.ts";
import { storedDevices } from "./defined-devices.ts";
import { type Behaviour, FenceLab, honest } from "./fence-lab.ts";

const SPARE = "spare: { agent: fence_apc, targets: [node1] }";

function taking(after: Millis, ok = true): Behaviour {
  return (command, lab) => {
    const plugs = [{ plug: "node1" }];
    if (!ok || command.action === "list") return { after, outcome: { ok, plugs, detail: "" } };
    const answer = honest(command, lab);
    return answer === "silent" ? answer : { ...answer, after };
  };
}

function fenced(device: string, d: Behaviour): FenceLab {
  const lab = new FenceLab(storedDevices(`d: { ${device} }, ${SPARE}`), { d });
  lab.fence("node1", "off");
  lab.run();
  return lab;
}

/** fence_kdump has no status action. */
function kdump(off: Behaviour): Behaviour {
  const outcome = { ok: true, unsupported: true, detail: "" } as const;
  return (command, lab) => (command.action === "off" ? off(command, lab) : { after: 10, outcome });
}

test("list, off and status each have the whole timeout, even with a second level", () => {
  const lab = fenced("agent: fence_vmware_rest", taking(59_000));
  expect(lab.order()).toEqual(["d list", "d off", "d status"]);
  expect(lab.results()).toMatchObject([{ ok: true, device: "d" }]);
});

test("a test waits for the list and for the state", () => {
  const lab = new FenceLab(storedDevices("d: { agent: fence_apc }"), { d: taking(59_000) });
  lab.give({ kind: "probe", key: "p", target: "node1", timeoutMs: 30_000 });
  lab.run();
  expect(lab.probes()[0]?.answers).toMatchObject([{ power: "on" }]);
});

test.each([
  ["", 60_000],
  ["timeout: 180", 180_000],
])("fence_kdump with { %s } waits to its end, once", (params, wait) => {
  const device = `agent: fence_kdump, targets: [node1], params: { ${params} }`;
  expect(fenced(device, kdump(taking(wait))).results()).toMatchObject([{ ok: true, device: "d" }]);
  const lab = fenced(device, kdump(taking(wait + 100, false)));
  expect(lab.order()).toEqual(["d off", "d status", "spare off", "spare status"]);
  expect(lab.calls[2]?.at).toBe(wait + 110);
});

test.each([
  ["", 72_000],
  ["off-timeout: 10s", 12_000],
  ["timeout: 5s", 5_000],
])("an agent with { %s } that hangs delays the next level by %i ms", (options, delay) => {
  const lab = fenced(
    `agent: fence_virsh, targets: [node1], options: { ${options} }`,
    () => "silent",
  );
  expect(lab.calls.find(({ call }) => call === "spare off")?.at).toBe(delay);
});

test.each(["timeout", "off-timeout", "reboot-timeout", "status-timeout", "list-timeout"])(
  "%s: 0 leaves the default in force",
  (option) => {
    const lab = fenced(`agent: fence_apc, options: { ${option}: 0 }`, taking(59_000));
    expect(lab.results()).toMatchObject([{ ok: true, device: "d" }]);
  },
);
