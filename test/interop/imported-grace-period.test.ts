import { expect, test } from "vitest";
import { readCorosyncConf } from "../../src/interop/corosync/corosync-conf.ts";
import { readHaCf } from "../../src/interop/heartbeat/ha-cf.ts";

// corosync.conf(5): the timeout is token + (nodes - 2) * token_coefficient.
test.each([
  ["", 3, undefined],
  ["token: 10000", 2, "10s"],
  ["token: 10000", 4, "11300ms"],
  ["token: 10000\ntoken_coefficient: 0", 4, "10s"],
  ["token_coefficient: 1000", 4, "5s"],
  ["token: soon", 2, undefined],
])("corosync with %j and %i nodes gives %s", (totem, count, expected) => {
  const node = (id: number) => `node {\nname: n${id}\nring0_addr: 10.0.0.${id}\n}\n`;
  const nodes = Array.from({ length: count }, (_, index) => node(index + 1)).join("");
  const { properties } = readCorosyncConf(`totem {\n${totem}\n}\nnodelist {\n${nodes}}\n`);
  expect(properties["grace-period"]).toBe(expected);
});

test.each([
  ["deadtime 30", "30s"],
  ["deadtime\t1500ms # fast\r", "1500ms"],
  ["deadtime long", undefined],
])("Heartbeat's %j gives %s, and a note", (line, gracePeriod) => {
  const notes = [expect.stringContaining("line 2: deadtime")];
  expect(readHaCf(`node a b\n${line}\n`)).toMatchObject({ gracePeriod, notes });
});
