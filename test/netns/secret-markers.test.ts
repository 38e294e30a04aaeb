import {
  chmodSync,
  copyFileSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { afterEach, expect, test } from "vitest";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { Lab } from "../../src/tools/lab/lab.ts";
import { run, until } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { CONTROL_SOCKET, READ_SOCKET } from "../../src/wire/control-frame.ts";
import { paceline } from "../cli/fake-daemon.ts";
import { MARKER, markedDefinition } from "../support/marked-secrets.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

const HEAD = `cluster: vault
nodes: { node1: 10.77.0.1, node2: { addresses: [10.77.0.2], votes: 0 } }
messaging: { key-file: KEYFILE, advert-interval: 500ms }
properties: { fencing-enabled: false }
monitoring: { listen: "127.0.0.1:9770" }
`;

/** Nothing listens there in the namespace of a node. */
const HOOK = "http://127.0.0.1:9";

const QUERIES = [
  ...["status --verbose", "history", "report", "explain work", "explain tool"],
  ...["config history", "fence status", "fence test node1"],
];

let lab: Lab;

afterEach(() => lab?.close());

test.skipIf(lacks(NAMESPACES, "curl"))(
  "no secret appears in any output, log or file that other users can read",
  { timeout: 120_000 },
  async () => {
    lab = new Lab({
      nodes: ["node1", "node2"],
      definition: HEAD,
      withAgents: true,
      logLevel: "debug",
    });
    copyFileSync(join(ROOT, "test/support/leaky-agent.sh"), join(lab.agentDir, "leaky"));
    const [node, other] = lab.nodes as [LabNode, LabNode];
    const head = readFileSync(node.configFile, "utf8");
    for (const each of lab.nodes) {
      chmodSync(each.configFile, 0o644);
      each.start();
    }
    const text = markedDefinition(head, HOOK);
    await until("the definition is committed", () =>
      node.ask({ method: "config-apply", text, author: "ann" }),
    );
    await until("agents, checks and alerts have failed", async () => {
      const report = await node.report();
      return (
        report?.failures.some(({ exitReason }) => exitReason?.includes("denied")) &&
        report.checks.some(({ detail }) => detail?.includes("denied")) &&
        report.warnings.some(({ message }) => message.startsWith("alert chat on node2: "))
      );
    });

    const next = join(lab.directory, "next.yaml");
    writeFileSync(next, markedDefinition(head, HOOK, "b"), { mode: 0o600 });
    const withFile = ["check", "diff", "plan"].map((verb) => `config ${verb} ${next}`);
    for (const line of [...QUERIES, ...withFile].flatMap((each) => [each, `${each} --json`])) {
      const { exit, out, err } = await paceline(node.runDir, line);
      expect([0, 1], `${line}: ${err}`).toContain(exit);
      expectHidden(line, out + err);
    }
    expectHidden("alert test", (await node.paceline("alert", "test", "page")).stdout);
    for (const path of ["", "metrics", "explain?resource=work"]) {
      expectHidden(
        `/${path}`,
        (await node.exec("curl", "-s", "--noproxy", "*", `127.0.0.1:9770/${path}`)).stdout,
      );
    }
    const bundle = join(lab.directory, "bundle.tar.gz");
    await paceline(node.runDir, `report --bundle ${bundle}`);
    expectHidden("the bundle", (await run("tar", ["-xzOf", bundle])).stdout);
    symlinkSync(join(node.runDir, READ_SOCKET), join(lab.directory, CONTROL_SOCKET));
    expectHidden("the read group's definition", (await paceline(lab.directory, "config show")).out);
    expect((await paceline(node.runDir, "config show")).out).toBe(text);

    await until("node2 has the file", async () => readFileSync(other.configFile, "utf8") === text);
    for (const each of lab.nodes) await each.crash();
    for (const { directory, logFile } of lab.nodes) {
      expectHidden(logFile, readFileSync(logFile, "utf8"));
      expect(openFiles(directory).filter((file) => readFileSync(file).includes(MARKER))).toEqual(
        [],
      );
    }
  },
);

function expectHidden(source: string, text: string): void {
  expect(text, source).not.toBe("");
  expect
    .soft(
      text.split("\n").filter((line) => line.includes(MARKER)),
      source,
    )
    .toEqual([]);
}

/** The regular files that are not restricted to their owner. */
function openFiles(directory: string): string[] {
  return readdirSync(directory).flatMap((name) => {
    const path = join(directory, name);
    const found = statSync(path, { throwIfNoEntry: false });
    if (found === undefined || (found.mode & 0o077) === 0) return [];
    if (found.isDirectory()) return openFiles(path);
    return found.isFile() ? [path] : [];
  });
}
