import { describe, expect, test } from "vitest";
import { AT_HOME, running, WEB } from "./commanded-cluster.ts";

describe("--dry-run", () => {
  test("of a drain says what the cluster may not move", async () => {
    const { run } = await running(2);
    await run("resource unmanage web --wait");
    expect((await run("node drain node1 --dry-run")).err).toMatch(/the drain would fail.* web /);
  });

  test.each([
    ["node standby node1", "node1 → node2"],
    ["node drain node1", "node1 → node2"],
    ["node online node3", "node3 is no longer in standby"],
    ["node maintenance node1", "node1 is in maintenance"],
    ["node fence node1", "node1 → node2"],
    ["resource migrate web", "node1 → node2"],
    ["resource ban web", "node1 → node2"],
    ["resource clear job", "node2 → node1"],
    ["resource stop web", "stop"],
    ["resource restart web", "stop"],
    ["resource unmanage web", "web is unmanaged"],
    ["resource maintenance web", "web is in maintenance"],
    ["resource cleanup web", "probed again"],
    ["resource fail web", "counts as failed"],
    ["resource trace web on", "web"],
    ["fence off node1", "node1 → node2"],
    ["drill web", "node1 → node2"],
  ])("%s shows its plan and changes nothing", async (command, shown) => {
    shared ??= prepared();
    const { run, state } = await shared;
    const before = await state();
    const { exit, out, err } = await run(`${command} --dry-run`);
    expect(out + err).toContain(shown);
    expect([exit, out]).toEqual([0, expect.stringMatching(/^Dry run: nothing was changed/)]);
    expect(JSON.parse((await run(`${command} --dry-run --json`)).out)).toMatchObject({
      dryRun: true,
    });
    expect(await state()).toEqual(before);
  });

  test("is refused like the command, if the status shows why", async () => {
    const { run, cluster } = await running(3, {
      fencing: "",
      properties: "fencing-enabled: false, no-quorum-policy: freeze",
      location: AT_HOME.replace("node1", "node3"),
    });
    const refusedAlike = async (command: string, code: string) => {
      const [dry, real] = [await run(`${command} --dry-run`), await run(command)];
      for (const { err } of [dry, real]) expect.soft(err, command).toContain(`[${code}]`);
      expect.soft(dry.exit, command).toBe(real.exit);
    };
    await refusedAlike("node recover --yes", "NOT_WAITING");
    await refusedAlike("node choose-state node1 --yes", "NOT_WAITING");
    await refusedAlike("node acknowledge node1", "NOT_WAITING");
    await refusedAlike("node fence node1 --yes", "NO_FENCING");
    await refusedAlike("fence on node1", "NO_FENCING");
    await refusedAlike("fence confirm node1 --yes", "NODE_ALIVE");
    for (const node of ["node1", "node2"]) cluster.host(node).powerOff();
    cluster.runFor(20_000);
    expect((await run("fence confirm node1 --dry-run")).out).toContain("counts as off");
    for (const command of ["resource restart web", "resource fail web", "node acknowledge node1"])
      await refusedAlike(command, "NOT_QUORATE");
  });

  let shared: ReturnType<typeof prepared> | undefined;

  async function prepared() {
    const { run, cluster } = await running(3, {
      resources: `${WEB}${WEB.replace("web", "job")}`,
      location: `${AT_HOME}, ${AT_HOME.replace("web", "job")}`,
    });
    await run("node standby node3 --wait");
    await run("resource migrate job node2 --wait");
    const state = async () => {
      cluster.runFor(1_000);
      return (await run("history --json")).out;
    };
    return { run, state };
  }
});
