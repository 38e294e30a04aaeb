import { expect, test } from "vitest";
import { LocalRecords } from "../../src/lrm/local-records.ts";

test("of attributes that are set together, the warning names each that finds no room", () => {
  const records = new LocalRecords({
    ...{ node: "node1", incarnation: 1, wallClock: () => 0, attributesMax: 2 },
    environment: {} as never,
  });
  const changes = ["a", "b", "c", "d"].map((name) => ({ name, value: "1" }));
  expect(records.takeOver({ kind: "set-attributes", changes })).toMatchObject({
    event: "attributes-full",
    message:
      "there is no room for c, d: a node has 2 attributes at most; remove those that are not needed",
  });
  expect(records.status([]).attributes).toEqual({ a: "1", b: "1" });
});
