import { link, mkdir, open, readFile, rename, stat, unlink } from "node:fs/promises";
import { join } from "node:path";
import { LAST_CHANGE_KEY } from "../../model/cluster/last-change.ts";
import type { Diagnostic } from "../../model/definition/diagnostic.ts";
import { writeLastChange } from "./last-change-file.ts";
import { newerFormat, readJournal, STATE_FORMAT } from "./state-journal.ts";
import { stateProblem } from "./state-problem.ts";

/** Name of the journal in the state directory; `.prev` is the one before it. */
export const JOURNAL = "state";

export interface LoadedState {
  readonly values: Map<string, Uint8Array>;
  readonly generation: number;
  readonly diagnostics: readonly Diagnostic[];
}

/** A later release wrote the state: nothing is read, moved or written. */
export class NewerState extends Error {
  override readonly name = "NewerState";
  readonly diagnostic: Diagnostic;

  constructor(path: string, format: number) {
    const message = `${path} has format ${format}; this release reads up to ${STATE_FORMAT}, and leaves it as it is`;
    super(message);
    const hint = "install the release that wrote it, or a later one";
    this.diagnostic = stateProblem("STATE_NEWER", "error", message, hint);
  }
}

/** Reads the journal; a damaged one is moved aside, and with `salvage` its readable part used. */
export async function loadState(directory: string, salvage: boolean): Promise<LoadedState> {
  const path = join(directory, JOURNAL);
  const diagnostics: Diagnostic[] = [...(await checkMode(path))];
  const bytes = await readIfThere(path);
  if (bytes === undefined) {
    if (!(await exists(`${path}.prev`))) return { values: new Map(), generation: 0, diagnostics };
    const reason = "it is missing, and only its predecessor exists";
    return setAside(directory, reason, new Map(), diagnostics);
  }
  const format = newerFormat(bytes);
  if (format !== undefined) throw new NewerState(path, format);
  const contents = readJournal(bytes);
  if (!contents.ok) {
    const kept = salvage ? contents.salvaged : new Map<string, Uint8Array>();
    return setAside(directory, contents.message, kept, diagnostics);
  }
  if (contents.torn) {
    const message = `the last write to ${path} was cut short by a crash; nothing depended on it`;
    diagnostics.push(stateProblem("STATE_TORN", "warning", message, "nothing to do"));
  }
  return { values: contents.values, generation: contents.generation, diagnostics };
}

export function readLastChange(directory: string): Promise<Uint8Array | undefined> {
  return readIfThere(join(directory, LAST_CHANGE_KEY));
}

/** Moves the damaged files aside for inspection, and starts a new generation. */
async function setAside(
  directory: string,
  reason: string,
  values: Map<string, Uint8Array>,
  diagnostics: readonly Diagnostic[],
): Promise<LoadedState> {
  const path = join(directory, JOURNAL);
  // Every later start must know of the loss too.
  if ((await readLastChange(directory)) === undefined) {
    await writeLastChange(directory, new Uint8Array());
    await syncDirectory(directory);
  }
  let number = 1;
  while (await exists(join(directory, `damaged-${number}`))) number += 1;
  const aside = join(directory, `damaged-${number}`);
  await mkdir(aside, { mode: 0o700 });
  for (const name of [JOURNAL, `${JOURNAL}.prev`]) {
    await rename(join(directory, name), join(aside, name)).catch((error: unknown) => {
      if (!isMissing(error)) throw error;
    });
  }
  await syncDirectory(directory);
  const then =
    values.size > 0
      ? "what was readable is used"
      : "this node starts without its state and gets it from the others";
  const message = `the state file ${path} is damaged: ${reason}; it is kept in ${aside}; ${then}`;
  const hint = "check the disk; remove the directory when you no longer need it";
  const problem = stateProblem("STATE_DAMAGED", "warning", message, hint);
  return { values, generation: 0, diagnostics: [...diagnostics, problem] };
}

/** The CIB may hold secrets, and anyone who can write it can vote on behalf of this node. */
async function checkMode(path: string): Promise<readonly Diagnostic[]> {
  try {
    const { mode } = await stat(path);
    if ((mode & 0o077) === 0) return [];
    const message = `${path} is open to other users (mode ${(mode & 0o777).toString(8)})`;
    const hint = "it is rewritten with mode 600";
    return [stateProblem("STATE_PERMISSION", "warning", message, hint)];
  } catch {
    return [];
  }
}

/** Uses a hard link, so that the journal's own name always exists. */
export async function keepPrevious(path: string): Promise<void> {
  await removeIfThere(`${path}.prev`);
  try {
    await link(path, `${path}.prev`);
  } catch (error) {
    if (!isMissing(error)) throw error;
  }
}

/** Unlike `rm`, which reports an immutable file as ENOTDIR, this keeps the real error. */
export async function removeIfThere(path: string): Promise<void> {
  await unlink(path).catch((error: unknown) => {
    if (!isMissing(error)) throw error;
  });
}

/** Makes renames in the directory durable. */
export async function syncDirectory(directory: string): Promise<void> {
  await using handle = await open(directory, "r");
  await handle.sync();
}

function exists(path: string): Promise<boolean> {
  return stat(path).then(
    () => true,
    () => false,
  );
}

async function readIfThere(path: string): Promise<Buffer | undefined> {
  try {
    return await readFile(path);
  } catch (error) {
    if (isMissing(error)) return undefined;
    throw error;
  }
}

function isMissing(error: unknown): boolean {
  return error instanceof Error && "code" in error && error.code === "ENOENT";
}
