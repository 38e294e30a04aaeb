import { describe, expect, onTestFinished, test } from "vitest";
import { SeededRandom } from "../../src/core/random.ts";
import { pidsIn } from "../../src/tools/lab/lab-commands.ts";
import { runDrill } from "../drills/drill.ts";
import { showEvidence } from "../drills/drill-evidence.ts";
import { LASTING_KINDS, OPERATOR_KINDS, SAFETY_KINDS } from "../drills/drill-kinds.ts";
import { LastingCluster } from "../drills/safety/lasting-cluster.ts";
import { MachineRoom } from "../drills/safety/machine-room.ts";
import { OperatedCluster } from "../drills/safety/operated-cluster.ts";
import { SafetyCluster } from "../drills/safety/safety-cluster.ts";
import { safetyDefinition } from "../drills/safety/safety-definition.ts";
import { FAULTS } from "../drills/safety/safety-faults.ts";
import { BRIDGE_FILTER, LOOP_DEVICES, lacks, NAMESPACES } from "../support/prerequisites.ts";
import { GIT_HISTORY } from "../support/released-build.ts";

const NEEDS = [NAMESPACES, BRIDGE_FILTER, LOOP_DEVICES, GIT_HISTORY, "mkfs.ext4", "curl", "perl"];

describe.skipIf(lacks(...NEEDS))("the safety checker", { timeout: 400_000 }, () => {
  test.each(SAFETY_KINDS.map((kind, index) => ({ kind, seed: 6 + index })))(
    "$kind.name has one writer, loses no change, and recovers",
    async ({ kind, seed }) => {
      const { problems, evidence, counts } = await runDrill({ kind, seed, rounds: 1 });
      expect(problems, showEvidence(evidence)).toEqual([]);
      expect(counts["faults"]).toBe(3);
    },
  );

  test("the operator takes two nodes through an outage that sets a change aside", async () => {
    const cluster = new OperatedCluster(OPERATOR_KINDS[0]!, 1);
    onTestFinished(() => cluster.close());
    await cluster.start();
    await cluster.play([
      { kind: "shutdown", node: "node2", linkDownMs: 0 },
      { kind: "edit", node: "node1", linkDownMs: 0, pauseMs: 0 },
      { kind: "power-cut", node: "node1", linkDownMs: 0, pauseMs: 0 },
      { kind: "boot", node: "node2", linkDownMs: 0 },
      { kind: "boot", node: "node1", linkDownMs: 6_000, pauseMs: 0 },
    ]);
    expect(Object.keys(cluster.counts), showEvidence(cluster.records())).toEqual(
      expect.arrayContaining([
        "advised fence confirm",
        "advised node acknowledge",
        "operations checked for order",
      ]),
    );
  });

  test("exit codes and closing sentences agree with what the machines did", async () => {
    const cluster = new OperatedCluster(OPERATOR_KINDS[0]!, 1);
    onTestFinished(() => cluster.close());
    await cluster.start();
    await cluster.runCommands(8);
    expect(cluster.counts["claims checked"], showEvidence(cluster.records())).toBeGreaterThan(4);
  });

  test("service resumes while its holder is isolated, after one fencing and one move", async () => {
    const cluster = new LastingCluster(LASTING_KINDS[0]!);
    onTestFinished(() => cluster.close());
    await cluster.start();
    const isolation = { name: "isolation", target: "holder", event: "none", seed: 1 } as const;
    expect((await cluster.play(isolation)).meanwhile).toMatch(/^fencings 1, moves 1,/);
  });

  async function started(options = {}) {
    const cluster = new SafetyCluster({ ...SAFETY_KINDS[0]!, ...options });
    onTestFinished(() => cluster.close());
    await cluster.start();
    return cluster;
  }

  test("an outage behind a failing fence device has an open incident", async () => {
    const cluster = await started();
    const lasting = { target: "holder", ms: 21_000, seed: 1 };
    await cluster.play(
      [
        { name: "device-fails", ...lasting },
        { name: "power-cut", ...lasting },
      ],
      0,
    );
    expect(cluster.counts["lasting outages"]).toBeGreaterThan(0);
  });

  test("a blackout does not freeze a command for a machine that is already off", async () => {
    const kind = SAFETY_KINDS[0]!;
    const room = new MachineRoom(kind, (lab) => safetyDefinition(kind, lab, "0"));
    onTestFinished(() => room.close());
    const machine = room.machines[0]!;
    const commandPids = () => pidsIn(machine.node.namespace);
    const command = machine.node.exec("sleep", "infinity");
    await expect.poll(commandPids).toHaveLength(1);
    await FAULTS.blackout({
      room,
      machine,
      ms: 100,
      random: new SeededRandom(1),
      damaged: new Set(),
    });
    // A stopped process does not act on SIGTERM.
    process.kill(commandPids()[0]!, "SIGTERM");
    await expect.poll(commandPids).toEqual([]);
    await command;
  });

  test("finds two writers behind a fence device that lies", async () => {
    const cluster = await started({ lyingDevices: true });
    const freeze = { name: "frozen-machine", target: "holder", ms: 15_000, seed: 1 } as const;
    await expect(cluster.play([freeze], 0)).rejects.toThrow(
      /^two writers of db: node\d and node\d/,
    );
  });

  test("finds a setting that differs from the one its client remembers", async () => {
    const cluster = await started();
    expect(await cluster.nodes[0]!.paceline("resource", "stop", "job")).toMatchObject({ code: 0 });
    const harmless = { name: "device-fails", target: "dc", ms: 0, seed: 1 } as const;
    await expect(cluster.play([harmless], 0)).rejects.toThrow(
      'an acknowledged change is lost: job is "stop", not "start"',
    );
  });
});
