import { afterEach, describe, expect, test } from "vitest";
import { tryLink } from "../../src/io/transport/network-trial.ts";
import { TrialResponder } from "../../src/io/transport/trial-responder.ts";
import { UdpTransport } from "../../src/io/transport/udp-transport.ts";
import type { MessagingConfig } from "../../src/model/cluster/peer.ts";

const KEY = { id: 1, secret: new Uint8Array(32).fill(7) };
const OTHER = { id: 1, secret: new Uint8Array(32).fill(8) };

const open: { close(): void }[] = [];
afterEach(() => {
  for (const each of open.splice(0)) each.close();
});

function configOf(self: string, port: number, nodes = ["a", "b"]): MessagingConfig {
  return {
    cluster: "trial",
    self,
    transport: "unicast",
    group: "239.255.77.1",
    port,
    advertIntervalMs: 100,
    maxDatagram: 1400,
    stuckAfterMs: 0,
    nodes: nodes.map((name, i) => ({ name, addresses: [`127.0.0.${31 + i}`] })),
  };
}

/** Answers as a node does; `dropped`: bytes from which on nothing gets in. */
function answer(config: MessagingConfig, keys = [KEY], dropped = Number.POSITIVE_INFINITY): void {
  const transport = new UdpTransport({
    config,
    onDatagram: (link, from, bytes) => {
      if (bytes.length < dropped) answerer.take(link, from, bytes);
    },
    onNote: () => undefined,
  });
  const answerer = new TrialResponder({
    config,
    keys,
    send: (link, to, bytes) => transport.send(link, to, bytes),
  });
  open.push(answerer, transport);
}

describe("a trial of the network from a to b", () => {
  const tried = (port: number) =>
    tryLink({ config: configOf("a", port), keys: [KEY], peer: "b", link: 0 });

  test("all is well both ways", async () => {
    answer(configOf("a", 17_801));
    answer(configOf("b", 17_801));
    const { small, largest } = await tried(17_801);
    expect(small).toMatchObject({ heard: { node: "b", knows: true }, isBack: true });
    expect(largest).toBeUndefined();
  });

  test("nothing gets in here: b is heard, and has no way back", async () => {
    answer(configOf("b", 17_802));
    expect((await tried(17_802)).small).toMatchObject({ heard: { node: "b" }, isBack: false });
  });

  test("nobody listens there", async () => {
    answer(configOf("a", 17_803));
    expect((await tried(17_803)).small).toMatchObject({ error: "ECONNREFUSED", isBack: false });
  });

  test("another key", async () => {
    answer(configOf("b", 17_804), [OTHER]);
    const { small } = await tried(17_804);
    expect(small.heard).toBeUndefined();
    expect(small.isUnreadable).toBe(true);
  });

  test("another node is at that address, and does not know who asks", async () => {
    answer({ ...configOf("c", 17_805, ["x", "c"]) });
    expect((await tried(17_805)).small.heard).toMatchObject({ node: "c", knows: false });
  });

  test("large datagrams are dropped: the largest that pass are found", async () => {
    answer(configOf("a", 17_806));
    answer(configOf("b", 17_806), [KEY], 1200);
    const { largest = 0 } = await tried(17_806);
    expect(largest).toBeLessThan(1200);
    expect(largest).toBeGreaterThan(1150);
  }, 30_000);
});
