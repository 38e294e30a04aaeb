import { note } from "../../core/note.ts";
import type { Instant, Millis } from "../../core/units.ts";
import { type ChangeWatch, isWatchOpen, watchWords } from "../../model/cluster/change-watch.ts";
import type { StatusReport } from "../../model/reports/status-report.ts";
import { isDc } from "../contracts/node-facts.ts";
import type { Respond } from "../contracts/replies.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import { WatchJudge } from "./watch-judge.ts";

const POLL_MS: Millis = 500;

/** A refusal may be transient, as during a transfer of the DC role. */
const ROLLBACK_ATTEMPTS = 20;

interface Run {
  readonly version: number;
  readonly term: number;
  readonly judge: WatchJudge;
  attempts: number;
  /** Undefined while a request or a commit is in progress. */
  due: Instant | undefined;
}

/**
 * Carries out `--revert-on-failure` on the DC. The verdict is committed before the rollback, so the next DC
 * completes it. The rollback is conditional on the watched version and is not watched itself, so it happens once.
 */
export class ChangeWatcher {
  readonly #node: ThisNode;
  readonly #isSettled: () => boolean;
  #run: Run | undefined;

  constructor(node: ThisNode, isSettled: () => boolean) {
    this.#node = node;
    this.#isSettled = isSettled;
  }

  nextDeadline(): Instant | undefined {
    return this.#run?.due;
  }

  reconcile(): void {
    const node = this.#node;
    const { definition } = node.cib;
    if (definition?.watch === undefined || !isWatchOpen(definition.watch) || !isDc(node)) {
      this.#run = undefined;
      return;
    }
    const { version, at, watch } = definition;
    const { term } = node.election;
    if (this.#run?.version !== version || this.#run.term !== term) {
      const judge = new WatchJudge(watch, at, node.definition.policy);
      this.#run = { version, term, judge, attempts: 0, due: node.now + POLL_MS };
    }
    const run = this.#run;
    if (run.due === undefined || node.now < run.due) return;
    run.due = undefined;
    if (watch.state === "watching") this.#observe(run);
    else this.#rollBack(run, watch);
  }

  #observe(run: Run): void {
    const node = this.#node;
    const wasSettled = this.#isSettled();
    const respond: Respond = (reply) => {
      const isSettled = wasSettled && this.#isSettled();
      const verdict = reply.ok
        ? run.judge.judge(node.now, reply.result as StatusReport, isSettled)
        : undefined;
      if (verdict === undefined) run.due = node.now + POLL_MS;
      else commitVerdict(node, run, verdict);
    };
    node.events.add("requests", { kind: "handle", request: { method: "status" }, respond });
  }

  #rollBack(run: Run, { reason }: ChangeWatch): void {
    const node = this.#node;
    const request = {
      method: "config-rollback",
      version: run.version - 1,
      baseVersion: run.version,
      author: "paceline",
      comment: `automatic rollback to version ${run.version - 1}: ${reason}`,
    } as const;
    run.attempts += 1;
    const respond: Respond = (reply) => {
      if (this.#run !== run || reply.ok || run.attempts < ROLLBACK_ATTEMPTS)
        run.due = node.now + POLL_MS;
      else
        commitVerdict(node, run, { state: "not-reverted", reason: `${reason}; ${reply.message}` });
    };
    node.events.add("requests", { kind: "handle", request, respond });
  }
}

function commitVerdict(
  node: ThisNode,
  run: Run,
  verdict: Pick<ChangeWatch, "state" | "reason">,
): void {
  const { version } = run;
  node.events.propose({ kind: "judge-definition", version, ...verdict }, (result) => {
    run.due = node.now + (result.ok ? 0 : POLL_MS);
    if (!result.ok || node.cib.definition?.version !== version) return;
    const level = verdict.state === "kept" ? "info" : "warn";
    node.out.push(
      note(level, "definition-judged", `definition ${version} ${watchWords(verdict)}`, { version }),
    );
  });
}
