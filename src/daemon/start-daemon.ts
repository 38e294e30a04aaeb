import { announceStart } from "../io/guardian/interim-heartbeats.ts";
import { bundleFile, runPrecompiled } from "../io/runtime/precompiled.ts";
import { bePrompt } from "./daemon-priority.ts";

/** Calls that run no node. */
const NO_NODE = ["--arbiter", "--help", "-h", "--version", "-V"];

// What these ask for comes later, if at all. Until then the first would end this process without a word (signal(7)),
// and the second, by which keepalived writes down its data, would open Node.js's debugger to all who can log in here.
for (const signal of ["SIGHUP", "SIGUSR1"] as const) process.on(signal, () => undefined);

// Before all else, and so before the program is read that takes the arguments apart properly.
const args = process.argv.slice(2);
if (!args.some((arg) => NO_NODE.includes(arg))) announceStart(runDirOf(args));
// Reading the program takes longer than all that follows, and beside busy neighbours far longer.
bePrompt();
const program = runPrecompiled(bundleFile("daemon")) as typeof import("./command-line.ts");
await program.runCommandLine();

function runDirOf(all: readonly string[]): string {
  const at = all.findLastIndex((arg) => arg === "--run-dir" || arg.startsWith("--run-dir="));
  if (at < 0) return "/run/paceline";
  return all[at]?.split("=")[1] ?? all[at + 1] ?? "/run/paceline";
}
