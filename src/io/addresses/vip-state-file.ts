import { mkdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { removeFile } from "../storage/atomic-file.ts";
import type { VipTarget } from "./vip-params.ts";

/** Where an address was put up, by whichever way: as the agent vip writes it and reads it. */
export interface KnownPlace {
  readonly nic: string;
  readonly prefix: number;
}

export function readPlace({ stateFile }: VipTarget): KnownPlace | undefined {
  try {
    const [nic = "", prefix = ""] = readFileSync(stateFile, "latin1").trim().split(" ");
    return nic === "" || !/^\d+$/.test(prefix) ? undefined : { nic, prefix: Number(prefix) };
  } catch {
    return undefined;
  }
}

/**
 * The agent puts its own process after these two, and ends its announcements once another number stands
 * there. Where it can't be written, the address works all the same.
 */
export function writePlace({ stateFile }: VipTarget, { nic, prefix }: KnownPlace): void {
  const text = `${nic} ${prefix} 0\n`;
  try {
    writeFileSync(stateFile, text);
  } catch {
    try {
      mkdirSync(dirname(stateFile), { recursive: true });
      writeFileSync(stateFile, text);
    } catch {
      // A stop looks at all interfaces then.
    }
  }
}

export function forgetPlace({ stateFile }: VipTarget): void {
  for (const file of [stateFile, `${stateFile}.duplicate`]) removeFile(file);
}

/** Whether another host answered for the address when it was last looked for one. */
export function hasDuplicate({ stateFile }: VipTarget): boolean {
  return (statSync(`${stateFile}.duplicate`, { throwIfNoEntry: false })?.size ?? 0) > 0;
}

export function noteDuplicate({ stateFile }: VipTarget, isTaken: boolean): void {
  const file = `${stateFile}.duplicate`;
  if (isTaken) writeFileSync(file, "another host answers\n");
  else removeFile(file);
}
