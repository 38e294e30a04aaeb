import { expect, test } from "vitest";
import { RECORD_PREFIX } from "../../src/cib/agent-records.ts";
import { applyCommand, emptyCib } from "../../src/cib/apply-command.ts";
import { loadDefinition } from "../../src/config/load-definition.ts";
import { RecordRequests } from "../../src/controller/requests/record-requests.ts";
import type { CibCommand, CibResult } from "../../src/model/cluster/cib.ts";

const TEXT = `cluster: records
nodes: { a: 10.0.0.1, b: 10.0.0.2, w: { addresses: [10.0.0.3], role: witness } }
`;

function dc(quorate = true) {
  let cib = emptyCib();
  const log: [CibCommand, (result: CibResult) => void][] = [];
  const replies: unknown[] = [];
  const records = new RecordRequests({
    quorate,
    cib: () => cib,
    definition: () => loadDefinition(TEXT).definition!,
    propose: (command, done) => log.push([command, done]),
    attributesOf: (node) => (node === "a" ? { report: "ready" } : undefined),
  });
  const swap = (expected: string, value: string) =>
    records.handle({ method: "record", name: "db", swap: { expected, value } }, (reply) =>
      replies.push(reply.ok || reply.code),
    );
  /** Commits all proposals, and returns the record. */
  const commit = () => {
    for (let next = log.shift(); next !== undefined; next = log.shift()) {
      const applied = applyCommand(cib, cib.index + 1, next[0]);
      cib = applied.cib;
      next[1](applied.result);
    }
    return cib.attributes?.[0]?.value;
  };
  return { records, log, replies, swap, commit };
}

test("only one of two concurrent swaps succeeds", () => {
  const { swap, commit, replies } = dc();
  swap("", "first");
  swap("", "second");
  expect(commit()).toBe("first");
  expect(replies).toEqual([true, "VERSION_CONFLICT"]);
});

test("a confirmation waits for a quorum, and sees changes that were still uncommitted", () => {
  const { swap, commit, replies, log } = dc();
  log.push([{ kind: "set-attribute", name: `${RECORD_PREFIX}db`, value: "late" }, () => undefined]);
  swap("", "");
  expect(replies).toEqual([]);
  commit();
  expect(replies).toEqual(["VERSION_CONFLICT"]);
});

test("a former DC does not complete a swap", () => {
  const { records, swap, commit, replies } = dc();
  swap("", "first");
  records.close();
  expect(commit()).toBeUndefined();
  expect(replies).toEqual(["NOT_COMMITTED"]);
});

test("without quorum, a record can be read but not confirmed", () => {
  const { records, swap, replies } = dc(false);
  swap("", "");
  records.handle({ method: "record", name: "db", attribute: "report" }, (each) =>
    replies.push(each),
  );
  const nodes = [
    { name: "a", addresses: ["10.0.0.1"], isOnline: true, value: "ready" },
    { name: "b", addresses: ["10.0.0.2"], isOnline: false, value: "" },
  ];
  expect(replies).toEqual(["NOT_QUORATE", { ok: true, result: { value: "", nodes } }]);
});
