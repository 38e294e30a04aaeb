import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { reviewStop } from "../../src/cli/edit/local-service.ts";
import { runCli } from "../../src/cli/run-cli.ts";
import { connectControl } from "../../src/io/control/control-client.ts";
import { type ControlServer, startControlServer } from "../../src/io/control/control-server.ts";
import type { ControlReply, ControlRequest } from "../../src/model/reports/control.ts";
import { capture } from "../cli/captured-context.ts";
import { paceline } from "../cli/fake-daemon.ts";
import type { SimulatedCluster } from "./simulated-cluster.ts";
import { profileOf, smallCluster, smallDefinition } from "./small-cluster.ts";

/* The commands that change the definition, typed at a simulated cluster. */

const TEXT = smallDefinition(["node1", "node2", "node3"], {
  resources: "  db: { agent: dummy }\n  web: { agent: dummy }\n",
})
  .concat(`constraints:
  location: [{ resource: db, rule: "not_defined disk", score: -INFINITY }]
  colocation: [{ resource: web, with: db, score: INFINITY }]
`)
  .replace("node1: 10.77.0.1", "node1: { addresses: [10.77.0.1], attributes: { disk: ssd } }");

const BROKEN = TEXT.replace("not_defined disk", "not_defined tape");

let cluster: SimulatedCluster;
let server: ControlServer;
let dir: string;

function answer(request: ControlRequest): ControlReply {
  if (request.method === "check-resources") return { ok: true, result: [] };
  let reply: ControlReply | undefined;
  cluster.host("node1").request(request, (given) => {
    reply = given;
  });
  cluster.runUntil(() => reply !== undefined, 700_000, 10);
  return reply!;
}

beforeEach(async () => {
  ({ cluster } = smallCluster(1, profileOf("calm", 3), () => TEXT));
  cluster.startAll();
  expect(cluster.runUntil(() => running() === "db web", 20_000)).toBe(true);
  cluster.runFor(1_000);
  dir = mkdtempSync(join(tmpdir(), "paceline-commands-"));
  server = await startControlServer({ runDir: dir, handler: async (request) => answer(request) });
  writeFileSync(join(dir, "broken"), BROKEN);
  writeFileSync(join(dir, "batch"), `# A batch of changes to version 1.\n${BROKEN}`);
});

afterEach(async () => {
  await server.close();
  rmSync(dir, { recursive: true });
});

function running(): string {
  return cluster.hosts
    .flatMap(({ world }) => [...world.active().keys()])
    .sort()
    .join(" ");
}

function state(): unknown {
  cluster.runFor(1_000);
  const { definition, overrides } = cluster.observe(cluster.host("node1"))!.cib!;
  return [definition?.version, overrides, running()];
}

function run(line: string, typed?: readonly string[]) {
  const env = { EDITOR: `cp ${dir}/broken` };
  return paceline(dir, line.replace("DIR", dir), { env, ...(typed && { typed }) });
}

const BOTH = "db, web would run nowhere";

/** The command, the outage that it does not ask for, what runs afterwards, and the commands that precede it. */
const STOPPING: [string, string, string, string[]][] = [
  ["config apply DIR/broken", BOTH, "", []],
  ["config rollback 2", BOTH, "", ["config apply DIR/broken", "config rollback 1 --wait"]],
  ["cluster cib-push DIR/batch", BOTH, "", []],
  ["constraint location db avoids node1", BOTH, "", []],
  ["node attribute node1 disk=", BOTH, "", []],
  ["property set symmetric-cluster=false", BOTH, "", []],
  ["resource meta db target-role=Stopped", BOTH, "", []],
  ["resource disable db", "web would run nowhere", "", []],
  ["resource disable db", "web would run nowhere", "", ["resource start db"]],
  ["resource disable web", "", "db", ["resource disable web", "resource start web --wait"]],
  ["resource delete web", "", "db", []],
  ["resource rename web www", "", "db www", []],
  ["cluster stop --all", "", "", []],
];

