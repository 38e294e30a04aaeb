import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, test } from "vitest";
import { OutageProbe, type ProbeTarget } from "../../src/io/probes/outage-probe.ts";
import { until } from "../../src/tools/lab/lab-commands.ts";

/** A server that answers with this status, by both kinds of probe. */
async function serve(status: () => number) {
  const server = createServer((_, response) => response.writeHead(status()).end());
  const listen = (port: number) =>
    new Promise<void>((done) => {
      server.listen(port, "127.0.0.1", done);
    });
  await listen(0);
  const { port } = server.address() as AddressInfo;
  const close = () =>
    new Promise((done) => {
      server.close(done);
      server.closeAllConnections();
    });
  const targets: readonly ProbeTarget[] = [
    { kind: "http", url: new URL(`http://127.0.0.1:${port}/`) },
    { kind: "tcp", host: "127.0.0.1", port },
  ];
  return { targets, close, reopen: () => listen(port) };
}

test("the time without an answer is measured, and that requests were lost", async () => {
  const { targets, close, reopen } = await serve(() => 204);
  const probes = targets.map((target) => new OutageProbe(target));
  try {
    for (const probe of probes) expect(await probe.answers(10_000)).toBe(true);
    for (const probe of probes) probe.reset();
    const closed = performance.now();
    await close();
    // An answer may still be on its way: it has arrived when later requests have been refused.
    await until("requests are lost", async () => probes.every(({ outage }) => outage.lost > 1));
    for (const probe of probes) expect(await probe.answers(400)).toBe(false);
    await reopen();
    for (const probe of probes) expect(await probe.answers(10_000)).toBe(true);
    const wholeMs = performance.now() - closed;
    for (const { outage } of probes) {
      expect(outage.lost).toBeGreaterThan(0);
      expect(outage.longestGapMs).toBeGreaterThan(400);
      // The last answer came before the server was closed.
      expect(outage.longestGapMs).toBeLessThan(wholeMs + 1_000);
    }
  } finally {
    for (const probe of probes) probe.stop();
    await close();
  }
});

test("an error of the service is no answer", async () => {
  let status = 503;
  const { targets, close } = await serve(() => status);
  const probe = new OutageProbe(targets[0]!);
  try {
    expect(await probe.answers(300)).toBe(false);
    status = 302;
    expect(await probe.answers(10_000)).toBe(true);
  } finally {
    probe.stop();
    await close();
  }
});
