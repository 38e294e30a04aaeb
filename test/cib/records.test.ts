import { expect, test } from "vitest";
import { applyCommand, emptyCib } from "../../src/cib/apply-command.ts";
import { hasTrait, type Lifetime } from "../../src/cib/attribute-traits.ts";
import {
  CLUSTER,
  isRecorded,
  nodesWith,
  recordCommand,
  recordOf,
  recordsOf,
} from "../../src/cib/record-access.ts";
import type { RecordRow, Trait } from "../../src/cib/record-row.ts";
import { RECORDS } from "../../src/cib/records.ts";
import type { Cib, CibCommand } from "../../src/model/cluster/cib.ts";

type Key = keyof typeof RECORDS;
type ValueOf<Of extends Key> = NonNullable<ReturnType<(typeof RECORDS)[Of]["codec"]["read"]>>;

const NOTICE = { id: "7", directory: "/var/lib/paceline/set-aside-7", changes: ["ban web"] };
const NOTICES = '[{"id":"7","directory":"/var/lib/paceline/set-aside-7","changes":["ban web"]}]';
const BLOCK = {
  instance: "web:0",
  id: "3-1",
  cause: "timed out",
  node: "a",
  covered: ["web"],
  keys: ["k1"],
  agent: { class: "lsb", type: "web" },
  unrelated: [],
} as const;
const BLOCKS =
  '[{"instance":"web:0","id":"3-1","cause":"timed out","node":"a","covered":["web"],"keys":["k1"],"agent":{"class":"lsb","type":"web"},"unrelated":[]}]';

/** Other releases read and write these names and texts. The key of each family is `KEY`. */
// biome-ignore format: one line per row
const STORED: { readonly [Of in Key]: readonly [scopeAndName: string, text: string, value: ValueOf<Of>] } = {
  agent: ["cluster paceline-record-KEY", "3 node1", "3 node1"],
  drbdCopies: ["cluster paceline-record-#drbd-KEY", "2 node1", "2 node1"],
  outdated: ["cluster #fencing-outdated-KEY", "t1", "t1"],
  haveRun: ["cluster #fencing-have-run", "k2 k1", ["k2", "k1"]],
  blocks: ["cluster #fencing-blocks", BLOCKS, [BLOCK]],
  lastSites: ["cluster #last-sites", "db=east web=west", new Map([["web", "west"], ["db", "east"]])],
  level: ["cluster #fencing-level-KEY", "b a", ["b", "a"]],
  drillBegun: ["cluster drill-begun-KEY", "1800000000", 1_800_000_000],
  admitted: ["node #fencing-admitted", "12 3", { incarnation: 12, serial: 3 }],
  joinedIn: ["node #fencing-joined-in", "6f-1c 12", { boot: "6f-1c", incarnation: 12 }],
  draining: ["node #fencing-draining", "1", true],
  kept: ["node #fencing-kept", "41 db:0=Promoted web=Started=released", { serial: "41", entries: [{ resource: "db:0", role: "Promoted", isReleased: false }, { resource: "web", role: "Started", isReleased: true }] }],
  leftActive: ["node #left-active", "web=Started db=Promoted", [{ resource: "web", role: "Started" }, { resource: "db", role: "Promoted" }]],
  gracePeriod: ["node #grace-period", "4000", 4_000],
  share: ["node #fencing-share", "10 2", { priority: 10, count: 2 }],
  fencingOrder: ["node #fencing-order", "12/9 2 tie", { incarnations: [12, 9], step: 2, isTie: true }],
  watchdog: ["node #watchdog", "0", 0],
  powerOn: ["node #power-on-KEY", "12/5", { incarnation: 12, version: 5 }],
  offTimes: ["node #power-off-ms-KEY", "9af3 1200 900", { digest: "9af3", samples: [1_200, 900] }],
  distrusted: ["node #power-distrusted-KEY", "true", true],
  powerRestored: ["node #power-restored", "f-1", "f-1"],
  overlap: ["node #fencing-overlap", "f-1 1800000000000 false db web", { id: "f-1", foundAt: 1_800_000_000_000, isIsolated: false, resources: ["db", "web"] }],
  unfenced: ["node #unfenced", "1800000000 6f-1c - scsi:9af3", { seconds: "1800000000", boot: "6f-1c", fencing: undefined, devices: ["scsi:9af3"] }],
  setAside: ["node #fencing-set-aside-KEY", NOTICES, [NOTICE]],
  unadmitted: ["transient #fencing-unadmitted", "true", true],
  reportSerial: ["transient #fencing-report", "3", 3],
  probed: ["transient #fencing-probed", "idle", "idle"],
  sightings: ["transient #fencing-outside", "b:9:1:idle c:4:0:probing", [{ name: "b", incarnation: 9, serial: 1, state: "idle" }, { name: "c", incarnation: 4, serial: 0, state: "probing" }]],
  keptKnown: ["transient #fencing-kept-known", "41", "41"],
  graceOver: ["transient #grace-over", "true", true],
  bootId: ["transient #fencing-boot-id", "6f-1c", "6f-1c"],
  unfencingBootId: ["transient #boot", "6f-1c", "6f-1c"],
  ownWatchdog: ["transient #watchdog", "5000", 5_000],
  watchdogBusy: ["transient #fencing-watchdog-busy", "/dev/watchdog", "/dev/watchdog"],
  tieBreakerFails: ["transient paceline-peer-#tie-breaker-fails", "true", true],
  ownSetAside: ["transient #fencing-set-aside", NOTICES, [NOTICE]],
  diskTrouble: ["transient #disk-trouble", "no space left", "no space left"],
  movedAddresses: ["transient #offline-addresses", "10.0.0.1 fd00::1", ["10.0.0.1", "fd00::1"]],
  offlineSetting: ["transient #offline-KEY", "5406", "5406"],
  startedAtBoot: ["transient #started-at-boot", "nginx=web,www redis=cache", [{ unit: "nginx", resources: ["web", "www"] }, { unit: "redis", resources: ["cache"] }]],
  ownBlock: ["transient #blocked-KEY", "3-1 timed out", { id: "3-1", cause: "timed out" }],
  retry: ["transient retry-KEY", "2 1800000000000", { round: 2, at: 1_800_000_000_000 }],
  alertTrouble: ["transient #alert-KEY", "connection refused", "connection refused"],
};

