import { createSocket } from "node:dgram";
import { once } from "node:events";
import { networkInterfaces } from "node:os";
import { expect, onTestFinished, test, vi } from "vitest";
import { HostKnocker } from "../../src/io/host-knocker.ts";

const hasIpv6 = Object.values(networkInterfaces()).some((entries) =>
  entries?.some(({ address }) => address === "::1"),
);

/** A knocker, its answers so far, and a daemon's socket at that address. */
async function setUp(address: string) {
  const answers: string[] = [];
  const knocker = new HostKnocker(({ node, answer }) => answers.push(`${node} ${answer}`));
  onTestFinished(() => knocker.close());
  const daemon = createSocket(address.includes(":") ? "udp6" : "udp4").bind(0, address);
  onTestFinished(() => void daemon[Symbol.asyncDispose]());
  await once(daemon, "listening");
  const to = { address, port: daemon.address().port };
  const knock = (node: string, from = address) =>
    knocker.knock(from, {
      kind: "knock",
      node,
      link: 0,
      to,
      asksHost: true,
      bytes: Buffer.from("ping"),
    });
  return { answers, knocker, daemon, knock };
}

test.each(["127.0.77.1", ...(hasIpv6 ? ["::1"] : [])])(
  "the host at %s runs, and its daemon gets the ping; then the daemon is gone",
  async (address) => {
    const { answers, daemon, knock } = await setUp(address);
    knock("a");
    expect(String((await once(daemon, "message"))[0])).toBe("ping");
    await expect.poll(() => answers).toEqual(["a runs"]);
    await daemon[Symbol.asyncDispose]();
    knock("b");
    await expect.poll(() => answers).toContain("b no-daemon");
  },
);

test("a host that hides says nothing until its time is over", async () => {
  const { answers, knocker, daemon, knock } = await setUp("127.0.77.2");
  knocker.hide(["127.0.77.2"], 300);
  knock("hidden");
  await once(daemon, "message");
  await vi.waitFor(
    () => {
      knock("later");
      expect(answers).toContain("later runs");
    },
    { timeout: 5_000 },
  );
  expect(answers).not.toContain("hidden runs");
});

test("a knock from an address that this host does not have is one without an answer", async () => {
  const { answers, knock } = await setUp("127.0.77.3");
  knock("never", "192.0.2.1");
  knock("a");
  await expect.poll(() => answers).toEqual(["a runs"]);
});

test("a knocker that is closed while it knocks throws nothing, and tells nothing", async () => {
  const { answers, knocker, knock } = await setUp("127.0.77.4");
  knock("closed");
  knocker.close();
  knock("a");
  await expect.poll(() => answers).toEqual(["a runs"]);
});
