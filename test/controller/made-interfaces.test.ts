import { expect, test } from "vitest";
import { MadeInterfaces } from "../../src/controller/host/made-interfaces.ts";
import type { AddressResource } from "../../src/policy/address-resources.ts";

function judge(followsInterfaceMaker: boolean) {
  const made = new MadeInterfaces();
  const resource = { id: "vip", followsInterfaceMaker } as AddressResource;
  return (
    code: "missing" | "down" | "no-carrier",
    { isHolder = false, hasCarrier = true, now = 0 } = {},
  ) => {
    const interfaces = [{ name: "eth0", isUp: true, hasCarrier, addresses: [] }];
    return made.judge(now, { interfaces }, resource, { code, interface: "vr1" }, isHolder).fault
      ?.code;
  };
}

test("a missing interface is a fault unless an earlier resource may create it", () => {
  expect(judge(false)("missing")).toBe("missing");
  const fault = judge(true);
  expect([fault("missing"), fault("down")]).toEqual([undefined, undefined]);
  expect(fault("missing", { isHolder: true })).toBe("missing");
});

test("a permanent interface counts on a spare node", () => {
  expect(judge(true)("no-carrier")).toBe("no-carrier");
});

test.each([{ hasCarrier: true }, { hasCarrier: false, now: 300_000 }])(
  "a lost carrier outlives the interface until %j",
  (later) => {
    const fault = judge(true);
    fault("no-carrier", { isHolder: true, hasCarrier: false });
    expect(fault("missing", { hasCarrier: false })).toBe("no-carrier");
    expect(fault("missing", later)).toBeUndefined();
  },
);
