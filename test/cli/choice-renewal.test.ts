import { expect, test } from "vitest";
import { isRenewal } from "../../src/cli/resource/choose-data-command.ts";

test.each([
  ["loss 7 node2/ab", "loss 8 node2/ab", true],
  ["loss 7 node2/ab", "loss 8 node2/cd", false],
  ["first 0 42", "loss 0 42", false],
  // Another diverged copy of Redis would be overwritten.
  ["loss 111111111111 abc", "loss 111111111111,222222222222 abc", false],
  ["loss 111111111111 abc", "loss 222222222222 abc", false],
  ["loss 7", "loss 8", false],
])("an answer to %s carries over to %s: %s", (offer, latest, expected) => {
  expect(isRenewal(offer, latest)).toBe(expected);
});
