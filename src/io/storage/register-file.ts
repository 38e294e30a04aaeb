import { mkdirSync, readFileSync, renameSync } from "node:fs";
import { join } from "node:path";
import { isFields } from "../../core/json-fields.ts";
import { isRegisterState, type RegisterState } from "../../model/cluster/vote-register.ts";
import { replaceFile } from "./atomic-file.ts";

/** The arbiter's durable state: the registers of all clusters, in one small file. */
export interface RegisterFile {
  readonly registers: ReadonlyMap<string, RegisterState>;
  /** The path to which a damaged file was moved. */
  readonly damaged: string | undefined;
  /** Durable when it returns; throws if it cannot be written. */
  save(registers: ReadonlyMap<string, RegisterState>): void;
}

/**
 * Opens the file, creating the directory if needed. A damaged file is moved aside; the arbiter then
 * decides nothing for a cluster until it has heard from all its voters.
 */
export function openRegisterFile(directory: string): RegisterFile {
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  const path = join(directory, "registers.json");
  let text: string | undefined;
  try {
    text = readFileSync(path, "utf8");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
  }
  if (text !== undefined) refuseNewer(path, text);
  const registers = text === undefined ? new Map<string, RegisterState>() : parse(text);
  let damaged: string | undefined;
  if (registers === undefined) {
    damaged = `${path}.damaged-${Date.now()}`;
    renameSync(path, damaged);
  }
  return {
    registers: registers ?? new Map(),
    damaged,
    save: (all) => replaceFile(path, JSON.stringify(Object.fromEntries(all)), { lasting: true }),
  };
}

/** The current format. Only files of later formats have a `format` field. */
export const REGISTER_FORMAT = 1;

function refuseNewer(path: string, text: string): void {
  const format = Number(/^\{\s*"format"\s*:\s*(\d{1,9})/.exec(text)?.[1]);
  if (!(format > REGISTER_FORMAT)) return;
  throw new Error(
    `${path} has format ${format}; this release reads up to ${REGISTER_FORMAT}, and leaves it as it is`,
  );
}

function parse(text: string): Map<string, RegisterState> | undefined {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    return undefined;
  }
  if (!isFields(value)) return undefined;
  const entries = Object.entries(value);
  if (!entries.every(([, state]) => isRegisterState(state))) return undefined;
  return new Map(entries as [string, RegisterState][]);
}
