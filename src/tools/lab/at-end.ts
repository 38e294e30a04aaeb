import { type ChildProcess, type SpawnOptions, spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { killTree } from "./process-tree.ts";

const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

/** The pending cleanup functions, oldest first. */
const pending = new Set<() => void>();

/**
 * Runs `undo` when this process ends normally, by an uncaught error, or by a termination signal,
 * which is then raised again. Cleanups run in reverse order. Returns a function that unregisters
 * `undo`. Handlers are installed only while a cleanup is pending.
 */
export function atEnd(undo: () => void): () => void {
  if (pending.size === 0) listen();
  pending.add(undo);
  return () => {
    if (pending.delete(undo) && pending.size === 0) ignore();
  };
}

/** Starts a process that is killed, with its descendants, when this one ends. */
export function spawnBound(
  command: string,
  args: readonly string[],
  options: SpawnOptions,
): ChildProcess {
  const child = spawn(command, args, options);
  // If the spawn failed, the caller gets an `error` event.
  if (child.pid === undefined) return child;
  const forget = atEnd(() => killTree(child.pid));
  child.once("exit", forget);
  return child;
}

/** Creates a temporary directory that lasts until `remove` or the end of this process. */
export function scratchDirectory(name: string): { readonly path: string; remove(): void } {
  const path = mkdtempSync(join(tmpdir(), `${name}-`));
  const forget = atEnd(() => removeDirectory(path));
  return {
    path,
    remove: () => {
      forget();
      removeDirectory(path);
    },
  };
}

/** Retries, because a process that was just killed may still be writing there. */
export function removeDirectory(path: string): void {
  rmSync(path, { recursive: true, force: true, maxRetries: 20, retryDelay: 10 });
}

function listen(): void {
  process.on("exit", undoAll);
  for (const signal of SIGNALS) process.on(signal, dieOf);
}

function ignore(): void {
  process.off("exit", undoAll);
  for (const signal of SIGNALS) process.off(signal, dieOf);
}

function undoAll(): void {
  for (const undo of [...pending].reverse()) {
    pending.delete(undo);
    try {
      undo();
    } catch (error) {
      // Continue with the remaining cleanups.
      process.stderr.write(`cleanup failed: ${String(error)}\n`);
    }
  }
}

function dieOf(signal: NodeJS.Signals): void {
  undoAll();
  ignore();
  // Unless there is another handler, raise the signal again for its default action.
  if (process.listenerCount(signal) === 0) process.kill(process.pid, signal);
}
