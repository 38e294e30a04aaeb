import { describe, expect, test } from "vitest";
import type { SimulatedHost } from "../simulated-host.ts";
import { LASTING_MS, withWaitingNode } from "./link-scenario.ts";

type Site = ReturnType<typeof withWaitingNode>;

describe("a member whose daemon has restarted", () => {
  /** Runs until the old daemon has ended, calls `meanwhile`, and runs until the new one has started. */
  function restart({ cluster }: Site, host: SimulatedHost, meanwhile: () => void): void {
    host.upgradeDaemon(500);
    expect(cluster.runUntil(() => host.daemon === undefined, 2_000, 1)).toBe(true);
    meanwhile();
    expect(cluster.runUntil(() => host.daemon !== undefined, 2_000, 1)).toBe(true);
  }

  test("does not admit a waiting node that it hears first", () => {
    const site = withWaitingNode({ moreProperties: ", grace-period: 0" });
    const { cluster, dc, server, other, losses, starts, membersOf } = site;
    const members = membersOf(dc);
    restart(site, dc, () => site.cut(dc, [server]));
    const isAdmitted = () =>
      membersOf(dc)!.includes(other.name) || membersOf(other)!.includes(dc.name);
    expect(cluster.runUntil(isAdmitted, 100, 1)).toBe(false);
    site.mend(dc, [server]);
    expect(cluster.runUntil(isAdmitted, 10_000, 10)).toBe(false);
    expect({ losses, starts }).toEqual({ losses: [], starts: [] });
    expect(membersOf(dc)).toEqual(members);
  });

  test.each([
    { fencing: "device", service: "single" },
    { fencing: "none", service: "address" },
  ] as const)(
    "admits the waiting node, and keeps its $service resource, if the other member has died",
    (setup) => {
      const cuts = [
        [0, 2],
        [2, 0],
      ] as const;
      const site = withWaitingNode({ ...setup, cuts, witness: "none" });
      const { cluster, dc, server, other, losses, starts, owners, membersOf } = site;
      restart(site, server, () => dc.powerOff());
      expect(cluster.runUntil(() => membersOf(server)!.includes(other.name), 7_000)).toBe(true);
      cluster.runFor(LASTING_MS);
      expect({ losses, starts }).toEqual({ losses: [dc.name], starts: [] });
      expect(owners()).toEqual([server.name]);
    },
  );
});
