import { writeFileSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { expect, test } from "vitest";
import {
  change,
  exampleLab,
  exampleText,
  PATIENCE,
  startAll,
  untilShown,
} from "../support/example-cluster.ts";
import { formed } from "../support/formed-cluster.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

/** Without a method, `option httpchk` sends OPTIONS by HTTP/1.0. */
const BACKENDS = [
  ["tcp", 61000, ""],
  ["http", 61000, "option httpchk"],
  ["daemon", 9770, "option httpchk /healthz/site"],
] as const;

/** A single failed probe marks a server down. */
function haproxyConfig(socket: string): string {
  const backends = BACKENDS.map(
    ([name, port, option]) => `backend ${name}
  ${option}
  server node1 10.77.0.1:${port}
  server node2 10.77.0.2:${port}
`,
  );
  return `global
  maxconn 100
  stats socket ${socket}
defaults
  timeout connect 10s
  timeout check 10s
  default-server check inter 100ms fall 1 rise 1
${backends.join("")}`;
}

/** The rows of `show stat` (HAProxy's management guide, 9.1). */
async function servers(socket: string) {
  const csv = await text(connect(socket).end("show stat\n"));
  const rows = csv.split("\n").map((line) => line.split(","));
  return rows
    .filter((row) => row[1]?.startsWith("node"))
    .map((row) => ({ name: `${row[0]}/${row[1]}`, isUp: row[17] === "UP", downs: row[22] }));
}

test.skipIf(lacks(NAMESPACES, "haproxy", "perl", "curl"))(
  "HAProxy follows a probe port through a restart of the daemon, a move and a crash",
  { timeout: 240_000 },
  async () => {
    const example = exampleText("probe-port.yaml").replace("systemd:nginx", "dummy");
    const { lab, node1, node2 } = exampleLab(
      `${example}monitoring: { listen: 0.0.0.0:9770, open: true }\n`,
    );
    const socket = join(lab.directory, "haproxy.sock");
    writeFileSync(`${socket}.cfg`, haproxyConfig(socket));
    const up = async () =>
      (await servers(socket)).filter(({ isUp }) => isUp).map(({ name }) => name);
    const onlyUp = (node: string) =>
      expect.poll(up, PATIENCE).toEqual(BACKENDS.map(([name]) => `${name}/${node}`));
    const probePorts = async () =>
      (await servers(socket)).filter(({ name }) => !name.startsWith("daemon"));

    await startAll(lab);
    await formed(lab.nodes);
    const isOnFirst = (await node1.report())?.resources[0]?.nodes[0] === "node1";
    const [first, second] = isOnFirst ? [node1, node2] : [node2, node1];
    lab.spawn(lab.clientNamespace, "haproxy", ["-f", `${socket}.cfg`]);
    await onlyUp(first.name);
    expect(
      (await first.exec("curl", "-sm10", "--noproxy", "*", "http://[::1]:61000/")).stdout,
    ).toBe("ok\n");

    const before = await probePorts();
    await first.endForRestart();
    await expect.poll(up, { ...PATIENCE, interval: 20 }).not.toContain(`daemon/${first.name}`);
    first.start();
    await formed(lab.nodes);
    await untilShown(first, /^$/);
    await onlyUp(first.name);
    expect(await probePorts()).toEqual(before);

    await change(first, `resource migrate site ${second.name}`);
    await onlyUp(second.name);

    // Only the guardian can close the port now.
    await second.kill();
    await onlyUp(first.name);
  },
);
