import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { type AdoptOptions, adoptCommand } from "../../src/cli/adopt/adopt-command.ts";
import type { AdoptingHost } from "../../src/cli/adopt/adopting-host.ts";
import { FormerPacemaker } from "../../src/cli/adopt/former-pacemaker.ts";
import {
  adoptingFrom,
  managingText,
  observingText,
} from "../../src/cli/adopt/observing-definition.ts";
import type { CliContext } from "../../src/cli/common/cli-context.ts";
import { loadDefinition } from "../../src/config/load-definition.ts";
import type { SummaryRow } from "../../src/model/reports/plan.ts";
import { block, cibText } from "../interop/cib-parts.ts";
import { capture } from "./captured-context.ts";

const NODES = "cluster: edge\nnodes: { node1: 10.0.0.1, node2: 10.0.0.2 }\n";

const conf = (more = "") =>
  `vrrp_instance VI {\ninterface eth0\nvirtual_router_id 51\n${more}\nvirtual_ipaddress {\n10.0.0.100/24\n}\n}\n`;

/** The host node1, which holds the address. Each program has a parent and a child process, and time is virtual. */
function fakeHost(programs: readonly string[], output = "") {
  const root = mkdtempSync(join(tmpdir(), "adopt-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const file = join(root, "keepalived.conf");
  writeFileSync(file, conf());
  const calls: string[] = [];
  let now = 0;
  const host: AdoptingHost = {
    root,
    isPrivileged: true,
    hasSystemd: true,
    identity: () => ({ name: "node1.example.org", addresses: ["10.0.0.1", "10.0.0.100"] }),
    processes: (name) =>
      (programs.includes(name) ? [10, 11] : [])
        .filter((pid) => !calls.includes(`SIGKILL ${pid}`))
        .map((pid) => ({ pid, parent: pid - 1, args: ["-nf", file], unit: `${name}.service` })),
    signal: (pid, signal) => calls.push(`${signal} ${pid}`),
    run: async (...program) => {
      calls.push(program.join(" "));
      return output;
    },
    showUnit: async () => "",
    resolve: async () => [],
    drbdSettings: async () => undefined,
    pause: async () => {
      now += 1_000;
    },
  };
  const { context, texts } = capture({ now: () => now, runDir: join(root, "run") });
  const address = ["node1=10.0.0.1", "node2=10.0.0.2"];
  const usual = { files: [`node2=${file}`], address, timeout: 5_000, yes: true };
  const adopt = (options: Partial<AdoptOptions> = {}, more: Partial<CliContext> = {}) =>
    adoptCommand({ ...context, ...more }, { ...usual, ...options }, host);
  const signals = () => calls.filter((call) => call.startsWith("SIG"));
  return { host, root, file, calls, texts, adopt, signals };
}

/** A daemon whose peer node2 publishes the given stage. */
function daemon(stage: () => string, changes: SummaryRow[] = [], holders = ["node1"]) {
  const own: Record<string, string> = {};
  const text = observingText(NODES, "keepalived");
  const request = async ({ method, name = "", value = "" }: Record<string, string>) => {
    if (method === "attribute") own[name] = value;
    if (method !== "status") return { text, version: 1, changes };
    return {
      dc: "node1",
      definition: { behind: [] },
      nodes: [
        { name: "node1", state: "online", attributes: own },
        { name: "node2", state: "online", attributes: { "adopt-stage": stage() } },
      ],
      resources: [{ id: "VI", resource: "VI", role: "Started", nodes: holders, clone: null }],
    };
  };
  return { connect: async () => ({ request, close: () => undefined }) } as unknown as CliContext;
}

test("shows the resources and the way back, and changes nothing without confirmation", async () => {
  const { adopt, root, calls, texts } = fakeHost(["keepalived"]);
  expect(await adopt({ dryRun: true })).toBe(0);
  expect(texts.out).toMatch(/VI +Started +node1.*The way back.*enable --now keepalived/s);
  await expect(adopt({ yes: false })).rejects.toThrow("no terminal");
  const declines = { interactive: true, ask: async () => "n" };
  await expect(adopt({ yes: false }, declines)).rejects.toThrow("not confirmed");
  expect([calls, readdirSync(root)]).toEqual([[], ["keepalived.conf"]]);
});

test.each([
  [[], {}, "no keepalived or pacemaker is running"],
  [["keepalived", "pacemakerd"], {}, "both keepalived and Pacemaker"],
  [["keepalived"], { from: "ucarp" }, "ucarp cannot be adopted"],
  [["keepalived"], { files: [] }, "files of the other hosts"],
  [["keepalived"], { address: [] }, "the definition has errors"],
])("refuses %j with %j", async (programs, options, message) => {
  const { adopt, root, calls } = fakeHost(programs);
  await expect(adopt(options)).rejects.toThrow(message);
  expect([calls, readdirSync(root)]).toEqual([[], ["keepalived.conf"]]);
});

test.each([
  ["keepalived.conf", "use_vmac", conf("use_vmac")],
  [
    "keepalived.conf",
    "IPVS",
    `${conf()}virtual_server 10.0.0.100 80 {\nlb_kind NAT\nreal_server 10.0.1.1 80 {\n}\n}\n`,
  ],
  ["etc/paceline/cluster.yaml", "already belongs", `# adopting-from: keepalived\n${NODES}`],
  ["var/lib/paceline/state", "already belongs", ""],
])("refuses because of %s: %s", async (path, message, text) => {
  const { adopt, root, calls } = fakeHost(["keepalived"]);
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), text);
  await expect(adopt()).rejects.toThrow(message);
  expect(calls).toEqual([]);
});

