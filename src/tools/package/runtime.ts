import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ROOT } from "../build/checkout.ts";
import { runTool, sha256 } from "./packaging-tools.ts";

export const ARCHITECTURES = ["x64", "arm64"] as const;
export type Architecture = (typeof ARCHITECTURES)[number];

/** From Debian's cross binutils, such as binutils-aarch64-linux-gnu. */
const CROSS_STRIP: Readonly<Record<Architecture, string>> = {
  x64: "x86_64-linux-gnu-strip",
  arm64: "aarch64-linux-gnu-strip",
};

export interface Runtime {
  readonly version: string;
  /** The checksum of the official binary. `binary` lacks its debugging symbols. */
  readonly upstreamSha256: string;
  readonly binary: Buffer;
  readonly license: Buffer;
}

/** The Node.js release pinned in `.node-version`. */
export function fetchRuntime(architecture: Architecture): Runtime {
  const version = readFileSync(join(ROOT, ".node-version"), "utf8").trim();
  const directory = runTool(join(ROOT, "src/tools/fetch-node.sh"), [version, architecture]);
  const binary = join(directory, "bin/node");
  return {
    version,
    upstreamSha256: sha256(readFileSync(binary)),
    binary: stripped(architecture, binary),
    license: readFileSync(join(directory, "LICENSE")),
  };
}

/** Debugging symbols are a seventh of the file. */
function stripped(architecture: Architecture, binary: string): Buffer {
  const strip = architecture === process.arch ? "strip" : CROSS_STRIP[architecture];
  const work = mkdtempSync(join(tmpdir(), "paceline-runtime-"));
  try {
    const output = join(work, "node");
    const { status } = spawnSync(strip, ["--strip-unneeded", "-o", output, binary]);
    if (status === 0) return readFileSync(output);
    console.warn(`warning: cannot run ${strip}, so Node.js for ${architecture} keeps its symbols`);
    return readFileSync(binary);
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}
