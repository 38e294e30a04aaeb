import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { bootServiceDirectories, readBootServices } from "../../src/io/host/boot-service-reader.ts";

let root = "";
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "paceline-boot-"));
});
afterEach(() => rmSync(root, { recursive: true }));

function file(path: string): void {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), "");
}

function link(path: string, target = "/usr/lib/systemd/system/some.service"): void {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  symlinkSync(target, join(root, path));
}

test("units that a target wants at boot, whatever name they go by", () => {
  file("run/systemd/system/x");
  const units = "etc/systemd/system";
  link(`${units}/multi-user.target.wants/nginx.service`);
  link(`${units}/multi-user.target.wants/mariadb.service`);
  link(`${units}/mysql.service`, "/usr/lib/systemd/system/mariadb.service");
  link(`${units}/suspend.target.wants/lock.service`);
  // Debian: the unit of each PostgreSQL cluster is wanted by the one that is enabled.
  link(`${units}/multi-user.target.wants/postgresql.service`);
  link("run/systemd/generator/postgresql.service.wants/postgresql@15-main.service");
  link("run/systemd/generator/idle.service.wants/idle@1.service");
  link(`${units}/multi-user.target.wants/masked.service`);
  link(`${units}/masked.service`, "/dev/null");
  expect(Object.fromEntries(readBootServices(root))).toEqual({
    "nginx.service": "nginx.service",
    "mariadb.service": "mariadb.service",
    "mysql.service": "mariadb.service",
    "postgresql.service": "postgresql.service",
    "postgresql@15-main.service": "postgresql.service",
  });
  expect(bootServiceDirectories(root)).toContain(join(root, units, "multi-user.target.wants"));
});

test("init scripts, unless a unit of the same name takes their place", () => {
  file("run/systemd/system/x");
  link("etc/rc3.d/S01old", "../init.d/old");
  link("etc/rc3.d/K01off", "../init.d/off");
  link("etc/rc3.d/S01nginx", "../init.d/nginx");
  file("usr/lib/systemd/system/nginx.service");
  expect(Object.fromEntries(readBootServices(root))).toEqual({ "old.service": "old.service" });
});

test("without systemd it is the script that is to be disabled", () => {
  link("etc/rc2.d/S02nginx", "../init.d/nginx");
  link("etc/systemd/system/multi-user.target.wants/redis.service");
  expect(Object.fromEntries(readBootServices(root))).toEqual({
    "nginx.service": "/etc/init.d/nginx",
  });
});

test("a machine that has none of it", () => {
  expect(readBootServices(root).size).toBe(0);
  expect(bootServiceDirectories(root)).toEqual([]);
});
