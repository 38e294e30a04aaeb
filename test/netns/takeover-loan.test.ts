import { spawnSync } from "node:child_process";
import { expect, onTestFinished, test } from "vitest";
import { Lab } from "../../src/tools/lab/lab.ts";
import { until } from "../../src/tools/lab/lab-commands.ts";
import { formed } from "../support/formed-cluster.ts";
import { lacks, NAMESPACES, REAL_TIME } from "../support/prerequisites.ts";
import { realTimePriorityOf } from "../support/real-time.ts";

const definition = `cluster: loan
nodes: { node1: 10.77.0.1, node2: 10.77.0.2 }
messaging: { key-file: KEYFILE }
resources:
  vip: { agent: vip, params: { ip: 10.77.0.100/24 }, prefer: [node1] }
`;

/**
 * Halts the second process, and ends once the first is real-time (field 40 of proc(5)). It goes before the borrower,
 * so it cannot miss the loan.
 */
const WATCH = `kill "STOP", $ARGV[1];
until (do { open(my $stat, "<", "/proc/$ARGV[0]/stat") or die; (split " ", <$stat>)[39] }) {
  select(undef, undef, undef, 0.002);
}`;

test.skipIf(lacks(NAMESPACES, REAL_TIME))(
  "a daemon takes over with real-time priority, and gives it back",
  async () => {
    const lab = new Lab({ nodes: ["node1", "node2"], definition });
    onTestFinished(() => lab.close());
    const [holder, successor] = [lab.node("node1"), lab.node("node2")];
    for (const node of lab.nodes) node.start();
    await formed(lab.nodes);
    await until("node1 serves", () => holder.hasAddress("10.77.0.100"));
    await expect.poll(() => realTimePriorityOf(successor.pid)).toBe(0);

    const args = ["--rr", "5", "perl", "-e", WATCH, String(successor.pid), String(holder.pid)];
    expect(spawnSync("chrt", args, { timeout: 10_000 }).status).toBe(0);
    await until("node2 serves", () => successor.hasAddress("10.77.0.100"));
    await until("the loan has ended", async () => realTimePriorityOf(successor.pid) === 0);
  },
);
