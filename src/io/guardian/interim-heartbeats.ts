import { rmSync, writeFileSync } from "node:fs";
import type { InterimFrames } from "../../messaging/peers/interim-frames.ts";
import { replaceFile } from "../storage/atomic-file.ts";

/**
 * Stand-in heartbeats cover the time between a daemon's crash and its successor's first frame.
 *
 * A running daemon stores pre-sealed frames in its run directory (`interimFrames`). If it crashes,
 * the guardian sends them in rounds (agents/lib/bash/interim-speaker) for as long as it leaves the
 * resources running. It stops sending only after it has removed the addresses, so no peer takes
 * over earlier.
 *
 * A new daemon announces its start before it does anything else. The guardian then waits while that
 * process exists and frames remain, which is a few seconds. The peers keep the node as a member,
 * and its resources keep running.
 *
 * The file `interim` holds the frames; `interim.used` exists while they are being sent.
 */
const FILE = "interim";

/**
 * Stores the frames only after a peer has been heard. Until then no peer would miss this node.
 * Also, if a daemon was started under another node's name, the peers would treat its stand-in
 * heartbeats as a newer incarnation of that node.
 */
export class InterimHeartbeats {
  readonly #runDir: string;
  #frames: InterimFrames | undefined;
  #isHeard = false;

  constructor(runDir: string) {
    this.#runDir = runDir;
  }

  sealed(frames: InterimFrames): void {
    this.#frames = frames;
    if (this.#isHeard) saveInterim(this.#runDir, frames);
  }

  /** A peer was heard. */
  heard(): void {
    if (this.#isHeard) return;
    this.#isHeard = true;
    if (this.#frames !== undefined) saveInterim(this.#runDir, this.#frames);
  }
}

/** Stores frames for the guardian. If that fails, the peers simply detect a crash as usual. */
export function saveInterim(runDir: string, { everyMs, rounds }: InterimFrames): void {
  // Many peers may get the same frame.
  const frames = new Set(rounds.flat().map(({ bytes }) => bytes));
  const texts = new Map([...frames].map((bytes) => [bytes, escaped(bytes)]));
  const lines = rounds.flatMap((round) => [
    ...round.map(({ address, port, bytes }) => `${address} ${port} ${texts.get(bytes)}`),
    "-",
  ]);
  const text = [(everyMs / 1000).toFixed(3), ...lines, ""].join("\n");
  try {
    replaceFile(`${runDir}/${FILE}`, text);
  } catch {
    removeInterim(runDir);
  }
}

/** No stand-in heartbeats after a clean exit. */
export function removeInterim(runDir: string): void {
  rmSync(`${runDir}/${FILE}`, { force: true });
}

/** Stops the stand-in heartbeats, because this daemon now sends its own. */
export function endInterim(runDir: string): void {
  rmSync(`${runDir}/${FILE}.used`, { force: true });
}

/** Tells the previous daemon's guardian that a new daemon is starting. */
export function announceStart(runDir: string): void {
  try {
    writeFileSync(`${runDir}/guardian.coming`, `${process.pid}\n`, { mode: 0o600 });
  } catch {
    // On a first start the run directory does not exist yet.
  }
}

/** Escapes bytes for the shell's printf. */
function escaped(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString("hex").replace(/../g, "\\x$&");
}
