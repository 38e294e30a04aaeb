import { readFileSync } from "node:fs";
import { stripVTControlCharacters } from "node:util";
import { gunzipSync } from "node:zlib";
import { foreignFile, isOwnDefinition } from "../../config/yaml/foreign-files.ts";
import { errorText } from "../../core/error-text.ts";
import { decodeWritten } from "../../core/written-text.ts";
import { type DecodedXml, decodeXml } from "../../core/xml/xml-encoding.ts";
import { runBlocking } from "../../io/process/start-process.ts";
import { CliError } from "../common/cli-error.ts";

/** Enough for thousands of resources, but stops a small archive from expanding to gigabytes. */
const TEXT_MAX = 512 * 1024 * 1024;

/**
 * Reads a CIB file in its declared encoding. It may be compressed, like Pacemaker's scheduler
 * inputs (pe-input-*.bz2).
 */
export function readCibText(path: string): DecodedXml {
  const hint = "cibadmin --query > cib.xml makes one";
  const decoded = decodeXml(unpack(path, readBytes(path, hint)));
  return { ...decoded, text: withoutPrompts(decoded.text) };
}

/** Strips the command and prompt around a CIB copied from a terminal, preserving line numbers. */
function withoutPrompts(text: string): string {
  const [, before = "", cib = "", after = ""] =
    /^([^<>]*)(<.*<\/cib>\s*)([^<>]*)$/s.exec(text) ?? [];
  if (before.trim() === "" && after === "") return text;
  return before.replace(/[^\n]/g, "") + cib;
}

/**
 * Reads another manager's file, which may be compressed or in a Windows encoding. Warns through
 * `err` if the encoding is guessed.
 */
export function readForeignText(path: string, err: (text: string) => void): string {
  const bytes = unpack(path, readBytes(path));
  const text = decodeWritten(bytes) ?? guessed(path, bytes, err);
  // Clean up text from terminals, web pages and exports: colour codes, non-breaking spaces and
  // trailing NULs.
  return stripVTControlCharacters(text)
    .replace(/\r\n?/g, "\n")
    .replace(/[^\P{Cc}\t\n]/gu, "")
    .replaceAll("\u00a0", " ");
}

function guessed(path: string, bytes: Uint8Array, err: (text: string) => void): string {
  const text = new TextDecoder("windows-1252").decode(bytes);
  const line = 1 + text.split(/\r\n|\n|\r/).findIndex((each) => /[^\0-\x7f]/.test(each));
  err(
    `warning: ${path} is not UTF-8: characters such as those on line ${line} are read as Windows-1252\n` +
      "→ if they come out wrong, save the file as UTF-8 first\n",
  );
  return text;
}

/** Throws if the file is in another format, and names the command that reads it. */
export function refuseOtherKind(path: string, text: string, importer: string): void {
  if (isOwnDefinition(text)) {
    const hint = `paceline config check ${path}; or: paceline simulate ${path}`;
    throw new CliError("FOREIGN_FILE", `${path} is already a paceline definition`, hint);
  }
  const found = foreignFile(text, importer);
  if (found === undefined || found.importer === importer) return;
  throw new CliError("FOREIGN_FILE", `${path} is ${found.name}`, found.hint);
}

function readBytes(path: string, hint?: string): Uint8Array {
  try {
    return readFileSync(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") {
      throw new CliError("NO_FILE", `no such file: ${path}`, hint);
    }
    const message = errorText(error);
    throw new CliError("NO_FILE", `cannot read ${path}: ${message}`);
  }
}

function unpack(path: string, bytes: Uint8Array): Uint8Array {
  const start = Buffer.from(bytes.subarray(0, 3)).toString("latin1");
  try {
    if (start.startsWith("\x1f\x8b")) return gunzipSync(bytes, { maxOutputLength: TEXT_MAX });
    return start === "BZh"
      ? runBlocking(["bzip2", "-dc"], { input: bytes, maxBuffer: TEXT_MAX })
      : bytes;
  } catch (error) {
    const [message] = errorText(error).split("\n");
    throw new CliError("NO_FILE", `cannot unpack ${path}: ${message}`, "unpack it first");
  }
}
