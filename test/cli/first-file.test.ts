import { readFileSync } from "node:fs";
import { join } from "node:path";
import { runInNewContext } from "node:vm";
import { describe, expect, test } from "vitest";

const ROOT = join(import.meta.dirname, "../..");
const MANIFEST = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8")) as {
  engines: { node: string };
  bin: Record<string, string>;
};

/** Runs the file as an old Node.js would: before version 12, every file is a script. */
function startedBy(node: string, file: string): { exit: number | undefined; said: string } {
  let exit: number | undefined;
  let said = "";
  const process = {
    versions: { node },
    execPath: "/usr/bin/node",
    stderr: {
      write: (text: string) => {
        said += text;
      },
    },
    exit: (code: number) => {
      exit = code;
    },
  };
  runInNewContext(readFileSync(join(ROOT, file), "utf8"), { process });
  return { exit, said };
}

describe.each(Object.entries(MANIFEST.bin))("the entry point of %s", (name, file) => {
  test.each(["10.24.1", "20.19.2", "25.9.0"])("refuses to run on Node.js %s", (node) => {
    const { exit, said } = startedBy(node, file);
    expect(exit).toBe(100);
    const found = `this is ${node} (/usr/bin/node)`;
    expect(said).toBe(`${name} needs Node.js 26 or later, ${found}\n`);
    expect(MANIFEST.engines.node).toBe(">=26.0.0");
  });
});
