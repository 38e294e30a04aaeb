import { chmodSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, describe, expect, test } from "vitest";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { Lab } from "../../src/tools/lab/lab.ts";
import { pidsIn, run, until } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { definition, log, NAMES, ONE_DUMMY, report, settled } from "../support/patient-lab.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

const GROUP = "239.255.77.1";
const PORT = "7700";
const THROWER = join(ROOT, "dist-test/support/frame-thrower.js");

const NOISE = join(ROOT, "dist-test/support/noise-thrower.js");
/** Datagrams a second. */
const NOISE_RATE = 10_000;

describe.skipIf(lacks(NAMESPACES))("bad input to real daemons", { timeout: 120_000 }, () => {
  let lab: Lab;
  afterEach(() => lab.close());

  test("bad frames are dropped and told of in a few lines; nobody is lost", async () => {
    const nodes = await started({ resources: ONE_DUMMY });
    const marks = nodes.map((node) => log(node).length);
    const { code, stdout } = await run("ip", [
      ...["netns", "exec", lab.clientNamespace, process.execPath, THROWER],
      ...["10.77.0.250", GROUP, PORT, "2500", ...NAMES.map((_, i) => `10.77.0.${i + 1}`)],
    ]);
    expect(code).toBe(0);
    const sent = JSON.parse(stdout) as Record<string, number>;
    for (const kind of ["replayed", "truncated", "altered", "otherKey", "noise", "largeNoise"]) {
      expect(sent[kind], kind).toBeGreaterThan(0);
    }
    await settled(nodes);
    for (const [i, node] of nodes.entries()) {
      const since = log(node).slice(marks[i]);
      expect(since).toContain('"event":"frames-dropped"');
      expect(since.split('"event":"frames-dropped"').length).toBeLessThan(20);
      expect(since).not.toContain('"event":"member-lost"');
    }
  });

  test("a cluster of another name on the same group and port is ignored", async () => {
    const nodes = await started({ resources: ONE_DUMMY, extra: ["stranger"] });
    const stranger = lab.node("stranger");
    const text = readFileSync(stranger.configFile, "utf8")
      .replace("cluster: real", "cluster: other")
      .replace(/nodes:[\s\S]*messaging/, "nodes: { stranger: 10.77.0.4 }\nmessaging");
    writeFileSync(stranger.configFile, text);
    stranger.start();
    await settled([stranger]);
    await until("the neighbour is noticed", async () =>
      nodes.every((node) => log(node).includes("another cluster uses the same group and port")),
    );
    await settled(nodes);
    expect((await report(stranger))?.nodes.map(({ name }) => name)).toEqual(["stranger"]);
    expect((await report(nodes[0]))?.nodes.map(({ name }) => name)).toEqual(NAMES);
    for (const node of nodes) expect(log(node)).not.toContain('"event":"member-lost"');
  });

  test("a second daemon of one name, at an address of its own: the first goes on, and status tells of the other", async () => {
    const resources = `${ONE_DUMMY}constraints: { location: [{ resource: work, node: node3, score: 100 }] }\n`;
    const nodes = await started({ resources, extra: ["double"] });
    const first = nodes[2] as LabNode;
    await until("the work is on node3", async () => activeDummies(first).length === 1);
    const double = lab.node("double");
    const text = readFileSync(double.configFile, "utf8");
    writeFileSync(double.configFile, text.replace("10.77.0.3", "10.77.0.4"));
    double.startAs("node3");
    for (const node of nodes) {
      const warning = await until("status tells of it", async () =>
        (await report(node))?.warnings.find(({ code }) => code === "HEARD_ELSEWHERE"),
      );
      expect(warning.message).toContain("calls itself node3 sends from 10.77.0.4:7700");
    }
    expect(first.isRunning).toBe(true);
    expect(activeDummies(first)).toHaveLength(1);
    expect(activeDummies(double)).toEqual([]);
    for (const node of nodes) expect(log(node)).not.toContain('"event":"member-lost"');
  });

  test("a daemon under another node's name, on a host without its address: dead, it is no life of that node", async () => {
    const nodes = await started({ resources: ONE_DUMMY, extra: ["double"] });
    const double = lab.node("double");
    double.startAs("node3");
    await until("it says why it hears nobody", async () => log(double).includes("EADDRNOTAVAIL"));
    await until("it answers", async () => (await report(double)) !== undefined);
    await double.kill();
    // Its guardian has no more to do than that.
    await until("its guardian is gone", async () => pidsIn(double.namespace).length === 0);
    await settled(nodes);
    for (const node of nodes) expect(log(node)).not.toContain('"event":"member-lost"');
  });

  test("64 KB of noise, ten thousand times a second or as often as can be: told of in a line, nobody is lost, nothing moves", async () => {
    const nodes = await started({ resources: ONE_DUMMY });
    const marks = nodes.map((node) => log(node).length);
    const places = nodes.map(activeDummies);
    const target = nodes[0] as LabNode;
    // A datagram in one packet: cut into 45, a sender does not get to half of that rate.
    lab.setMtu(65_535);
    const { code, stdout } = await run("ip", [
      ...["netns", "exec", lab.clientNamespace, process.execPath, NOISE],
      ...["10.77.0.250", PORT, String(NOISE_RATE), "4000", "10.77.0.1"],
    ]);
    expect(code).toBe(0);
    const { sent, ms } = JSON.parse(stdout) as { sent: number; ms: number };
    const rate = Math.round((sent / ms) * 1000);
    const short = rate < NOISE_RATE * 0.95 ? ": LESS THAN WANTED, this machine sends no more" : "";
    console.log(`noise of 64 KB: ${rate} of ${NOISE_RATE} a second${short}`);
    await settled(nodes);
    for (const [i, node] of nodes.entries()) {
      expect(log(node).slice(marks[i])).not.toMatch(/"event":"(member-lost|plan)"/);
      expect(activeDummies(node)).toEqual(places[i]);
    }
    const said = log(target).slice(marks[0]);
    expect(said).toContain("datagrams that are not paceline frames arrive on the cluster's port");
    expect(said.split('"event":"frames-dropped"').length).toBe(2);
  });

  test("agents that vanish, hang, die, cannot run or never stop talking: a plain reason each", async () => {
    const nodes = await started({
      resources: `${ONE_DUMMY}  gone: { agent: "ocf:paceline:vanisher", operations: { monitor: { interval: 1s } } }
  stuck: { agent: dummy, params: { hang: start }, operations: { start: { timeout: 1s } } }
  killed: { agent: "ocf:paceline:dier" }
  deaf: { agent: "ocf:paceline:not-executable" }
  chatty: { agent: "ocf:paceline:talker" }
`,
      agents: {
        vanisher: agent('start) rm -f "$0"; exit 0 ;; monitor) exit 7 ;;'),
        dier: agent("start) exit 137 ;; monitor) exit 7 ;;"),
        "not-executable": agent("monitor) exit 7 ;;"),
        talker: agent(
          "start) head -c 5000000 /dev/zero | tr '\\0' x; echo 'ocf-exit-reason:all said' >&2; exit 1 ;; monitor) exit 7 ;;",
        ),
      },
      wait: false,
    });
    const reasons: Record<string, RegExp> = {
      gone: /not installed|no longer exists/i,
      stuck: /timed out|did not end within/i,
      killed: /signal 9|137/,
      deaf: /not executable|permission|insufficient/i,
      chatty: /all said/,
    };
    for (const [resource, reason] of Object.entries(reasons)) {
      await until(`the failure of ${resource} is reported`, async () => {
        const failures = (await report(nodes[0]))?.failures ?? [];
        return failures.some((failure) => {
          const text = `${failure.result} ${failure.exitReason ?? ""}`;
          return failure.resource === resource && reason.test(text);
        });
      });
    }
    await until("what is sound runs, and nobody is lost", async () => {
      const now = await report(nodes[0]);
      const work = now?.resources.find(({ id }) => id === "work");
      return work?.role === "Started" && now?.nodes.every(({ state }) => state === "online");
    });
    for (const node of nodes) expect(log(node)).not.toContain('"event":"member-lost"');
  });

  async function started(options: {
    resources: string;
    extra?: string[];
    agents?: Record<string, string>;
    wait?: boolean;
  }): Promise<LabNode[]> {
    lab = new Lab({
      nodes: [...NAMES, ...(options.extra ?? [])],
      definition: definition(options.resources),
      withAgents: options.agents !== undefined,
    });
    for (const [name, text] of Object.entries(options.agents ?? {})) {
      const file = join(lab.agentDir, name);
      writeFileSync(file, text);
      chmodSync(file, name === "not-executable" ? 0o644 : 0o755);
    }
    const nodes = NAMES.map((name) => lab.node(name));
    for (const node of nodes) node.start();
    if (options.wait !== false) await settled(nodes);
    return nodes;
  }
});

/** A shell agent with these cases beside its meta-data. */
function agent(cases: string): string {
  return `#!/bin/sh
case "$1" in
meta-data) echo '<resource-agent name="x" version="1"><version>1.1</version><parameters/><actions><action name="start" timeout="20s"/><action name="stop" timeout="20s"/><action name="monitor" timeout="20s" interval="10s"/></actions></resource-agent>' ;;
${cases}
esac
`;
}

/** State files of dummies that run on a node. */
function activeDummies(node: LabNode): string[] {
  return readdirSync(node.agentRunDir).filter((name) => name.startsWith("paceline-dummy-"));
}