test.each([
  ["here", ["pacemakerd", "sbd"], "false"],
  ["on another node", ["pacemakerd"], "true"],
])("prints the manual steps if sbd runs %s", async (_, programs, value) => {
  const options = block("cluster_property_set", "options", { "have-watchdog": value });
  const { adopt, root } = fakeHost(programs, cibText({ options }));
  await expect(adopt({ files: [] })).rejects.toMatchObject({
    code: "ADOPT_REFUSED",
    hint: expect.stringContaining("paceline fence wipe-sbd"),
  });
  expect(readdirSync(root)).toEqual(["keepalived.conf"]);
});

test("does not stop a Pacemaker that still manages a resource", async () => {
  const { host, calls } = fakeHost(["pacemakerd"], `<r><resource id="db" managed="true"/></r>`);
  await expect(new FormerPacemaker(host).release(async () => {})).rejects.toThrow("manages db");
  expect(calls).toEqual(["crm_mon --output-as=xml"]);
});

test.each([
  ["has not confirmed", daemon(() => "probed"), "for confirmation on node2"],
  ["still runs a backup", daemon(() => "confirmed"), "on the other nodes"],
  ["was interrupted as a master", daemon(() => "holding:7"), "on the other nodes"],
  [
    "is the holder according to paceline",
    daemon(() => "released", [], ["node2"]),
    "did not find VI on node1",
  ],
  [
    "would restart a resource",
    daemon(() => "released", [{ action: "restart", resource: "VI" }]),
    "would change",
  ],
])("the master keeps running if the other node %s", async (_, cluster, message) => {
  const { adopt, signals } = fakeHost(["keepalived"]);
  await expect(adopt({}, cluster)).rejects.toThrow(message);
  expect(signals()).toEqual([]);
});

test("a node's own view does not count as the result of the probes", async () => {
  const client = await daemon(() => "released", [], []).connect();
  let isOwnView = false;
  const request = async (asked: { method: "wait"; timeoutMs: number }) => {
    isOwnView ||= asked.method === "wait";
    return { ...(await client.request(asked)), isOwnView };
  };
  const cluster = { connect: async () => ({ ...client, request }) } as unknown as CliContext;
  await expect(fakeHost(["keepalived"]).adopt({}, cluster)).rejects.toThrow(
    "the DC does not report",
  );
});

test("kills keepalived together with a waiting master, and resumes without it", async () => {
  const { adopt, signals } = fakeHost(["keepalived"]);
  let count = 0;
  const cluster = daemon(() => `holding:${count++}`);
  await expect(adopt({}, cluster)).rejects.toThrow("for keepalived to end on node2");
  await expect(adopt({ files: [] }, cluster)).rejects.toThrow("for keepalived to end on node2");
  expect(signals()).toEqual(["SIGSTOP 11", "SIGSTOP 10", "SIGKILL 11", "SIGKILL 10"]);
});

test.each([
  "properties: { no-quorum-policy: ignore } # kept\n",
  "properties:\n  - { rule: date gt 2020-01-01, values: { batch-limit: 3 } }\n  - values: { no-quorum-policy: ignore }\n",
])("the maintenance mode is added to and removed from %j", (properties) => {
  const text = observingText(NODES + properties, "pacemaker");
  const sets = loadDefinition(text).definition?.policy.properties;
  expect(sets?.find(({ rule }) => !rule)?.values.get("maintenance-mode")).toBe("true");
  expect(adoptingFrom(text)).toBe("pacemaker");
  expect(managingText(text)).toBe(NODES + properties);
});
