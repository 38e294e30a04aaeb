import type { Reporter, TestModule } from "vitest/node";
import { lacksOf } from "../support/run-summary.ts";
import { appendResult, type ResultContext, type StepResult } from "./step-results.ts";

/** Holds a `Recording` as JSON. */
export const RECORDING = "PACELINE_RECORDING";

export interface Recording extends ResultContext {
  readonly path: string;
}

/** During a release, writes the result of each test file as soon as it has ended. */
export default class FileRecorder implements Reporter {
  readonly #recording: Recording | undefined;

  constructor() {
    const text = process.env[RECORDING];
    this.#recording = text === undefined ? undefined : JSON.parse(text);
    // Some tests start a vitest of their own.
    delete process.env[RECORDING];
  }

  onTestModuleEnd(module: TestModule): void {
    this.#record(module, module.ok());
  }

  /** An error outside any test fails its file, or all files if vitest does not know which it was. */
  onTestRunEnd(modules: readonly TestModule[], errors: readonly object[]): void {
    const paths = errors.map((error) => (error as { VITEST_TEST_PATH?: string }).VITEST_TEST_PATH);
    for (const module of modules) {
      if (paths.some((path) => path === undefined || path === module.moduleId))
        this.#record(module, false);
    }
  }

  #record(module: TestModule, hasPassed: boolean): void {
    if (this.#recording === undefined) return;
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
