import { expect, test } from "vitest";
import { loadDefinition } from "../../src/config/load-definition.ts";

test.each(["status-action: off", "pcmk_list_action: Reboot"])(
  "%s is refused, and ignored in a stored definition",
  (option) => {
    const text = `cluster: shop
nodes: { node1: 10.0.0.1 }
fencing: { devices: { pdu: { agent: fence_apc, targets: [node1], options: { ${option} } } } }
`;
    expect(loadDefinition(text).diagnostics).toContainEqual(
      expect.objectContaining({
        severity: "error",
        message: expect.stringContaining("healthy node"),
      }),
    );
    const { devices } = loadDefinition(text, { inForce: true }).definition!.fencing;
    expect([...devices[0]!.options]).toEqual([]);
  },
);
