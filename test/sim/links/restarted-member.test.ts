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

describe("a witness whose daemon has crashed while a node waits to join", () => {
  /** The new daemon hears the server `lateMs` after the waiting node. */
  function crash(site: Site, awayMs: number, lateMs: number): void {
    const { cluster, dc, server } = site;
    dc.crashDaemon();
    cluster.runFor(awayMs);
    if (lateMs > 0) site.cut(dc, [server]);
    dc.startDaemon();
    cluster.runFor(lateMs);
    site.mend(dc, [server]);
    cluster.runFor(20_000);
  }

  test.each([50, 700, 2_000])("keeps the server, which it hears %i ms late", (lateMs) => {
    const site = withWaitingNode();
    const { dc, server, losses, starts, owners, membersOf } = site;
    crash(site, 500, lateMs);
    expect({ losses, starts }).toEqual({ losses: [], starts: [] });
    expect(owners()).toEqual([server.name]);
    expect(membersOf(dc)).toEqual([dc.name, server.name]);
  });

  test("does not fence a server that keeps its resource under `freeze`, without a grace period", () => {
    const site = withWaitingNode({ policy: "freeze", moreProperties: ", grace-period: 0" });
    const { server, losses, starts, owners } = site;
    crash(site, 3_000, 0);
    expect({ losses, starts }).toEqual({ losses: [], starts: [] });
    expect(owners()).toEqual([server.name]);
  });

  test("does not fence a former server that has stopped its resource, without a grace period", () => {
    const site = withWaitingNode({ moreProperties: ", grace-period: 0" });
    crash(site, 3_000, 0);
    expect(site.losses).toEqual([]);
    expect(site.owners()).toHaveLength(1);
  });
});
