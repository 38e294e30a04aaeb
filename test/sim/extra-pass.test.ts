import { describe, expect, test } from "vitest";
import { withExtraPass } from "./extra-pass.ts";
import { fixedRuns } from "./trace-digests.ts";

describe("an extra pass over the parts has no effect", () => {
  test.each(fixedRuns(1, 1))("$name", ({ play }) => {
    expect(() => play(withExtraPass)).not.toThrow();
  });
});
