import { expect, test } from "vitest";
import { hasMessageShape } from "../../src/controller/contracts/message-shape.ts";
import { Liveness } from "../../src/controller/fencing/liveness.ts";
import { RequestRouter } from "../../src/controller/requests/request-router.ts";
import type { ControlReply } from "../../src/model/reports/control.ts";

const STARTED_AT = Date.UTC(2027, 0, 1);

/** A daemon of node1 that has forwarded its first request to the DC, node2. */
function forwarding(incarnation: number) {
  const sent: { id: number }[] = [];
  const replies: ControlReply[] = [];
  const router = new RequestRouter({
    self: "node1",
    facts: { incarnation },
    coordinator: () => "node2",
    isEarlyFor: () => false,
    refusal: () => undefined,
    send: (_to: string, message: { id: number }) => sent.push(message),
  } as never);
  const request = { method: "config-apply", text: "", author: "op" } as const;
  router.step(0, { kind: "request", request, respond: (reply) => void replies.push(reply) });
  const answer = (id: number, version: number) =>
    router.step(1, { kind: "answer", from: "node2", id, reply: { ok: true, result: { version } } });
  return { ask: sent[0]!, replies, answer };
}

test("a restarted daemon ignores the answer to a request of its predecessor", () => {
  const before = forwarding(STARTED_AT);
  const { ask, replies, answer } = forwarding(STARTED_AT + 1);
  answer(before.ask.id, 1);
  expect(replies).toEqual([]);
  answer(ask.id, 2);
  expect(replies).toEqual([{ ok: true, result: { version: 2 } }]);
  expect(hasMessageShape(ask)).toBe(true);
});

test("the answer to a predecessor's challenge does not prove that a node is alive", () => {
  const [before, after] = [STARTED_AT, STARTED_AT + 1].map((incarnation) => {
    const sent: { id: number }[] = [];
    const incarnations = new Map([["node2", 7]]);
    const send = (_to: string, message: { id: number }) => sent.push(message);
    const node = { self: "node1", now: 0, incarnation, incarnations, send };
    const liveness = new Liveness({ ...node, members: () => incarnations } as never);
    liveness.challenge("node2", 0, () => undefined);
    liveness.reconcile();
    return { liveness, id: sent[0]!.id };
  });
  expect(after!.liveness.answered("node2", before!.id)).toBe(false);
  expect(after!.liveness.answered("node2", after!.id)).toBe(true);
});
