import { constants } from "node:fs";
import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { LAST_CHANGE_KEY } from "../../model/cluster/last-change.ts";

/** A fixed size within one sector: an overwrite is atomic, and needs no free space. */
const FILE_BYTES = 64;

/** Stores the value of `LAST_CHANGE_KEY`. The caller syncs the directory after creation and removal. */
export async function writeLastChange(
  directory: string,
  bytes: Uint8Array | undefined,
): Promise<void> {
  const path = join(directory, LAST_CHANGE_KEY);
  if (bytes === undefined) {
    await rm(path, { force: true });
    return;
  }
  const padded = Buffer.alloc(FILE_BYTES, " ");
  padded.set(bytes);
  const flag = constants.O_WRONLY | constants.O_CREAT | constants.O_DSYNC;
  await writeFile(path, padded, { flag, mode: 0o600 });
}
