import { expect, test } from "vitest";
import { type Behaviour, device, FenceLab, honest, SUPPLIES, settings } from "./fence-lab.ts";

const BMC = device("bmc", ["a"]);

test.each(["sbd", "watchdog", "ack_manual", "crosslink", "heuristics_ping", "compute", "evacuate"])(
  "fence_%s alone is never called, fails its test, and leaves the fencing to the next level",
  (name) => {
    const lab = new FenceLab(settings([device("stock", ["a"], {}, `fence_${name}`), BMC]));
    lab.give({ kind: "probe", key: "test", target: "a", timeoutMs: 5_000 });
    lab.fence("a");
    lab.run();
    expect(lab.probes()[0]?.answers).toMatchObject([{ ok: false }, { ok: true }]);
    expect(lab.results()).toMatchObject([{ ok: true, device: "bmc" }]);
    expect(lab.order().join()).not.toContain("stock");
  },
);

test.each(["brocade", "scsi", "kdump"])("a reboot by fence_%s does not end with on", (name) => {
  const lab = new FenceLab(settings([device("stock", ["a"], {}, `fence_${name}`)]));
  lab.fence("a");
  lab.run();
  expect(lab.order()).toEqual(["stock off", "stock status"]);
});

test("a reboot also switches on the device of a level that failed after its off", () => {
  const blind: Behaviour = (command, lab) =>
    command.action === "status"
      ? { after: 1, outcome: { ok: false, detail: "busy" } }
      : honest(command, lab);
  const lab = new FenceLab(SUPPLIES, { bmc: blind });
  lab.fence("a");
  lab.run();
  expect(lab.results()).toMatchObject([{ powerOn: ["bmc", "left", "right"] }]);
  expect([...lab.power.values()]).toEqual(["on", "on", "on"]);
});
