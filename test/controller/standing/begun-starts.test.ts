import { expect, test } from "vitest";
import { EventQueue } from "../../../src/controller/contracts/node-events.ts";
import {
  BegunStarts,
  beginFirstStart,
  beginRemainingStarts,
} from "../../../src/controller/standing/begun-starts.ts";

const ALLOWED_UNTIL = 1_000;

test.each([
  [ALLOWED_UNTIL - 1, ["b", "c"]],
  [ALLOWED_UNTIL, []],
])("the first start is begun alone; at %i ms follow %j", (now, following) => {
  const node = { now: 0, events: new EventQueue(1), clock: { wall: () => 0 } };
  const member = { term: 1, activeResources: () => ["active"] } as never;
  const begun = new BegunStarts();
  const asked = () => {
    const resources = [];
    for (let event = node.events.next(); event !== undefined; event = node.events.next()) {
      if (event.to === "lrm" && event.input.kind === "execute-all")
        resources.push(...event.input.requests.map(({ resource }) => resource));
    }
    return resources;
  };
  const starts = ["active", "a", "b", "c"].map((resource) => ({ resource, key: resource }));
  const due = { lost: "node2", starts, allowedUntil: ALLOWED_UNTIL } as never;
  beginFirstStart(node as never, member, begun, due, { down: () => undefined } as never);
  expect(asked()).toEqual(["a"]);
  node.now = now;
  beginRemainingStarts(node as never, member, begun);
  expect(asked()).toEqual(following);
  expect([...begun.starts.keys()]).toEqual(["a", ...following]);
});
