import { expect, test } from "vitest";
import { parseDrbdStates } from "../../src/drbd/drbd-state.ts";
import { type KeeperPorts, RecordKeeper } from "../../src/drbd/record-keeper.ts";
import type { RecordRequest } from "../../src/model/agents/agent-record.ts";
import { events } from "./drbd-samples.ts";

const IN_SYNC = "Primary Connected UpToDate UpToDate";
const ALONE = "Primary Connecting UpToDate DUnknown";

/** node1 and its cluster. A record that ends with "!" is doubtful. */
function node1(record: string, kernel: string) {
  const world = {
    record,
    kernel,
    others: [{ name: "node2", role: "full", state: "online" }],
    /** Runs once, after the next read of the record or the kernel. */
    between: undefined as (() => Promise<unknown>) | undefined,
  };
  const interrupted = async <T>(result: T) => {
    const { between } = world;
    world.between = undefined;
    await between?.();
    return result;
  };
  const request = async (asked: RecordRequest) => {
    const [value, isOutdated] = [world.record.replace("!", ""), world.record.endsWith("!")];
    if (asked.swap === undefined) return await interrupted({ value, isOutdated, nodes: [] });
    if (asked.swap.expected !== value || (isOutdated && !asked.swap.isChoice))
      throw new Error("conflict");
    world.record = asked.swap.value;
    return {};
  };
  const readState = () => interrupted(parseDrbdStates(events(world.kernel))!.get("nfs"));
  const keeper = new RecordKeeper({ self: "node1", request, readState } as KeeperPorts, "nfs");
  const fencePeer = (host = "node2") =>
    keeper.fencePeer({ node: "node1", dc: "node1", nodes: world.others } as never, [host]);
  return { world, keeper, fencePeer };
}

test.each([
  ["3", ALONE, "marked", "4 node1"],
  ["3 node1", ALONE, "marked", "4 node1"],
  ["3", "Secondary Connecting Consistent DUnknown", "marked", "4 node1"],
  ["3!", ALONE, "wait"],
  ["", ALONE, "marked", "1 node1"],
  ["3 node2", ALONE, "refused"],
  ["3 node2", "Secondary Connecting UpToDate DUnknown", "refused"],
  ["3!", "Secondary Connecting Consistent DUnknown", "refused"],
  ["3 node1!", "Secondary Connecting Consistent DUnknown", "refused"],
  ["3!", "Secondary Connecting UpToDate DUnknown", "refused"],
  ["", "Secondary Connecting Consistent DUnknown", "refused"],
  ["3 ?", "Secondary Connecting Consistent DUnknown", "refused"],
  ["3", IN_SYNC, "wait"],
])('fence-peer with the record "%s" and %s: %s', async (record, kernel, outcome, next = record) => {
  const { world, fencePeer } = node1(record, kernel);
  expect(await fencePeer()).toMatchObject({ outcome });
  expect(world.record).toBe(next);
});

test.each([
  [{ state: "unclean" }, "node2", "wait"],
  [{ state: "unclean" }, "unknown-host", "wait"],
  [{ state: "unclean" }, "NODE3.example.org", "marked"],
  [{ state: "offline" }, "node2", "marked"],
  [{ state: "standby" }, "node2", "marked"],
])("fence-peer while node2 has %o and DRBD's peer is %s: %s", async (node2, host, outcome) => {
  const { world, fencePeer } = node1("3", ALONE);
  world.others = [
    { ...world.others[0]!, ...node2 },
    { ...world.others[0]!, name: "node3" },
  ];
  expect(await fencePeer(host)).toMatchObject({ outcome });
});

test.each(["4 node2", "3!"])(
  'fence-peer fails if the record becomes "%s" meanwhile',
  async (record) => {
    const { world, fencePeer } = node1("3", "Secondary Connecting Consistent DUnknown");
    world.between = async () => Object.assign(world, { record });
    await expect(fencePeer()).rejects.toThrow("conflict");
  },
);

test.each([
  ["3 node1", IN_SYNC, "4"],
  ["3!", IN_SYNC, "4"],
  ["", IN_SYNC, "1"],
  ["", "Secondary Connecting Consistent DUnknown", "1 ?"],
  ["3", IN_SYNC, "3"],
  ["3 node1", "Primary Connected UpToDate Inconsistent", "3 node1"],
  ["3 node2", "Secondary Connected UpToDate UpToDate", "3 node2"],
  ["3", "Primary Connected UpToDate Diskless", "4 node1"],
  ["3", "Secondary Connected UpToDate Diskless", "4 node1"],
  ["3", "Primary StandAlone UpToDate Outdated", "4 node1"],
  ["3", "Secondary Connecting UpToDate DUnknown", "3"],
  ["3", ALONE, "3"],
  ["3 node1!", "Secondary Connecting UpToDate Outdated", "3 node1!"],
  ["3!", "Secondary Connected UpToDate Diskless", "3!"],
  ["3!", "Secondary Connected UpToDate Inconsistent", "4 node1"],
  ["3 node1!", "Primary Connecting UpToDate Outdated", "4 node1"],
  ["1 ?", "Secondary Connecting UpToDate Outdated", "2 node1"],
  ["1 ?", "Secondary Connected UpToDate Diskless", "1 ?"],
])('the record "%s" with %s is reconciled to "%s"', async (record, kernel, next) => {
  const { world, keeper } = node1(record, kernel);
  await keeper.reconcile((await keeper.observe())!);
  expect(world.record).toBe(next);
});

test.each(["during", "after"])("a disconnect %s an observation keeps its mark", async (when) => {
  const { world, keeper, fencePeer } = node1("3 node1", IN_SYNC);
  const disconnect = () => {
    world.kernel = ALONE;
    return fencePeer();
  };
  if (when === "during") world.between = disconnect;
  const seen = await keeper.observe();
  if (when === "after") await disconnect();
  await keeper.reconcile(seen!).catch(() => undefined);
  expect(world.record).toBe("4 node1");
});
