import { expect, test } from "vitest";
import { loadDefinition } from "../../src/config/load-definition.ts";

const TWO = "nodes: { a: 10.0.0.1, b: 10.0.0.2 }";
const THREE = "nodes: { a: 10.0.0.1, b: 10.0.0.2, c: 10.0.0.3 }";
const VIP = "resources: { vip: { agent: vip, params: { ip: 10.0.0.9/24 } } }";
const DATA = "resources: { db: { agent: 'systemd:postgresql' } }";
const UNIT = "resources: { db: { agent: 'systemd:x' } }";
const HARMLESS = "resources: { db: { agent: 'systemd:x', meta: { harmless-twice: true } } }";
const NOTE = (text: string) =>
  `resources: { m: { agent: 'ocf:heartbeat:nginx', meta: { harmless-twice: true }, params: { configfile: ${text} } } }`;

function said(text: string): string[] {
  return loadDefinition(`cluster: c\n${text}\n`).diagnostics.map(({ hint }) => hint ?? "");
}

/** Before, what its hint contains, and after: the definition of somebody who does that. */
test.each([
  [[TWO, VIP], "no-quorum-policy: ignore", [TWO, VIP, "properties: { no-quorum-policy: ignore }"]],
  [[TWO, VIP], "auto-tie-breaker: true", [TWO, VIP, "quorum: { auto-tie-breaker: true }"]],
  [[TWO, VIP], "arbiter: ADDRESS", [TWO, VIP, "quorum: { arbiter: 10.0.0.5 }"]],
  [
    [TWO, VIP],
    "role: witness",
    [TWO.replace(" }", ", c: { addresses: [10.0.0.3], role: witness } }"), VIP],
  ],
  [[TWO, DATA], "no-quorum-policy: stop", [TWO, DATA, "properties: { no-quorum-policy: stop }"]],
  [
    [TWO, UNIT],
    "meta: { harmless-twice: true } and write no-quorum-policy: ignore",
    [TWO, HARMLESS, "properties: { no-quorum-policy: ignore }"],
  ],
  [[THREE, UNIT], "harmless-twice: true", [THREE, HARMLESS]],
  [[THREE, NOTE("/srv/a–b")], '"\\u2013" in double quotes', [THREE, NOTE('"/srv/a\\u2013b"')]],
  [[THREE, NOTE("/srv/a–b")], "type - in its place", [THREE, NOTE("/srv/a-b")]],
])("%j: who heeds %j is left in peace", (before, advice, after) => {
  expect(said(before.join("\n")).join("\n")).toContain(advice);
  expect(said(after.join("\n"))).toEqual([]);
});
