import { createSocket } from "node:dgram";
import { once } from "node:events";
import { networkInterfaces } from "node:os";
import { expect, onTestFinished, test, vi } from "vitest";
import { HostProber } from "../../src/io/transport/host-prober.ts";

const hasIpv6 = Object.values(networkInterfaces()).some((entries) =>
  entries?.some(({ address }) => address === "::1"),
);

/** A prober, its answers so far, and a daemon's socket at that address. */
async function setUp(address: string) {
  const answers: string[] = [];
  const prober = new HostProber(({ node, answer }) => answers.push(`${node} ${answer}`));
  onTestFinished(() => prober.close());
  const daemon = createSocket(address.includes(":") ? "udp6" : "udp4").bind(0, address);
  onTestFinished(() => void daemon[Symbol.asyncDispose]());
  await once(daemon, "listening");
  const to = { address, port: daemon.address().port };
  const probeHost = (node: string, from = address) =>
    prober.probeHost(from, {
      kind: "host-probe",
      node,
      link: 0,
      to,
      asksHost: true,
      bytes: Buffer.from("ping"),
    });
  return { answers, prober, daemon, probeHost };
}

test.each(["127.0.77.1", ...(hasIpv6 ? ["::1"] : [])])(
  "the host at %s runs, and its daemon gets the ping; then the daemon is gone",
  async (address) => {
    const { answers, daemon, probeHost } = await setUp(address);
    probeHost("a");
    expect(String((await once(daemon, "message"))[0])).toBe("ping");
    await expect.poll(() => answers).toEqual(["a runs"]);
    await daemon[Symbol.asyncDispose]();
    probeHost("b");
    await expect.poll(() => answers).toContain("b no-daemon");
  },
);

test("a host that hides says nothing until its time is over", async () => {
  const { answers, prober, daemon, probeHost } = await setUp("127.0.77.2");
  prober.hide(["127.0.77.2"], 300);
  probeHost("hidden");
  await once(daemon, "message");
  await vi.waitFor(
    () => {
      probeHost("later");
      expect(answers).toContain("later runs");
    },
    { timeout: 5_000 },
  );
  expect(answers).not.toContain("hidden runs");
});

test("a host probe from an address that this host does not have is one without an answer", async () => {
  const { answers, probeHost } = await setUp("127.0.77.3");
  probeHost("never", "192.0.2.1");
  probeHost("a");
  await expect.poll(() => answers).toEqual(["a runs"]);
});

test("a prober that is closed while it probes throws nothing, and tells nothing", async () => {
  const { answers, prober, probeHost } = await setUp("127.0.77.4");
  probeHost("closed");
  prober.close();
  probeHost("a");
  await expect.poll(() => answers).toEqual(["a runs"]);
});
