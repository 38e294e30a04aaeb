import { describe, expect, test } from "vitest";
import { AT_HOME, DEPENDENT, running, WEB } from "./commanded-cluster.ts";

describe("a command that would stop a service", () => {
  test("a move is refused, unless it is forced", async () => {
    const { run, places } = await running(2, DEPENDENT);
    const refused = await run("resource migrate web node2");
    expect(refused.err).toContain("if web moved, job would run nowhere");
    expect([refused.exit, places("job")]).toEqual([1, ["node1"]]);
    expect((await run("resource migrate web node2 --force --wait")).exit).toBe(0);
    expect([places(), places("job")]).toEqual([["node2"], []]);
  });

  test.each(["node standby node1", "resource ban web", "resource stop web"])(
    "%s asks on a terminal, and only warns in a script",
    async (command) => {
      const { run, places, overrides } = await running(2, DEPENDENT);
      const declined = await run(command, "n");
      expect(declined.questions).toEqual(["job would run nowhere. Continue? [y/N] "]);
      expect([declined.exit, overrides()]).toEqual([1, []]);
      const scripted = await run(`${command} --wait`);
      expect(scripted.err).toBe("warning: job would run nowhere\n");
      expect([scripted.exit, places("job")]).toEqual([0, []]);
    },
  );

  test.each(["resource stop job", "node standby node2", "node standby node1 --force"])(
    "%s does not ask",
    async (command) => {
      const { run } = await running(2, DEPENDENT);
      expect(await run(command, "n")).toMatchObject({ exit: 0, questions: [] });
    },
  );
});

test("a restart does not end an operator's stop", async () => {
  const { run, places, overrides } = await running(2);
  await run("resource stop web --wait");
  expect(await run("resource restart web")).toMatchObject({
    exit: 1,
    err: expect.stringContaining("resource start web"),
  });
  expect([places(), overrides()]).toEqual([[], ["stop:web"]]);
});

describe("a resource that is kept stopped", () => {
  const STOPPED = {
    resources: "  web: { agent: dummy, meta: { target-role: Stopped } }\n",
    location: "{ resource: web, node: node2, score: -INFINITY }",
  };

  test("is named as what keeps its dependent from starting", async () => {
    const { run } = await running(2, {
      resources: `${WEB}  job: { agent: dummy }\n`,
      location: `${AT_HOME} ], order: [ { first: web, then: job }`,
    });
    await run("resource stop web --wait");
    expect((await run("status")).out).toMatch(
      /job does not run: it cannot start on node\d, because web cannot be started/,
    );
  });

  test("starts again after a stop by hand", async () => {
    const { run, places } = await running(2, STOPPED);
    for (const verb of ["start", "stop", "start"])
      expect((await run(`resource ${verb} web --wait`)).exit).toBe(0);
    expect(places()).toEqual(["node1"]);
  });

  test("starts again while a stop by hand is under way", async () => {
    const { run, places, cluster } = await running(2, STOPPED);
    await run("resource start web --wait");
    Object.assign(cluster.host("node1").world, { latencyMin: 3_000, latencyMean: 3_100 });
    await run("resource stop web");
    cluster.runFor(500);
    expect(places()).toEqual(["node1"]);
    expect((await run("resource start web --wait")).exit).toBe(0);
    expect(places()).toEqual(["node1"]);
  });

  test("stays stopped if the stop of its group is taken back while it is under way", async () => {
    const resources = `${WEB}${STOPPED.resources.replace("web", "job")}  both: { group: [web, job] }\n`;
    const { run, overrides, cluster } = await running(2, { resources });
    Object.assign(cluster.host("node1").world, { latencyMin: 3_000, latencyMean: 3_100 });
    await run("resource stop both");
    cluster.runFor(500);
    await run("resource start both");
    expect(overrides()).toEqual([]);
  });

  test("does not prevent a drain if it is pinned and was started by hand", async () => {
    const { run } = await running(2, STOPPED);
    await run("resource start web --wait");
    expect(await run("node drain node1")).toMatchObject({
      exit: 0,
      err: "warning: web would run nowhere\n",
    });
  });
});

test("the cause of an outage comes before its effect", async () => {
  const { run, cluster } = await running(3, { fencing: "", properties: "fencing-enabled: false" });
  for (const node of ["node1", "node2"]) await run(`resource ban web ${node} --wait`);
  await run("node standby node3 --wait");
  cluster.host("node1").powerOff();
  cluster.runFor(13_000);
  const { out } = await run("status");
  expect(out).toMatch(
    / no node may run web, so it does not run\n +- node3: the node is in standby/,
  );
  expect(out).toMatch(/! node1 is offline: not heard for 1\d s\n/);
});

test("the plan of a ticket's standby does not call it revoked", async () => {
  const location = `${AT_HOME} ], ticket: [ { ticket: main, resource: web }`;
  const { run } = await running(2, { location });
  await run("ticket grant main --yes --wait");
  expect((await run("ticket standby main")).out).toMatch(/stop +web .* ticket main is in standby/);
});
