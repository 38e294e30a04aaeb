import { mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { type BuildOptions, build } from "esbuild";

export const COMMON_OPTIONS = {
  platform: "node",
  target: "node26",
  sourcemap: true,
  sourcesContent: false,
  logLevel: "warning",
} as const satisfies BuildOptions;

/** A relative import as esbuild prints it. esbuild rewrites imports only when it bundles. */
const RELATIVE_IMPORT = /\b(from |import |import\()"(\.\.?\/[^"]+)\.ts"/g;

/**
 * Translates each TypeScript module below `from`, except test files, to a module below `to`. Imports
 * that lead into `src` are redirected to `dist`, so test programs use the product as it was built.
 */
export async function transpile(
  from: string,
  to: string,
  define: Record<string, string> = {},
): Promise<void> {
  const entryPoints = readdirSync(from, { recursive: true, encoding: "utf8" })
    .filter((name) => /(?<!\.test|\.d)\.ts$/.test(name))
    .map((name) => join(from, name));
  const { outputFiles } = await build({
    ...COMMON_OPTIONS,
    entryPoints,
    define,
    outbase: from,
    outdir: to,
    write: false,
  });
  for (const { path, text } of outputFiles) {
    mkdirSync(dirname(path), { recursive: true });
    const mode = text.startsWith("#!") ? 0o755 : 0o644;
    writeFileSync(path, path.endsWith(".js") ? withBuiltImports(text) : text, { mode });
  }
}

function withBuiltImports(code: string): string {
  return code.replace(
    RELATIVE_IMPORT,
    (_, keyword: string, path: string) => `${keyword}"${path.replace("../src/", "../dist/")}.js"`,
  );
}
