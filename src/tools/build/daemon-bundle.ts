import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { basename, join } from "node:path";
import { type BuildOptions, build } from "esbuild";
import { nodeFlagsOf } from "../node-flags.ts";
import { ROOT } from "./checkout.ts";
import { COMMON_OPTIONS } from "./transpile.ts";

/** At the depth of the source files, so that paths relative to import.meta.url stay valid. */
const BUNDLES = join(ROOT, "dist/bundle");

/** Running daemons of earlier builds load these on demand, even after an upgrade replaced their files. */
const LOADED_ON_DEMAND: readonly string[] = [
  "daemon/monitoring",
  "io/check-probe",
  "io/command-complaint",
  "io/server-probe",
  "helpers/attribute-helpers",
  "helpers/monitor-helper",
  "helpers/node-helper",
  "helpers/resource-helper",
  "helpers/standby-helper",
];

/** Bundles the daemon, which would otherwise spend most of its start loading hundreds of modules. */
export async function bundleDaemon(define: Record<string, string>): Promise<void> {
  const options: BuildOptions = {
    ...COMMON_OPTIONS,
    absWorkingDir: ROOT,
    bundle: true,
    minifyWhitespace: true,
    lineLimit: 160,
  };
  await build({
    ...options,
    entryPoints: {
      daemon: "src/daemon/command-line.ts",
      messaging: "src/io/messaging-worker-thread.ts",
      "messaging-thread-start": "src/io/messaging-thread-start.ts",
    },
    // Few clusters use prom-client.
    external: ["prom-client", "./entities"],
    outdir: BUNDLES,
    outExtension: { ".js": ".cjs" },
    format: "cjs",
    define: { ...define, "import.meta.url": "ownUrl" },
    banner: {
      js: '"use strict"; const ownUrl = require("node:url").pathToFileURL(__filename).href;',
    },
  });
  const entryPoints = ["src/daemon/start-daemon.ts"];
  await build({ ...options, entryPoints, outdir: "dist/daemon", format: "esm" });
  writeXmlEntities();
  for (const module of LOADED_ON_DEMAND) {
    writeFileSync(join(BUNDLES, `${basename(module)}.js`), `export * from "../${module}.js";\n`);
  }
}

/** Writes the bytecode for the daemon in `home`. Only the given Node.js binary can use it. */
export function precompileDaemon(node: string, home: string): void {
  const flags = nodeFlagsOf(join(home, "dist/daemon/main.js"));
  execFileSync(node, [...flags, join(home, "dist/daemon/precompile.js")]);
}

/** Replaces xmldom's lib/entities.js, which takes 20 ms of each start to build a table for HTML. */
function writeXmlEntities(): void {
  const { XML_ENTITIES } = createRequire(import.meta.url)("@xmldom/xmldom/lib/entities") as {
    readonly XML_ENTITIES: unknown;
  };
  writeFileSync(join(BUNDLES, "entities.json"), JSON.stringify({ XML_ENTITIES }));
}