function rowOf(key: Key): RecordRow<unknown> {
  const row = RECORDS[key];
  return "of" in row ? row.of("KEY") : row;
}

test.each(Object.keys(RECORDS) as Key[])("%s keeps its name and its text", (key) => {
  const [scopeAndName, text, value] = STORED[key];
  const { scope, name, codec } = rowOf(key);
  expect(`${scope} ${name}`).toBe(scopeAndName);
  expect(codec.write(value)).toBe(text);
  expect(codec.read(text)).toEqual(value);
});

test.each<[Key, unknown, string | undefined]>([
  ["haveRun", [], ""],
  ["blocks", [], undefined],
  ["lastSites", new Map(), undefined],
  ["draining", false, undefined],
  ["kept", { serial: "41", entries: [] }, undefined],
  ["leftActive", [], undefined],
  ["gracePeriod", 0, undefined],
  ["share", { priority: 0, count: 0 }, undefined],
  ["fencingOrder", { incarnations: [12, 9], step: 0, isTie: false }, "12/9 0"],
  ["unfenced", { seconds: "1", boot: "6f", fencing: "f-1", devices: [] }, "1 6f f-1"],
  ["setAside", "acknowledged", "acknowledged"],
  ["sightings", [], undefined],
  ["ownSetAside", [], undefined],
  ["startedAtBoot", [], undefined],
])("%s stores %j as %j", (key, value, text) => {
  expect(rowOf(key).codec.write(value)).toBe(text);
});

test.each<[Key, string, unknown]>([
  ["blocks", "{", []],
  ["blocks", "{}", []],
  ["admitted", "x", { incarnation: Number.NaN, serial: 0 }],
  ["joinedIn", "6f-1c", undefined],
  ["draining", "0", true],
  ["gracePeriod", "long", 0],
  ["fencingOrder", "012/9 0", undefined],
  ["fencingOrder", "12/9/1 0", undefined],
  ["watchdog", "on", Number.NaN],
  ["offTimes", "9af3 x -1 900", { digest: "9af3", samples: [900] }],
  ["distrusted", "false", true],
  ["setAside", '[{"id":7}]', []],
  ["probed", "unknown", "active"],
  ["sightings", "b:9:1:unknown", [{ name: "b", incarnation: 9, serial: 1, state: "active" }]],
  ["retry", "often", undefined],
])("%s reads the malformed %j as %j", (key, text, value) => {
  expect(rowOf(key).codec.read(text)).toEqual(value);
});

const TRAITS: readonly Trait[] = ["replans", "rules", "alerts", "reserved", "requested"];

test.each<[Lifetime, string, string]>([
  ["permanent", "#grace-period", ""],
  ["permanent", "#watchdog", "replans rules alerts"],
  ["permanent", "#fencing-blocks", "reserved"],
  ["permanent", "paceline-record-pgsql-db", "reserved requested"],
  ["permanent", "paceline-record-#drbd-nfs", "replans reserved requested"],
  ["transient", "#alert-mail", "replans rules"],
  // These have no row.
  ["permanent", "#fencing-later", ""],
  ["permanent", "#power-later", ""],
  ["permanent", "#later", "replans rules alerts"],
  ["permanent", "rack", "replans rules alerts requested"],
  ["transient", "#fencing-later", "replans rules"],
  ["transient", "#later", "replans rules alerts"],
  ["transient", "paceline-replication-db", "requested"],
])("the %s attribute %s has the traits %j", (lifetime, name, traits) => {
  expect(TRAITS.filter((trait) => hasTrait(lifetime, name, trait)).join(" ")).toBe(traits);
});

function after(cib: Cib, ...commands: CibCommand[]): Cib {
  return commands.reduce((last, each) => applyCommand(last, last.index + 1, each).cib, cib);
}

test("a read finds the record of its owner in the CIB that it is given", () => {
  const share = { priority: 1, count: 2 };
  const first = after(
    emptyCib(),
    recordCommand(RECORDS.share, "a", share),
    recordCommand(RECORDS.distrusted.of("ipmi"), "b", true),
    recordCommand(RECORDS.level.of(5), CLUSTER, ["a"]),
  );
  expect(recordOf(first, RECORDS.share, "a")).toEqual(share);
  expect(recordOf(first, RECORDS.share, "b")).toBeUndefined();
  expect(nodesWith(first, RECORDS.share)).toEqual(["a"]);
  expect([...recordsOf(first, RECORDS.distrusted, "b")]).toEqual([["ipmi", true]]);
  expect([...recordsOf(first, RECORDS.distrusted, "a")]).toEqual([]);
  const second = after(first, recordCommand(RECORDS.share, "a", undefined));
  expect(isRecorded(second, RECORDS.share, "a", undefined)).toBe(true);
  expect(isRecorded(first, RECORDS.share, "a", share)).toBe(true);
  expect(recordOf(second, RECORDS.level.of(5), CLUSTER)).toBe(
    recordOf(first, RECORDS.level.of(5), CLUSTER),
  );
});
