import type { Reporter, TestCase, TestModule, Vitest } from "vitest/node";
import { lacksOf } from "../support/run-summary.ts";
import { appendResult, type ResultContext, type StepResult } from "./step-results.ts";
import { isCheckedOut } from "./tested-commit.ts";

/** Holds a `Recording` as JSON. */
export const RECORDING = "PACELINE_RECORDING";

export interface Recording extends ResultContext {
  readonly path: string;
}

/** During a release, writes the result of each test file as soon as it has ended. */
export default class FileRecorder implements Reporter {
  readonly #recording: Recording | undefined;
  readonly #counted = new Set<unknown>();
  #vitest: Vitest | undefined;

  constructor() {
    const text = process.env[RECORDING];
    this.#recording = text === undefined ? undefined : JSON.parse(text);
    // Some tests start a vitest of their own.
    delete process.env[RECORDING];
  }

  onInit(vitest: Vitest): void {
    this.#vitest = vitest;
  }

  /** Vitest shows errors only at the end of a run, which may be hours away, or be interrupted. */
  onTestCaseResult(test: TestCase): void {
    if (this.#recording === undefined) return;
    for (const { stack, message, diff = "" } of test.result().errors ?? [])
      console.error(`error in "${test.fullName}": ${stack ?? message}\n${diff}`);
  }

  /** An error outside any test fails its file, or the next file to end if vitest does not know which it was. */
  onTestModuleEnd(module: TestModule): void {
    const errors = this.#takeErrors(module, this.#vitest?.state.getUnhandledErrors() ?? []);
    this.#record(module, module.ok() && errors === 0);
  }

  onTestRunEnd(modules: readonly TestModule[], errors: readonly unknown[]): void {
    for (const module of modules.toReversed()) {
      if (this.#takeErrors(module, this.#vitest?.state.getUnhandledErrors() ?? errors) > 0)
        this.#record(module, false);
    }
  }

  #takeErrors({ moduleId }: TestModule, errors: readonly unknown[]): number {
    const own = errors.filter((error) => {
      const { VITEST_TEST_PATH: path = moduleId } = error as { VITEST_TEST_PATH?: string };
      return path === moduleId && !this.#counted.has(error);
    });
    for (const error of own) this.#counted.add(error);
    return own.length;
  }

  #record(module: TestModule, hasPassed: boolean): void {
    if (this.#recording === undefined || !isCheckedOut(this.#recording.commit)) return;
    const { path, ...context } = this.#recording;
    const file = module.relativeModuleId;
    const count = (state: "passed" | "skipped"): number =>
      [...module.children.allTests(state)].length;
    const needs = [...new Set(lacksOf(module).map(({ name }) => name))];
    const result: StepResult = {
      ...context,
      step: file,
      endedAt: new Date().toISOString(),
      seconds: module.diagnostic().duration / 1_000,
      hasPassed,
      counts: { tests: count("passed") },
      // A failed hook skips tests too.
      skips: hasPassed && count("skipped") > 0 ? [{ file, tests: count("skipped"), needs }] : [],
    };
    appendResult(path, result);
  }
}
