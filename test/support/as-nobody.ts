import { spawn } from "node:child_process";
import { closeSync, openSync } from "node:fs";
import { text } from "node:stream/consumers";
import { buildSync } from "esbuild";
import { ROOT } from "../../src/tools/build/checkout.ts";

const NOBODY = 65_534;

/**
 * Runs a module as the user nobody, and returns its output. Imports are relative to the checkout. That user may be
 * unable to reach the checkout or Node.js, so it gets the module as a bundle, and Node.js as an open file.
 */
export async function runAsNobody(module: string, gid = NOBODY): Promise<string> {
  const { outputFiles } = buildSync({
    stdin: { contents: module, resolveDir: ROOT },
    bundle: true,
    platform: "node",
    format: "esm",
    write: false,
  });
  const node = openSync(process.execPath, "r");
  const child = spawn("/proc/self/fd/3", ["--input-type=module"], {
    uid: NOBODY,
    gid,
    cwd: "/",
    stdio: ["pipe", "pipe", "inherit", node],
  });
  closeSync(node);
  child.stdin!.end(outputFiles[0]?.text);
  return await text(child.stdout!);
}
