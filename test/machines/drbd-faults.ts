import { expect, test } from "vitest";
import { SeededRandom } from "../../src/core/random.ts";
import { cutReplication, loseLinkThenPrimary, setUpDrbd, testDisks } from "./drbd-pair.ts";
import { FAULTS, type MachineEvent, PLANNED_WORK, survive } from "./lab/machine-events.ts";
import { eventually } from "./lab/machine-lab.ts";

const SEED = Number(process.env["PACELINE_SEED"] ?? 1);

const ON_EITHER: Record<string, MachineEvent> = {
  ...PLANNED_WORK,
  ...FAULTS,
  "a detached disk": async (pair, node, peer) => {
    await node.sh("drbdadm detach nfs");
    await pair.reports(peer, /detached its disk/);
    await pair.serves(peer);
    await node.sh("drbdadm attach nfs");
  },
  "drbdadm disconnect": async (pair, node, peer) => {
    await node.sh("drbdadm disconnect nfs");
    await pair.reports(peer, /drbdadm connect nfs/);
    await node.sh("drbdadm connect nfs");
  },
  "a crash of the daemon": async (pair, node, peer) => {
    const incarnation = async () => (await pair.status(peer)).nodes[node.number - 1]!.incarnation;
    const before = await incarnation();
    await node.sh("systemctl kill --kill-whom=main --signal=KILL paceline");
    await eventually(async () => expect(await incarnation()).toBeGreaterThan(before!));
  },
};

const ON_PRIMARY: Record<string, MachineEvent> = {
  "a cut of the replication link": async (pair, primary) => {
    await cutReplication(pair, primary);
    pair.setSplit(false);
  },
  "a cut of the replication link, then a power cut": loseLinkThenPrimary,
};

const KINDS = [
  ...Object.entries({ ...ON_EITHER, ...ON_PRIMARY }).map(([name, event]) => ({
    name,
    event,
    role: "primary",
  })),
  ...Object.entries(ON_EITHER).map(([name, event]) => ({ name, event, role: "secondary" })),
];

const random = new SeededRandom(SEED);
const shuffled = () =>
  KINDS.map((kind) => ({ ...kind, rank: random.next() })).sort((a, b) => a.rank - b.rank);

/** Every kind occurs at least once. */
const DRAWN = [...shuffled(), ...shuffled()].slice(0, 30);

/** Defines the tests for a range of the faults. Two files share them, so that they run in parallel. */
export function testFaults(first: number, last: number): void {
  const pair = setUpDrbd();
  for (let number = first; number <= last; number++) {
    const { name, event, role } = DRAWN[number - 1]!;
    test(`seed ${SEED}, fault ${number}: ${name} (${role})`, async () => {
      const splitBrains = () => pair.nodes.map((node) => node.console.match(/.*Split-Brain.*/g));
      const before = splitBrains();
      await survive(pair, event, role === "primary" ? pair.active : pair.peerOf(pair.active));
      expect(splitBrains()).toEqual(before);
    });
  }
  testDisks(pair);
}
