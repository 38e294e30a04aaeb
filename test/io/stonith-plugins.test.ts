import { expect, test } from "vitest";
import type { DeviceAction } from "../../src/fencing/fence-types.ts";
import { buildCall } from "../../src/io/fencing/fence-calls.ts";

function call(action: DeviceAction) {
  const params = { plugin: "external/pdu", passwd: "secret" };
  const device = { runId: 1, device: "d", agent: "fence_legacy", params, timeoutMs: 1_000 };
  return buildCall({ ...device, action, target: "node1", plug: undefined }, () =>
    expect.unreachable(),
  );
}

test("a plugin gets its parameters in the environment", async () => {
  expect(await call("off")).toMatchObject({
    file: "stonith",
    args: ["-t", "external/pdu", "-E", "-T", "off", "node1"],
    env: { passwd: "secret" },
  });
});

test.each([0, 1, 2])(
  "the status of a plugin is never a power state: exit code %i",
  async (code) => {
    const outcome = (await call("status")).read({ code, stdout: "off", stderr: "" });
    expect(outcome).toEqual({ ok: code === 0, detail: expect.any(String), unsupported: true });
  },
);
