import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { expect, onTestFinished, test } from "vitest";
import { loadDefinition } from "../../src/config/load-definition.ts";
import { loadComplaint } from "../../src/io/probes/capacity-probe.ts";
import { probeWithReasons } from "../../src/io/probes/check-probe.ts";
import { mountComplaint } from "../../src/io/probes/mount-tables.ts";
import { parseFreeSpace, shortage } from "../../src/model/definition/capacity-check.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

const load = (check: string) =>
  loadDefinition(
    `cluster: c\nnodes: { a: 10.0.0.1 }\nchecks: { it: { ${check}, interval: 1min, timeout: 1min } }\n`,
  );
const probe = (check: string) => probeWithReasons(load(check).definition!.checks[0]!);

test.each([`disk: ${tmpdir()}, free: 1kB`, "memory: 1 MiB", "load: 10000"])(
  "%s passes",
  async (check) => expect(await probe(check)).toEqual({ passed: [""] }),
);

test.each([
  ["disk: /, free: 99999TB", /^\/: [\d.]+ .B \(\d+%\) available, less than 99999 TB$/],
  ["disk: /no such; path", /^\/no such; path: \S/],
  ["memory: 99.999%", /available, less than 99.999%$/],
])("%s fails with a reason", async (check, reason) => {
  expect(await probe(check)).toEqual({ passed: [], complaint: expect.stringMatching(reason) });
});

test.each([
  ...["disk: var", "disk: [/, /var]", "disk: /, free: 10", "disk: /, memory: 1G"],
  ...["memory: 100%", "memory: -1G", "memory: 1G, free: 1G", "load: 0", "load: 80%", "load: ''"],
])("%s is refused", (check) => expect(load(check).definition).toBeUndefined());

test("a value that equals the limit passes", () => {
  expect(shortage(parseFreeSpace("1.5k")!, 1536, 4096)).toBeUndefined();
  expect(shortage(parseFreeSpace("25%")!, 1024, 4096)).toBeUndefined();
  expect(shortage(parseFreeSpace("25%")!, 0, 4096)).toBe("0 kB (0%) available, less than 25%");
  expect(loadComplaint(2, 8, 4)).toBeUndefined();
  expect(loadComplaint(2, 9, 4)).toBe("the load is 2.25 per processor, more than 2");
});

test.skipIf(lacks(NAMESPACES))("a read-only or unmounted file system fails", async () => {
  const directory = mkdtempSync(`${tmpdir()}/paceline-disk-`);
  const [target, link] = [`${directory}/my data`, `${directory}/link`];
  onTestFinished(() => {
    spawnSync("umount", [target]);
    rmSync(directory, { recursive: true });
  });
  mkdirSync(target);
  symlinkSync(target, link);
  const complaint = async (more = "") =>
    (await probe(`disk: ${link}/, free: 1kB${more}`)).complaint;
  expect(await complaint(", mounted: true")).toMatch(/: no file system is mounted there$/);
  execFileSync("mount", ["-t", "tmpfs", "-o", "size=1m", "none", target]);
  expect(await complaint(", mounted: true")).toBeUndefined();
  execFileSync("mount", ["-o", "remount,ro", target]);
  expect(await complaint()).toMatch(/: the file system is read-only$/);
});

test.each([
  ["/srv/db", "/srv is in /etc/fstab, but is not mounted"],
  ["/srv2", undefined],
  ["/old", undefined],
  ["/shared", undefined],
  ["/var/lib", undefined],
  ["/broken", "the file system is read-only"],
])("the mount tables give %s the complaint %s", (path, complaint) => {
  const mounts =
    "b /var xfs ro 0 0\nc /var xfs rw 0 0\na / ext4 rw,errors=remount-ro 0 0\nd /broken ext4 rw,emergency_ro 0 0\n";
  const fstab =
    "c /var xfs defaults\n#e /old xfs defaults\nf\t/srv/\txfs\tnofail\ng /shared xfs noauto\nh none swap sw\n";
  expect(mountComplaint(path, false, { mounts, fstab })).toBe(complaint);
});
