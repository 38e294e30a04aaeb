import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { loadDefinition } from "../../src/config/load-definition.ts";
import { disksWithoutDevice } from "../../src/fencing/watchdog-only-disks.ts";

const EXAMPLE = readFileSync("etc/examples/watchdog-disk.yaml", "utf8");
const disksOf = (text: string, node = "node1") =>
  disksWithoutDevice(loadDefinition(text).definition!, node);

test.each([
  ["/dev/sdb1", ["data"]],
  ["UUID=0b5a", ["data"]],
  ["/dev/drbd0", []],
  ["files:/export", []],
])("a file system on %s", (device, expected) => {
  expect(disksOf(EXAMPLE.replace("/dev/disk/by-id/virtio-shared", device))).toEqual(expected);
});

test("a device protects only its targets", () => {
  const text = `${EXAMPLE}fencing: { devices: { host: { agent: fence_xvm, targets: [node1] } } }\n`;
  expect([disksOf(text), disksOf(text, "node2")]).toEqual([[], ["data"]]);
});
