import { join, resolve } from "node:path";
import type { Plugin } from "vite";

const SOURCE = join(import.meta.dirname, "../../src/");
const BUILT = join(import.meta.dirname, "../../dist/");

/** Matches the built modules, which vitest must leave to Node.js. */
export const BUILT_MODULES = new RegExp(`^${BUILT.replace(/[^\w/]/g, "\\$&")}`);

/**
 * Redirects the tests' imports from `src` to `dist`. The tests then run the code that is shipped, and start sooner,
 * because vitest need not translate the source again.
 */
export function builtModules(): Plugin {
  return {
    name: "built-modules",
    enforce: "pre",
    resolveId(name, importer) {
      if (importer === undefined || !/^\..*\.ts$/.test(name)) return undefined;
      const file = resolve(importer, "..", name);
      return file.startsWith(SOURCE) ? `${BUILT}${file.slice(SOURCE.length, -3)}.js` : undefined;
    },
  };
}
