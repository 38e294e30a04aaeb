import { afterEach, expect, test, vi } from "vitest";
import { AddressKeeper } from "../../src/io/addresses/address-keeper.ts";
import { QuickVip } from "../../src/io/addresses/quick-vip.ts";

let keeper: AddressKeeper | undefined;
afterEach(() => keeper?.close());

function start(...before: string[]): AddressKeeper {
  keeper = new AddressKeeper(before, () => undefined);
  return keeper;
}

/** A helper of that script, which is given the real one's path as `$0`. */
function script(text: string): AddressKeeper {
  return start("/bin/sh", "-c", text);
}

test("each question gets its own answer, whatever the order", async () => {
  const helper = script("read -r one a; read -r two b; echo $two for $b; echo $one for $a; cat");
  const answers = await Promise.all([helper.ask("first"), helper.ask("second")]);
  expect(answers).toEqual(["for first", "for second"]);
});

test("a helper that does not answer is ended, and the agent has to do it", async () => {
  const helper = script("while read -r line; do :; done");
  expect(await helper.ask("find 10.0.0.1")).toBeUndefined();
  expect(helper.isReady).toBe(false);
});

test("one that has answered while the daemon did not run is kept", async () => {
  const helper = script('while read -r id rest; do echo "$id $$"; done');
  const first = await helper.ask("x");
  await new Promise((done) => {
    // After the pipes were read in this turn, so that the timers are next.
    setImmediate(() => {
      const late = helper.ask("x");
      helper.flush();
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2_200);
      done(late);
    });
  });
  expect(await helper.ask("x")).toBe(first);
});

test("one that has done something is started anew", async () => {
  const helper = script('read -r id rest; echo "$id $$"');
  const first = await helper.ask("x");
  await vi.waitUntil(() => !helper.isReady, { timeout: 10_000 });
  expect(await helper.ask("x")).toBeUndefined();
  await vi.waitUntil(() => helper.isReady, { timeout: 10_000 });
  const second = await helper.ask("x");
  expect(second).toMatch(/^\d+$/);
  expect(second).not.toBe(first);
});

test("an answer counts even if it is read after the helper's exit", async () => {
  const helper = script('read -r id rest; { while kill -0 $$; do :; done; echo "$id late"; } &');
  expect(await helper.ask("x")).toBe("late");
});

test("without Perl everything is left to the agent", async () => {
  const vip = new QuickVip(["/nowhere/perl"]);
  const env = { OCF_RESKEY_ip: "10.0.0.1/24", PACELINE_LINKS: "watched" };
  await expect(vip.run("monitor", env)).resolves.toBeUndefined();
  vip.close();
});
