import { existsSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { build } from "esbuild";
import { DATA, MODULE_LIST, OPTIONAL } from "../../io/package-files.ts";
import { ROOT } from "./checkout.ts";

/** Lists the programs with all that they import, for the packages and for `npm pack`. */
export async function writeModuleList(programs: readonly string[]): Promise<void> {
  const modules = await importedBy(programs);
  const list = [...new Set([...modules, ...modules.flatMap(manifestsAbove)])].sort();
  writeFileSync(join(ROOT, MODULE_LIST), `${list.join("\n")}\n`);
  writeFileSync(
    join(ROOT, "dist/.npmignore"),
    onlyThese([...list, ...DATA, ...OPTIONAL, MODULE_LIST]),
  );
}

async function importedBy(programs: readonly string[]): Promise<string[]> {
  const { metafile } = await build({
    absWorkingDir: ROOT,
    entryPoints: [...programs],
    bundle: true,
    splitting: true,
    format: "esm",
    platform: "node",
    // Resolve as Node.js does, without the fields and conditions that only bundlers know.
    mainFields: ["main"],
    conditions: [],
    preserveSymlinks: true,
    // Optional parts of pg, which the drivers never load.
    external: ["pg-native", "pg-cloudflare"],
    outdir: "dist",
    allowOverwrite: true,
    write: false,
    metafile: true,
    logLevel: "error",
  });
  return Object.keys(metafile.inputs);
}

/** Node.js reads these to resolve a package, and to tell a module's format. */
function manifestsAbove(file: string): string[] {
  const folder = dirname(file);
  const manifest = join(folder, "package.json");
  const here = existsSync(join(ROOT, manifest)) ? [manifest] : [];
  return folder === "." ? here : [...here, ...manifestsAbove(folder)];
}

/** The rules for `dist` that ignore every file but the listed ones (gitignore(5)). */
function onlyThese(list: readonly string[]): string {
  const kept = list
    .filter((name) => name.startsWith("dist/"))
    .map((name) => `!${name.slice("dist".length).replace(/\/$/, "/**")}`);
  return `${["*", "!*/", ...kept].join("\n")}\n`;
}
