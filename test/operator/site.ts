import type { Millis } from "../../src/core/units.ts";
import type { StatusReport } from "../../src/model/reports/status-report.ts";

/** A procedure that yields the times for which it waits, so that it runs on virtual or real time. */
export type Steps<Result = void> = Generator<Millis, Result, void>;

/** The machines that an operator works on. The simulator and the safety checker implement it. */
export interface Site {
  readonly names: readonly string[];
  now(): number;
  note(text: string): void;
  count(name: string): void;
  hasPower(node: string): boolean;
  hasDaemon(node: string): boolean;
  /** The nodes on which a resource really writes. A promotable one writes while it is promoted. */
  writersOf(resource: string): readonly string[];
  /** Begins `systemctl stop paceline`. */
  stopDaemon(node: string): void;
  restartDaemon(node: string): void;
  /** The machine's fence device still answers, and can switch it on. */
  switchOff(node: string): void;
  /** The machine's fence device loses its power too. */
  cutMains(node: string): void;
  /** Restores the power, and starts the daemon. */
  boot(node: string): void;
  /** Drops the frames between a node and its peers. Devices and tie-breakers remain reachable. */
  isolate(node: string, ms: Millis): void;
  /** Makes the arbiter or disk, if there is one, unreachable for that node. */
  cutTieBreaker(node: string, ms: Millis): void;
  /** From now on, the fence devices refuse exactly these callers. */
  refuse(callers: readonly string[]): void;
  status(node: string): Steps<StatusReport | undefined>;
  definition(node: string): Steps<string | undefined>;
  /** Runs `paceline COMMAND`, and returns whether it succeeded. `config apply` takes a revision. */
  run(node: string, command: string): Steps<boolean>;
}

export interface CliResult {
  readonly exit: number;
  readonly out: string;
  readonly err: string;
}

/** A site whose commands go through the real CLI. */
export interface CommandSite extends Site {
  /** How long `writersOf` may take to show a change. */
  readonly lagMs: Millis;
  cli(node: string, command: string): Steps<CliResult>;
}

/** Waits until the condition holds or the time is over. */
export function* waitFor(site: Site, limitMs: Millis, condition: () => boolean): Steps {
  const end = site.now() + limitMs;
  while (!condition() && site.now() < end) yield 20;
}
