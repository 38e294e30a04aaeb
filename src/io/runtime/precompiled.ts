import { isAscii } from "node:buffer";
import { createHash } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname } from "node:path";
import { fileURLToPath } from "node:url";
import { setFlagsFromString } from "node:v8";
import { Script } from "node:vm";
import { PACKAGE_ROOT } from "../package-root.ts";

/*
 * The daemon's two programs, each one CommonJS file with its bytecode beside it. With it V8 parses nothing, neither
 * at the start nor in a first takeover. Bytecode that is missing, damaged, or made from another text or by another
 * Node.js costs only time: then the text is compiled.
 */

/** Of SHA-1, with which a file of bytecode ends: V8 copies bytecode that is not aligned. */
const DIGEST_BYTES = 20;

export function bundleFile(name: "daemon" | "messaging"): string {
  return fileURLToPath(new URL(`dist/bundle/${name}.cjs`, PACKAGE_ROOT));
}

/** Runs a program, and returns what it exports. */
export function runPrecompiled(file: string): unknown {
  const require = createRequire(file);
  // Node.js knows the source maps only of what it has loaded itself.
  if (process.sourceMapsEnabled) return require(file);
  const module = { exports: {} };
  scriptOf(file).runInThisContext()(module.exports, require, module, file, dirname(file));
  return module.exports;
}

function scriptOf(file: string): Script {
  const text = readFileSync(file);
  const cachedData = bytecodeOf(file, text);
  return new Script(wrapped(text), { filename: file, ...(cachedData && { cachedData }) });
}

/** V8 takes the bytecode only where the same flags are set as now. */
export function precompile(file: string): void {
  const text = readFileSync(file);
  setFlagsFromString("--no-lazy");
  const script = new Script(wrapped(text), { filename: file });
  setFlagsFromString("--lazy");
  const bytecode = script.createCachedData();
  writeFileSync(`${file}.code`, Buffer.concat([bytecode, digestOf(text, bytecode)]));
}

function bytecodeOf(file: string, text: Buffer): Buffer | undefined {
  try {
    const kept = readFileSync(`${file}.code`);
    const bytecode = kept.subarray(0, -DIGEST_BYTES);
    return digestOf(text, bytecode).equals(kept.subarray(-DIGEST_BYTES)) ? bytecode : undefined;
  } catch {
    return undefined;
  }
}

/**
 * V8 compares only the length of the text, and has a checksum of the bytecode only in its debug builds
 * (SerializedCodeData::SourceHash and SanityCheckWithoutSource in src/snapshot/code-serializer.cc).
 */
function digestOf(text: Buffer, bytecode: Buffer): Buffer {
  const node = `${process.version} ${process.versions.v8} ${process.arch}`;
  return createHash("sha1").update(node).update(text).update(bytecode).digest();
}

/** As Node.js does it ("The module wrapper" in its manual of CommonJS). */
function wrapped(text: Buffer): string {
  const head = Buffer.from("(function (exports, require, module, __filename, __dirname) {");
  // ASCII reads the same as Latin-1, which needs no decoding.
  return Buffer.concat([head, text, Buffer.from("\n})")]).toString(
    isAscii(text) ? "latin1" : "utf8",
  );
}
