import { describe, expect, test } from "vitest";
import { watchReasons } from "./reason-watch.ts";
import { fixedRuns } from "./trace-digests.ts";

describe("whatever should run and does not has a reason in `status` and `explain`", () => {
  const seen = new Set<string>();

  test.each(fixedRuns(1, 1))("$name", ({ play }) => {
    expect(() => play((node) => watchReasons(node, seen))).not.toThrow();
  });

  test("these runs meet holds of every stage", () => {
    expect([...seen]).toEqual(
      expect.arrayContaining(["RESTARTING", "RETURNING", "NO_MOVES", "GRACE_PERIOD", "PAUSED"]),
    );
  });
});
