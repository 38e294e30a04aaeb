import { stripVTControlCharacters } from "node:util";
import { gunzipSync } from "node:zlib";
import { foreignFile, isOwnDefinition } from "../../config/yaml/foreign-files.ts";
import { CodedError } from "../../core/coded-error.ts";
import { errorText } from "../../core/error-text.ts";
import { decodeWritten } from "../../core/written-text.ts";
import { type DecodedXml, decodeXml } from "../../core/xml/xml-encoding.ts";
import { ImportRefusal } from "../../interop/import-refusal.ts";
import { runBlocking } from "../../io/process/start-process.ts";
import { MIB, readBounded, TEXT_BYTES_MAX, tooLarge } from "../../io/storage/bounded-file.ts";
import { CliError } from "../common/cli-error.ts";

/** The limits apply after decompression too. A CIB includes the history of every resource on every node. */
export const CIB_MAX = 64 * MIB;

/** A shell prompt that is followed by nothing, or by a command that only lists a configuration. */
const LISTING_PROMPT =
  /^[ \t]*(\[\w[^\]\n]{0,80}\] ?[#$]|\w[\w.-]{0,32}@[\w.-]{1,64}(:[^\s#$]{0,80})? ?[#$]|\w[\w.-]{0,64}:[~/][^\s#$]{0,80} ?#|\$(?= ))( {0,8}(sudo {1,8})?((cat|more|less|vim?|nano|e?grep) (?!.*[|;&] {0,8}(sudo )?(pcs|crm)\b).*|exit|logout|pcs config( show)?|crm configure show))?[ \t]*$/gm;

/**
 * Reads a CIB file in its declared encoding. It may be compressed, like Pacemaker's scheduler
 * inputs (pe-input-*.bz2).
 */
export function readCibText(path: string): DecodedXml {
  const hint = "cibadmin --query > cib.xml makes one";
  const decoded = decodeXml(unpack(path, readBytes(path, CIB_MAX, hint), CIB_MAX));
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
export function readForeignText(
  path: string,
  err: (text: string) => void,
  limit = TEXT_BYTES_MAX,
): string {
  const bytes = unpack(path, readBytes(path, limit), limit);
  const text = decodeWritten(bytes) ?? guessed(path, bytes, err);
  // Clean up text from terminals, web pages and exports: colour codes, non-breaking spaces,
  // trailing NULs and prompts.
  return stripVTControlCharacters(text)
    .replace(/\r\n?/g, "\n")
    .replace(/[^\P{Cc}\t\n]/gu, "")
    .replaceAll("\u00a0", " ")
    .replace(LISTING_PROMPT, "");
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

/** Names the file in a reader's refusal. */
export function readingFile<Result>(path: string, read: () => Result): Result {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof ImportRefusal)) throw error;
    throw new CliError("IMPORT_REFUSED", `${path}:${error.line}: ${error.message}`);
  }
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

function readBytes(path: string, limit: number, hint?: string): Uint8Array {
  try {
    return readBounded(path, limit);
  } catch (error) {
    if (error instanceof CodedError) throw error;
    if ((error as NodeJS.ErrnoException).code === "ENOENT") {
      throw new CliError("NO_FILE", `no such file: ${path}`, hint);
    }
    const message = errorText(error);
    throw new CliError("NO_FILE", `cannot read ${path}: ${message}`);
  }
}

function unpack(path: string, bytes: Uint8Array, limit: number): Uint8Array {
  const start = Buffer.from(bytes.subarray(0, 3)).toString("latin1");
  try {
    if (start.startsWith("\x1f\x8b")) return gunzipSync(bytes, { maxOutputLength: limit });
    return start === "BZh"
      ? runBlocking(["bzip2", "-dc"], { input: bytes, maxBuffer: limit })
      : bytes;
  } catch (error) {
    const { code = "" } = error as NodeJS.ErrnoException;
    if (["ERR_BUFFER_TOO_LARGE", "ENOBUFS"].includes(code)) throw tooLarge(path, limit);
    const [message] = errorText(error).split("\n");
    throw new CliError("NO_FILE", `cannot unpack ${path}: ${message}`, "unpack it first");
  }
}
