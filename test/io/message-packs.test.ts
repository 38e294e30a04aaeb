import { setImmediate as nextTurn } from "node:timers/promises";
import { deflateRawSync } from "node:zlib";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { MessagePacker } from "../../src/io/transport/message-packer.ts";
import { MAX_PACK_BYTES, packed, unpacked } from "../../src/io/transport/message-packs.ts";
import type { MessagingCommand } from "../../src/model/cluster/peer.ts";
import { body } from "../messaging/messaging-net.ts";

const bytes = (value: unknown) => Buffer.from(JSON.stringify(value));
const values = (payloads: readonly Uint8Array[]) =>
  payloads.flatMap(unpacked).map((payload) => JSON.parse(Buffer.from(payload).toString()));

test("any messages arrive as they were, in their order", async () => {
  await fc.assert(
    fc.property(fc.array(fc.string({ maxLength: 3_000, size: "max" })), (texts) => {
      expect(values(packed(texts.map(bytes)))).toEqual(texts);
    }),
  );
});

test("a dozen orders fit into one datagram", () => {
  const params = { ip: "10.0.0.1/24", nic: "eth0", more: "x".repeat(600) };
  const orders = Array.from({ length: 12 }, (_, i) => bytes({ resource: `r${i}`, params }));
  expect(packed(orders).map(({ length }) => length < 1_200)).toEqual([true]);
});

test("a message that is too large for a pack travels as it is", () => {
  const large = Buffer.alloc(MAX_PACK_BYTES, "1");
  expect(packed([large])[0] === large).toBe(true);
});

test.each([
  ["is not deflated", Buffer.of(0xff, 0xff)],
  ["ends within a length", deflateRawSync(Buffer.of(0, 0))],
  ["ends within a message", deflateRawSync(Buffer.of(0, 0, 0, 9, 1))],
  ["grows beyond the limit", deflateRawSync(Buffer.alloc(MAX_PACK_BYTES + 4))],
])("a pack that %s holds nothing", (_, rest) => {
  expect(unpacked(Buffer.concat([Buffer.of(0), rest]))).toHaveLength(0);
});

describe("the packer", () => {
  function packer() {
    const posted: MessagingCommand[] = [];
    const made = new MessagePacker((command) => posted.push(command));
    const up = { kind: "peer-up", incarnation: 1, at: 0 } as const;
    made.received([{ ...up, node: "new", advert: body({ readsPacks: true }) }]);
    const sendFive = (to: string) => {
      for (let i = 0; i < 5; i++) made.post({ kind: "send", to, payload: bytes(i) });
    };
    const payloads = () => posted.flatMap((each) => (each.kind === "send" ? [each.payload] : []));
    return { made, posted, sendFive, payloads };
  }

  test("sends the first message at once, and the others of that turn as one", async () => {
    const { sendFive, payloads } = packer();
    for (const before of [0, 2]) {
      sendFive("new");
      expect(payloads()).toHaveLength(before + 1);
      await nextTurn();
      expect(payloads()).toHaveLength(before + 2);
      expect(values(payloads().slice(before))).toEqual([0, 1, 2, 3, 4]);
    }
  });

  test("logs a pack that it cannot read", () => {
    const payload = Buffer.of(0, 0xff, 0xff);
    const event = { kind: "message", node: "new", incarnation: 1, payload, at: 0 } as const;
    expect(packer().made.received([event])).toMatchObject([
      { kind: "note", level: "error", event: "pack-damaged", fields: { node: "new" } },
    ]);
  });

  test("sends what it holds before the goodbye", () => {
    const { made, posted, sendFive } = packer();
    sendFive("new");
    made.post({ kind: "leave" });
    expect(posted.map(({ kind }) => kind)).toEqual(["send", "send", "leave"]);
  });
});
