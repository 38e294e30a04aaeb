import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";

/*
 * The files that the product needs at run time. Every kind of package is built from these lists, and the product
 * finds its own files only through `packageFile`, which accepts nothing else. A name that ends in "/" is a folder
 * with everything in it.
 */

/** Started or loaded by path. The build adds every module that these import, and writes the result to `MODULE_LIST`. */
export const PROGRAMS = [
  "dist/cli/main.js",
  "dist/cli/agent-helper.js",
  "dist/daemon/main.js",
  "dist/daemon/precompile.js",
  "dist/bundle/daemon.cjs",
  "dist/bundle/messaging.cjs",
  "dist/bundle/messaging-thread-start.cjs",
  "dist/bundle/mysql-driver.cjs",
  "dist/bundle/postgresql-driver.cjs",
  "dist/bundle/redis-driver.cjs",
] as const;

/** The build copies these from the same place in `src`. */
export const ASSETS = [
  "dist/cli/setup/completion.bash",
  "dist/daemon/web/page/",
  "dist/manual/",
] as const;

export const DATA = [
  ...ASSETS,
  "agents/",
  "dist/THIRD-PARTY-LICENSES",
  "etc/monitoring/",
  "etc/reference.yaml",
  "LICENSE",
  "package.json",
  "systemd/start-pause",
] as const;

export const MODULE_LIST = "dist/modules.txt";

/** Only `paceline install` reads these, so a .deb or .rpm does not have them beside the program. */
export const INSTALLER_DATA = [MODULE_LIST, "etc/", "systemd/"] as const;

/** A package for another architecture has no bytecode, and only a tarball brings Node.js along. */
export const OPTIONAL = [
  "bin/",
  "dist/bundle/daemon.cjs.code",
  "dist/bundle/messaging.cjs.code",
] as const;

/**
 * The directory that contains `dist`, `agents` and `etc`. This module must stay two levels below it,
 * like the bundles in `dist/bundle`, where `import.meta.url` is the URL of the bundle.
 */
export const PACKAGE_ROOT: string = resolve(fileURLToPath(new URL("../../", import.meta.url)));

type Listed = (typeof PROGRAMS)[number] | (typeof DATA)[number];

/** The absolute path of a listed file, or of a file in a listed folder. */
export function packageFile(name: Listed | `${Extract<Listed, `${string}/`>}${string}`): string {
  return join(PACKAGE_ROOT, name.replace(/\/$/, ""));
}