test.each(STOPPING)(
  "%s shows its plan before it commits: %s (%#)",
  async (line, outage, after, first) => {
    for (const each of first) expect(await run(each)).toMatchObject({ exit: 0 });
    const before = state();
    const dry = await run(`${line} --dry-run`, []);
    expect(dry).toMatchObject({ exit: 0, questions: [], out: expect.stringMatching(/stop +web/) });
    expect(/warning: (.* nowhere)/.exec(dry.err)?.[1] ?? "").toBe(outage);
    const refused = await run(line, ["n"]);
    expect(refused).toMatchObject({ exit: 1, out: dry.out });
    expect(refused.questions.map((each) => /.* nowhere/.exec(each)?.[0] ?? "")).toEqual([outage]);
    expect(state()).toEqual(before);
    const script = await run(line.startsWith("cluster stop") ? `${line} --yes` : line);
    expect(script).toMatchObject({
      exit: 0,
      questions: [],
      out: expect.stringMatching(/stop +web/),
    });
    state();
    expect(running()).toBe(after);
  },
);

test.each([
  ["node add node4 10.77.0.4", []],
  ["resource create new dummy", []],
  ["resource enable web", ["resource stop web"]],
  ["cluster start --all", ["cluster stop --all --yes"]],
])("%s --dry-run says what would differ, and changes nothing", async (line, first) => {
  for (const each of first) await run(each);
  const before = state();
  const { exit, out } = await run(`${line} --dry-run`);
  expect([exit, out]).toEqual([0, expect.stringMatching(/node4|start +(new|web)/)]);
  expect(state()).toEqual(before);
});

test("config edit --dry-run shows the plan, and keeps the edit for later", async () => {
  const before = state();
  const { exit, out, err } = await run("config edit --dry-run");
  const file = /saved in (.*)/.exec(err)![1]!;
  const kept = readFileSync(file, "utf8");
  rmSync(dirname(file), { recursive: true });
  expect([exit, kept, state()]).toEqual([0, BROKEN, before]);
  expect([out, err]).toEqual([expect.stringMatching(/stop +web/), expect.stringContaining(BOTH)]);
});

test.each([
  ["constraint location db avoids node1", 1, /does not run|do not run/],
  ["resource disable web", 0, /settled .*: web is stopped/],
  ["resource rename web www", 0, /settled .*: everything that should run is running/],
])("%s --wait reports what the machines did", async (line, exit, sentence) => {
  const result = await run(`${line} --wait`);
  expect([result.exit, result.out + result.err]).toEqual([exit, expect.stringMatching(sentence)]);
});

test("a confirmation does not hold for a definition that changed during the question", async () => {
  const ask = async (): Promise<string> => {
    answer({ method: "config-apply", text: `${TEXT}# later\n`, author: "bob" });
    return "y";
  };
  const { context } = capture();
  const host = { ...context, color: false, interactive: true, ask };
  expect(await runCli(["--run-dir", dir, "config", "apply", join(dir, "broken")], host)).toBe(6);
  expect(state()).toEqual([2, [], "db web"]);
});

describe("the stop of the local node", () => {
  async function review(dryRun: boolean) {
    const connect = () => connectControl({ runDir: dir });
    const { context, texts } = capture({ interactive: true, connect, ask: async () => "n" });
    return { exit: await reviewStop(context, { dryRun }, "it is stopped"), ...texts };
  }

  test("shows what would stop", async () => {
    const plan = expect.stringMatching(/stop +web/);
    const err = `warning: ${BOTH}\n`;
    expect(await review(true)).toEqual({ exit: 0, out: plan, err });
    expect(await review(false)).toEqual({ exit: 1, out: "", err: plan });
  });

  test("warns if it ends the quorum", async () => {
    cluster.host("node3").deliver({ kind: "shutdown", mode: "leave" });
    cluster.runFor(15_000);
    expect((await review(true)).err).toContain("the other nodes would lose quorum");
  });
});
