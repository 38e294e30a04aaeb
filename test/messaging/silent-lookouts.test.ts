import { expect, test } from "vitest";
import type { MessagingNet } from "./messaging-net.ts";
import { calmNet, INTERVAL_MS, losses } from "./sentry-net.ts";

/** The second sentry is late once, and so vouches for the first past its time. Then a quiet node hears neither. */
function deafAfterLateWord(): MessagingNet {
  const net = calmNet().run(60);
  net.pause("b", 50);
  net.run(55);
  for (const sentry of "ab") net.cut(sentry, "f");
  return net;
}

test("a quiet node asks for a sentry before it gives it up, though the other falls silent too", () => {
  const net = deafAfterLateWord().run(0.6 * INTERVAL_MS);
  net.heal();
  expect(losses(net.run(500))).toEqual([]);
});

test("that takes no longer than it asks for the other", () => {
  const net = deafAfterLateWord();
  net.isolate("f");
  net.run(500);
  const [first, second] = [..."ab"].map((name) => net.told("peer-down", "f", name)[0]?.at);
  expect(first).toBeLessThanOrEqual(second ?? 0);
});
