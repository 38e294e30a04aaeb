import { mkdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { removeFile } from "../storage/atomic-file.ts";
import type { VipTarget } from "./vip-params.ts";

/** The interface and prefix with which an address was started. The vip agent uses the same file. */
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
 * The agent writes its pid as the third field, and stops announcing when that changes. The address
 * works even if the file cannot be written.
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
      // Without the file, a stop searches all interfaces.
    }
  }
}

export function forgetPlace({ stateFile }: VipTarget): void {
  for (const file of [stateFile, `${stateFile}.duplicate`]) removeFile(file);
}

/** Whether another host answered for the address in the last duplicate check. */
export function hasDuplicate({ stateFile }: VipTarget): boolean {
  return (statSync(`${stateFile}.duplicate`, { throwIfNoEntry: false })?.size ?? 0) > 0;
}

export function noteDuplicate({ stateFile }: VipTarget, isTaken: boolean): void {
  const file = `${stateFile}.duplicate`;
  if (isTaken) writeFileSync(file, "another host answers\n");
  else removeFile(file);
}
