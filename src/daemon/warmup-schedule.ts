import type { Logger } from "pino";
import { loadDefinition } from "../config/load-definition.ts";
import { type RehearsalOptions, rehearsal } from "../controller/jit-warmup.ts";
import { note } from "../core/note.ts";
import { logNote } from "../io/log/log.ts";
import { inPauses } from "../io/runtime/idle-work.ts";
import type { Definition } from "../model/definition/definition.ts";

/** The daemon's own start, and what it starts, are out of the way when it begins. */
const PAUSES = { beginMs: 10_000, sliceMs: 3, pauseMs: 3, totalMs: 1_500 };

/** By then the code that a takeover runs has been compiled. */
const ROUNDS = 60;

/** A larger cluster is too dear to be played through. */
const NODES_MAX = 9;
const RESOURCES_MAX = 50;
const TEXT_MAX = 30_000;

/** Played instead, a few times: then what a successor does has run before, though it is not optimized. */
const STAND_IN_ROUNDS = 2;
const STAND_IN = `cluster: rehearsal
nodes: { a: 192.0.2.1, b: 192.0.2.2, c: 192.0.2.3 }
resources:
  vip: { agent: vip, params: { ip: 192.0.2.100/24 } }
`;

/** What decides when there is time for it. */
export interface RehearsalTiming {
  /** When the main loop last had real work, by `performance.now()`. */
  readonly workedAt: () => number;
  /** This node has been given standing orders. */
  readonly isSuccessor: () => boolean;
  readonly load?: () => number;
}

/**
 * Plays the loss of a node through, in the pauses of the main loop, soon after the start: the first
 * takeover is as fast then as the tenth. A successor plays the short stand-in on a busy machine too: there, code that
 * has never run may use up the loan of real time (`priority-lender.ts`) before the first start.
 */
export function rehearseSoon(
  options: Omit<RehearsalOptions, "rounds">,
  { isSuccessor, ...timing }: RehearsalTiming,
  log: Logger,
): void {
  const isUrgent = (): boolean => isSuccessor() && !isSmall(options.definition);
  inPauses(rehearsalFor(options), { ...PAUSES, ...timing, isUrgent }, (what) => {
    const message = `the warm-up, which simulates the loss of a node in memory, hit a bug; the cluster is not affected; please report it: ${what}`;
    logNote(log, note("warn", "rehearsal-failed", message));
  });
}

function* rehearsalFor(options: Omit<RehearsalOptions, "rounds">): Generator<undefined, void> {
  if (isSmall(options.definition)) yield* rehearsal({ ...options, rounds: ROUNDS });
  else {
    const definition = loadDefinition(STAND_IN).definition!;
    yield* rehearsal({ ...options, definition, rounds: STAND_IN_ROUNDS });
  }
}

function isSmall({ nodes, policy, text }: Definition): boolean {
  const { resources } = policy;
  return nodes.length <= NODES_MAX && resources.length <= RESOURCES_MAX && text.length <= TEXT_MAX;
}
