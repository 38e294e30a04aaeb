import { type Words, wordsFrom } from "../../core/code-words.ts";
import type { Millis } from "../../core/units.ts";

/** The result of arming this node's watchdog. `detail` is the system's error message. */
export type WatchdogFinding =
  /** This node has not had quorum yet, or needs none. */
  | { readonly code: "NOT_ARMED" }
  | { readonly code: "SWITCHED_OFF" }
  | { readonly code: "UNUSABLE"; readonly path: string; readonly detail: string }
  /** Only one process at a time can open a watchdog device. */
  | { readonly code: "BUSY"; readonly path: string }
  | { readonly code: "NO_RESET" }
  | { readonly code: "NOT_FED"; readonly detail: string }
  | { readonly code: "HARDWARE"; readonly path: string; readonly afterMs: Millis }
  /** A process takes the place of the hardware. */
  | { readonly code: "PROCESS_RESETS"; readonly afterMs: Millis }
  | { readonly code: "PROCESS_STOPS"; readonly afterMs: Millis }
  | { readonly code: "PROCESS_GONE"; readonly detail: string };

const WORDS: Words<WatchdogFinding> = {
  NOT_ARMED: () => "not armed",
  SWITCHED_OFF: () => "switched off by --watchdog none",
  UNUSABLE: ({ path, detail }) => `${path} cannot be used: ${detail}`,
  BUSY: ({ path }) => `another program holds ${path}, such as systemd (RuntimeWatchdogSec) or sbd`,
  NO_RESET: () => "it was not fed, but has not reset this machine",
  NOT_FED: ({ detail }) => `it cannot be fed: ${detail}`,
  HARDWARE: ({ path, afterMs }) => `${path} resets this machine after ${afterMs / 1_000} s`,
  PROCESS_RESETS: ({ afterMs }) => `a process resets this machine after ${afterMs / 1_000} s`,
  PROCESS_STOPS: ({ afterMs }) =>
    `a process stops all resources after ${afterMs / 1_000} s, but cannot guarantee it`,
  PROCESS_GONE: ({ detail }) => `the watchdog process is gone: ${detail}`,
};

export function watchdogWords(finding: WatchdogFinding): string {
  return wordsFrom(WORDS, finding) ?? "";
}
