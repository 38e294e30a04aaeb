import { expect } from "vitest";
import type { ControlReply, ControlRequest, FenceReport } from "../../src/model/reports/control.ts";
import type { Checker } from "./checkers/checker.ts";
import { bmcOf, type DeviceMood } from "./power-plant.ts";
import { profileOf, smallCluster, smallDefinition, statusOf } from "./small-cluster.ts";

export const WATCHDOG = "fencing-watchdog-timeout: 10s";

export interface WatchedSetup {
  readonly nodes?: number;
  readonly properties?: string;
  readonly quorum?: string;
  /** Lines under `fencing`; by default, a power device for each node. */
  readonly fencing?: string;
  /** node3 is a witness. */
  readonly hasWitness?: boolean;
}

/**
 * A settled cluster with a group of `r1` and `r2` on node1. Overlaps are not checked, so that tests can break the
 * premises of fencing. `acts` lists the starts, stops and power losses from then on.
 */
export function watchedCluster({ nodes = 3, quorum = "", hasWitness, ...setup }: WatchedSetup) {
  const acts: string[] = [];
  const watch: Checker = {
    name: "acts",
    onRun: ({ name }, { action, resource }) =>
      void (/start|stop/.test(action) && acts.push(`${action} ${resource} ${name}`)),
    onGuardianStop: ({ name }, { resource }) => void acts.push(`guardian ${resource} ${name}`),
    onPowerOff: ({ name }) => void acts.push(`off ${name}`),
  };
  const resources = `  r1: { agent: dummy, operations: { monitor: 1s } }
  r2: { agent: dummy }
  db: { group: [r1, r2], prefer: [node1] }\n`;
  const { cluster } = smallCluster(
    1,
    { ...profileOf("calm", nodes), overlapMaxMs: Number.POSITIVE_INFINITY },
    (names) =>
      `${smallDefinition(names, { resources, ...setup })}quorum: { ${quorum} }\n`.replace(
        "node3: 10.77.0.3",
        `node3: { addresses: [10.77.0.3], role: ${hasWitness ? "witness" : "full"} }`,
      ),
    { moreCheckers: [watch] },
  );
  cluster.startAll();
  cluster.runFor(8_000);
  expect(acts.splice(0)).toEqual(["start r1 node1", "start r2 node1"]);
  const ask = (on: string, request: ControlRequest): unknown => {
    const replies: ControlReply[] = [];
    cluster.host(on).request(request, (reply) => replies.push(reply));
    cluster.runUntil(() => replies.length > 0, 120_000, 1);
    return replies[0]?.ok ? replies[0].result : replies[0];
  };
  return {
    cluster,
    acts,
    ask,
    holder: cluster.host("node1"),
    /** Runs until an act matches, and fails if none does in time. */
    until(act: RegExp, withinMs: number): void {
      cluster.runUntil(() => acts.some((each) => act.test(each)), withinMs, 10);
      expect(acts).toContainEqual(expect.stringMatching(act));
    },
    fence: (action: "reboot" | "off" | "confirm", target = "node1", on = "node2") =>
      ask(on, { method: "fence", action, target, author: "alice" }) as FenceReport,
    setDevice: (mood: DeviceMood): void => cluster.power.setMood(bmcOf("node1"), mood),
    setMaintenance(isOn: boolean): void {
      const override = {
        id: "unmanage:db",
        kind: "unmanage",
        target: "db",
        author: "alice",
      } as const;
      ask(
        "node2",
        isOn
          ? { method: "override-set", override }
          : { method: "override-remove", ids: ["unmanage:db"] },
      );
      cluster.runFor(1_000);
    },
    leave(...names: string[]): void {
      const hosts = names.map((name) => cluster.host(name));
      for (const host of hosts) host.deliver({ kind: "shutdown", mode: "leave" });
      expect(cluster.runUntil(() => hosts.every(({ daemon }) => !daemon), 60_000)).toBe(true);
    },
    warning: (code: string) => statusOf(cluster).warnings.find((each) => each.code === code),
  };
}
