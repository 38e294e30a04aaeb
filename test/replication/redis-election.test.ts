import { expect, test } from "vitest";
import { elect } from "../../src/replication/redis/redis-election.ts";
import { parseRedisRecord } from "../../src/replication/redis/redis-record.ts";
import { parseRedisReport } from "../../src/replication/redis/redis-reports.ts";

const RUN = "000000000001";
/** The latest history is `f2`, and the floor 100. `a` is the primary, `b` a member, and `c` is not recorded. */
const RECORD = parseRedisRecord(`7 f2,f1 100 a=${RUN} b=${RUN}`)!;
const EMPTY = "outside - - 0";

/** The election as `b` sees it. Each vote is `STANDING HISTORY OFFSET KEYS`. */
function electFrom(votes: string[], record = RECORD) {
  const peers = ["a", "b", "c"].map((name, index) => ({
    name,
    address: name,
    report: parseRedisReport(`${RUN} detached ${record.serial} ${votes[index]}`),
  }));
  return elect({ resource: "db", self: "b", record, isOutdated: false, peers }, false);
}

test.each([
  ["a primary whose promotion was recorded late", ["intact f1 - 1", "intact f1 90 2", EMPTY], "a"],
  ["the primary's file after a blackout", ["crashed f2 - 1", "crashed f2 - 2", EMPTY], "a"],
  ["the newest snapshot", ["crashed f2 50 2", "crashed f2 60 1", "outside f2 55 2"], "b"],
  ["a snapshot over one without a history", ["crashed - - 2", "crashed f2 60 1", EMPTY], "b"],
  ["a member over an earlier history", [EMPTY, "synced f2 - 1", "outside f1 500 2"], "b"],
  ["the only copy that is left", [EMPTY, EMPTY, "outside - - 1"], "c"],
])("Redis elects %s", (_, votes, winner) => {
  expect(electFrom(votes)).toEqual({ elected: [winner] });
});

test.each([
  ["an intact member below the floor", ["crashed f2 - 1", "intact f2 90 1", EMPTY]],
  ["a member that may not have reached the floor", [EMPTY, "synced f2 - 1", "outside f2 90 1"]],
  ["a member that has lost its note", [EMPTY, "outside - - 1", "outside f2 100 1"]],
  ["members that crashed before their first note", [EMPTY, "outside - - 1", "outside - - 2"]],
  ["a member whose note may be outdated", [EMPTY, "synced f1 - 1", "outside f2 100 1"]],
])("Redis needs --accept-loss with %s", (_, votes) => {
  expect(electFrom(votes)).toMatchObject({ elected: [], choice: "loss" });
});

test("Redis needs no --accept-loss to choose among unrelated data before its first primary", () => {
  const votes = [EMPTY, "outside - - 1", "outside - - 2"];
  expect(electFrom(votes, parseRedisRecord("")!)).toMatchObject({ elected: [], choice: "first" });
});
