import { expect, onTestFinished, test, vi } from "vitest";
import { publishProblems } from "../../src/daemon/problem-publisher.ts";
import { warning } from "../../src/health/warning.ts";
import type { StatusWarning } from "../../src/model/reports/status-report.ts";

test("a failed check of the host is logged, and keeps the published problems", () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const find = vi.fn((): StatusWarning[] => {
    throw new Error("EMFILE");
  });
  find.mockReturnValueOnce([warning("LOCAL_FILE_DIFFERS", { node: "node1" })]);
  const [ask, warn] = [vi.fn(), vi.fn()];
  publishProblems(find, ask, warn);
  vi.advanceTimersByTime(3_000);
  expect(ask.mock.calls).toMatchObject([[{ action: "set" }]]);
  expect(warn).toHaveBeenCalledWith("cannot check this host for problems: EMFILE");
});
