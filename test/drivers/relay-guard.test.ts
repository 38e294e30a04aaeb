import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { eventsOf } from "../../src/drivers/mysql/host/relay-events.ts";
import { guardRelayLog } from "../../src/drivers/mysql/server/relay-guard.ts";

function event(type: number) {
  const bytes = Buffer.alloc(40);
  bytes[4] = type;
  bytes.writeUInt32LE(bytes.length, 9);
  return bytes;
}

const [format, previous, rotate, gtid, query, rows, xid] = [15, 35, 4, 33, 2, 30, 16].map(event);
const plain = (...events: (Buffer | undefined)[]) =>
  Buffer.concat([Buffer.from("\xfebin", "latin1"), format!, previous!, ...(events as Buffer[])]);
const WHOLE = plain(rotate, format, gtid, query, rows, xid);
const BEGUN = plain(gtid, query, rotate);
const CONTINUED = plain(format, rows, xid, gtid, query, rows, xid);

/** Runs the guard, and returns the paths that the index then lists. */
function guard(files: Buffer[], indexName = "index") {
  const data = mkdtempSync(join(tmpdir(), "relay-"));
  onTestFinished(() => rmSync(data, { recursive: true }));
  const names = files.map((content, index) => {
    writeFileSync(join(data, `paceline-relay.00000${index + 1}`), content);
    return `./paceline-relay.00000${index + 1}\n`;
  });
  const index = join(data, `paceline-relay.${indexName}`);
  writeFileSync(index, names.join(""));
  guardRelayLog(data);
  return readFileSync(index, "utf8")
    .split("\n")
    .slice(0, -1)
    .map((name) => join(data, name));
}

test.for<[string, Buffer[]]>([
  ["no file", []],
  ["whole transactions", [WHOLE, WHOLE]],
  ["half a transaction at its end", [WHOLE, BEGUN, plain()]],
  ["an empty file", [WHOLE, Buffer.alloc(0)]],
])("leaves a relay log with %s to the server", ([, files]) => {
  expect(guard(files)).toHaveLength(files.length);
});

test.for<[string, Buffer[]]>([
  ["the last file continues a transaction", [BEGUN, CONTINUED]],
  ["an earlier file continues a transaction", [BEGUN, CONTINUED, plain(gtid)]],
  ["the files are encrypted", [Buffer.from("\xfdbin and the rest", "latin1")]],
])("appends a file with a rotate event if %s", ([, files]) => {
  const paths = guard(files);
  expect(paths.slice(0, -1).map((path) => readFileSync(path))).toEqual(files);
  expect([...eventsOf(paths.at(-1)!)].map(({ type }) => type)).toEqual([4]);
});

test("removes a torn event, as the server would have done", () => {
  const [, last] = guard([BEGUN, Buffer.concat([CONTINUED, gtid!.subarray(0, 25)])]);
  expect(statSync(last!).size).toBe(CONTINUED.length);
});

test("uses the index that an interrupted rotation has left", () => {
  expect(guard([BEGUN, CONTINUED], "index_crash_safe")).toHaveLength(3);
});
