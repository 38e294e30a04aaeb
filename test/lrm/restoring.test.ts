import { describe, expect, test } from "vitest";
import { Bench } from "./bench.ts";

/** An active instance with a recurring monitor that has answered once. */
function active(): Bench {
  const bench = new Bench();
  bench.execute("start");
  bench.done("web.start", 0);
  bench.execute("monitor/10000");
  bench.done("web.monitor", 0);
  return bench;
}

const restore = { kind: "restore", resource: "web" } as const;

describe("an address that is put up again", () => {
  test("takes another start, of which nothing is recorded, and the monitor goes on", () => {
    const bench = active();
    const before = bench.manager.status();
    expect(bench.step(restore)).toEqual(["run web.start"]);
    expect(bench.step(restore)).toEqual([]);
    expect(bench.done("web.start", 1)).toEqual([]);
    const { history, attributes } = bench.manager.status();
    expect({ history, attributes }).toEqual({
      history: before.history,
      attributes: before.attributes,
    });
    expect(bench.pass(10_000)).toEqual(["run web.monitor"]);
  });

  test("a monitor that found it missing meanwhile is repeated, and has not failed", () => {
    const bench = active();
    bench.pass(10_000);
    expect(bench.step(restore)).toEqual([]);
    expect(bench.done("web.monitor", 7)).toEqual(["run web.start"]);
    expect(bench.done("web.start", 0)).toEqual(["run web.monitor"]);
    expect(bench.done("web.monitor", 0)).toEqual([]);
    expect(bench.manager.status().attributes).toEqual({});
  });

  test("once a probe has found it stopped, it is left to the next start", () => {
    const bench = active();
    bench.execute("monitor", { expectedRc: 7 });
    expect(bench.step(restore)).toEqual([]);
    expect(bench.done("web.monitor", 7)).not.toContain("run web.start");
    expect(bench.pass(1_000)).not.toContain("run web.start");
  });

  test("what is being stopped, or is not active, is left alone", () => {
    const bench = active();
    bench.execute("stop");
    expect(bench.step(restore)).toEqual([]);
    bench.done("web.stop", 0);
    expect(bench.step(restore)).toEqual([]);
  });
});

describe("a monitor that misses an address before the node has noticed", () => {
  const vip = { class: "ocf", provider: "paceline", type: "vip" };
  const theirs = { class: "ocf", provider: "heartbeat", type: "IPaddr2" };
  const one = { agent: vip, params: { ip: "fd78::100/64" } };
  const two = { agent: vip, params: { ip: "10.0.0.100/24 10.0.0.101/24" } };

  /** Its monitor is running for the second time. */
  function monitored(resource: object, isWatched = true): Bench {
    const environment = { ocfRoot: "/usr/lib/ocf", watchesLinks: () => isWatched };
    const bench = new Bench({ environment });
    bench.execute("start", resource);
    bench.done("web.start", 0);
    bench.execute("monitor/10000", resource);
    bench.done("web.monitor", 0);
    bench.pass(10_000);
    return bench;
  }

  test.each([
    ["its only one", one, 7],
    ["one of two", two, 1],
    ["that of IPaddr2", { agent: theirs, params: { ip: "10.0.0.100" } }, 7],
  ])("has not failed where %s is back a second later, each time", (_, resource, rc) => {
    const bench = monitored(resource);
    for (let times = 0; times < 2; times++) {
      expect(bench.done("web.monitor", rc)).toEqual([]);
      expect(bench.outputs).toMatchObject([{ level: "info", event: "operation-repeated" }]);
      expect(bench.step(restore)).toEqual(["run web.start"]);
      bench.done("web.start", 0);
      expect(bench.pass(1_000)).toEqual(["run web.monitor"]);
      expect(bench.done("web.monitor", 0)).toEqual([]);
      bench.pass(10_000);
    }
    expect(bench.attributes()).toEqual({});
  });

  test("has failed where it is still missing then, and is not repeated early again", () => {
    const bench = monitored(one);
    const failed = ["result web.monitor/10000 rc=7 status=0"];
    bench.done("web.monitor", 7);
    bench.pass(1_000);
    expect(bench.done("web.monitor", 7)).toEqual(failed);
    expect(bench.pass(9_999)).toEqual([]);
    bench.pass(1);
    expect(bench.done("web.monitor", 7)).toEqual(failed);
  });

  test.each([
    ["nobody watches the interfaces", one, 7, false],
    ["the resource has no address", {}, 7, true],
    ["the address is there, and something else is wrong", one, 1, true],
  ])("has failed at once where %s", (_, resource, rc, isWatched) => {
    expect(monitored(resource, isWatched).done("web.monitor", rc)).toEqual([
      `result web.monitor/10000 rc=${rc} status=0`,
    ]);
  });
});

describe("an address that is up though it was not started", () => {
  const doubt = { kind: "doubt", resource: "web" } as const;

  test("what is known of it is forgotten, so that the DC looks again; not how often it failed", () => {
    const bench = active();
    bench.pass(10_000);
    bench.done("web.monitor", 1);
    bench.execute("stop");
    bench.done("web.stop", 0);
    const failures = bench.attributes();
    bench.step(doubt);
    expect(bench.history()).toEqual([]);
    expect(bench.attributes()).toEqual(failures);
    expect(Object.keys(failures)).not.toEqual([]);
  });

  test("what was started here stays known", () => {
    const bench = active();
    const before = bench.history();
    bench.step(doubt);
    expect(bench.history()).toEqual(before);
  });
});
