import { chmodSync, readFileSync, writeFileSync } from "node:fs";
import { afterEach, expect, test } from "vitest";
import { Lab } from "../../src/tools/lab/lab.ts";
import { until } from "../../src/tools/lab/lab-commands.ts";
import { setCuts } from "../support/lab-switch.ts";
import { BRIDGE_FILTER, lacks, NAMESPACES } from "../support/prerequisites.ts";

const DEFINITION = `cluster: reloads
nodes: { node1: 10.77.0.1, node2: 10.77.0.2 }
messaging: { key-file: KEYFILE }
resources:
  vip: { agent: vip, params: { ip: 10.77.0.100/24 }, notify: KEYFILE.sh }
`;

/** As a firewall that loads its rules anew whenever the address moves: for two seconds nothing comes in. */
const RELOAD = `#!/bin/sh
echo "$3" >> KEYFILE.log
nft 'table ip reload { chain in { type filter hook input priority 0; udp dport 7700 drop; }; }'
sleep 2
nft delete table ip reload
`;

/** Where each takeover led to the next one, it did so within six. */
const QUIET_MS = 12_000;

let lab: Lab | undefined;

afterEach(() => lab?.close());

test.skipIf(lacks(NAMESPACES, BRIDGE_FILTER))(
  "a firewall that is reloaded at each takeover, and cuts the nodes off: they settle",
  { timeout: 120_000 },
  async () => {
    lab = new Lab({ nodes: ["node1", "node2"], definition: DEFINITION });
    const key = `${lab.directory}/key`;
    writeFileSync(`${key}.log`, "");
    writeFileSync(`${key}.sh`, RELOAD.replaceAll("KEYFILE", key));
    chmodSync(`${key}.sh`, 0o755);
    const [one, two] = [lab.nodes[0]!, lab.nodes[1]!];
    for (const node of lab.nodes) node.start();
    const roles = () => readFileSync(`${key}.log`, "utf8").trim().split("\n");
    const masters = () => roles().filter((role) => role === "MASTER").length;
    await until("one has the address", async () => masters() > 0);
    setCuts(lab, [
      [one, two],
      [two, one],
    ]);
    await until("both have it", async () => masters() > 1);
    setCuts(lab, []);
    let last = { count: 0, at: 0 };
    await until(
      "nothing has changed for long",
      async () => {
        const count = roles().length;
        if (count !== last.count) last = { count, at: Date.now() };
        return Date.now() - last.at > QUIET_MS;
      },
      60_000,
    );
    const held = await Promise.all(lab.nodes.map((node) => node.hasAddress("10.77.0.100")));
    expect(held.sort()).toEqual([false, true]);
  },
);
