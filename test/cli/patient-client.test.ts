import { expect, test } from "vitest";
import { retryingClient } from "../../src/cli/common/retrying-client.ts";
import { type ControlClient, ControlError } from "../../src/io/control/control-client.ts";

/** Refuses with these codes, one after the other, and then answers. */
function refusing(...codes: string[]): ControlClient {
  return {
    closed: Promise.resolve(undefined),
    close: () => undefined,
    subscribe: () => Promise.resolve(),
    request: (): Promise<never> => {
      const code = codes.shift();
      if (code === undefined) return Promise.resolve("done" as never);
      return Promise.reject(new ControlError({ code, message: "refused" }));
    },
  };
}

test("a change of the coordinator is waited out, any other refusal is told at once", async () => {
  const wish = { method: "override-remove", ids: ["a"] } as const;
  await expect(retryingClient(refusing("NO_DC", "NO_DC")).request(wish)).resolves.toBe("done");
  await expect(retryingClient(refusing("NOT_QUORATE")).request(wish)).rejects.toThrow("refused");
});

test("a fencing is not asked for twice: the coordinator that was lost may have done it", async () => {
  const wish = { method: "fence", node: "a", operation: "reboot" } as never;
  await expect(retryingClient(refusing("NO_DC")).request(wish)).rejects.toThrow("refused");
});
