import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { pidsIn } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import {
  change,
  exampleLab,
  exampleText,
  PATIENCE,
  startAll,
  untilShown,
} from "../support/example-cluster.ts";
import { formed } from "../support/formed-cluster.ts";
import { apart, setCuts } from "../support/lab-switch.ts";
import { BRIDGE_FILTER, lacks, NAMESPACES } from "../support/prerequisites.ts";
import { forStandIn, serveApi } from "./api-stand-in.ts";
import { HetznerApi, type HetznerFault, TOKEN } from "./hetzner-api.ts";

async function cluster(more = "") {
  const made = exampleLab(forStandIn(exampleText("hetzner.yaml") + more, 3));
  const api = new HetznerApi();
  writeFileSync(join(made.lab.directory, "provider.token"), `\uFEFF${TOKEN}\r\n`);
  serveApi(made.lab, "application/json", (call) => api.answer(call));
  await startAll(made.lab);
  expect(api.floating).toBe(4711);
  return { ...made, api };
}

async function historyOn(node: LabNode): Promise<string> {
  const entries = (await node.ask({ method: "timeline" })) ?? [];
  return entries.map(({ message }) => message).join("\n");
}

function commandLines({ namespace }: LabNode): string {
  const lines = pidsIn(namespace).map((pid) => {
    try {
      return readFileSync(`/proc/${pid}/cmdline`, "utf8").replaceAll("\0", " ");
    } catch {
      return "";
    }
  });
  return lines.join("\n");
}

describe.skipIf(lacks(NAMESPACES, BRIDGE_FILTER, "hcloud", "socat"))(
  "hcloud",
  { timeout: 400_000 },
  () => {
    test("addresses move despite throttling, locks and errors, and other aliases stay", async () => {
      const { api, node1 } = await cluster(
        "  second: { template: hetzner, params: { kind: hetzner-alias, address: 10.77.0.101, network: 42 }, failback: never }\n",
      );
      const faults: HetznerFault[] = [
        "rate_limit_exceeded",
        "locked",
        "unavailable",
        "conflict",
        "action_failed",
      ];
      api.fault = async ({ method }) => (method === "POST" ? faults.shift() : undefined);
      const aliases = () => [...api.aliases.values()].map((ips) => ips.toSorted().join(" "));
      await change(node1, "node standby node1");
      expect([api.floating, faults]).toEqual([4712, []]);
      expect(aliases()).toEqual(["10.77.0.201", "10.77.0.100 10.77.0.101"]);
      await change(node1, "node online node1");
      expect(aliases()).toEqual(["10.77.0.100 10.77.0.101 10.77.0.201", ""]);

      await node1.crash();
      api.aliases.delete(4711);
      await expect.poll(aliases, PATIENCE).toEqual(["10.77.0.100 10.77.0.101"]);
    });

    test("a read-only token on the standby and an API that hangs are warnings", async () => {
      const { api, node1 } = await cluster();
      api.fault = async ({ node, method }) =>
        node === "node2" && method !== "GET" ? "token_readonly" : undefined;
      await untilShown(node1, /floating on node2: .* unable to take over 815: .*token_readonly/);
      api.fault = () => new Promise(() => {});
      await untilShown(node1, /floating on node1: could not verify .* no answer within 15 s/);
      api.fault = async () => undefined;
      await untilShown(node1, /^$/);
      expect((await node1.report())?.failures).toEqual([]);
      expect(await historyOn(node1)).not.toContain("degraded");
      expect([api.floating, ...api.updates]).toEqual([4711, "{}"]);
    });

    test("a blocked address is a problem, and a standby outside the network takes nothing", async () => {
      const { api, node1 } = await cluster();
      api.isBlocked = true;
      await untilShown(node1, "floating on node1: Hetzner has blocked the address 815");
      expect((await node1.paceline("status", "--check")).code).toBe(1);
      api.isBlocked = false;
      await untilShown(node1, /^$/);

      api.outsiders.add(4712);
      await untilShown(node1, /on node2: .* 4712 is not attached to the network 42/);
      await untilShown(node1, /on node2: .* zone us-east, and the address in eu-central/);
      expect((await node1.paceline("node", "standby", "node1")).stderr).toContain("not ready");
      await node1.paceline("node", "standby", "node1", "--force");
      const failures = async () => JSON.stringify((await node1.report())?.failures);
      await expect.poll(failures, PATIENCE).toContain("hcloud server attach-to-network");
      expect(api.aliases.get(4711)).toContain("10.77.0.100");
    });

    test("a restart of the daemon assigns nothing, and an unmanaged address is not repaired", async () => {
      const { api, lab, node1 } = await cluster();
      const methods = new Set<string | undefined>();
      api.fault = async ({ method }) => void methods.add(method);
      await node1.restart();
      await formed(lab.nodes);
      await change(node1, "resource unmanage public");
      api.floating = 4712;
      await untilShown(node1, "not repaired because the resource is unmanaged");
      expect((await node1.paceline("status", "--check")).code).toBe(1);
      expect(methods).not.toContain("POST");
      await node1.paceline("resource", "manage", "public");
      await expect.poll(() => api.floating, PATIENCE).toBe(4711);
    });

    test("the loser of a split gives up, and the winner undoes its late call", async () => {
      const { api, lab, node1, node2 } = await cluster();
      const held: (() => void)[] = [];
      api.fault = async ({ node, method }) => {
        if (node === "node1" && method === "POST") await new Promise<void>((go) => held.push(go));
        return undefined;
      };
      api.floating = null;
      await untilShown(node1, "815 points to no node instead of 4711");
      await expect.poll(() => held.length, PATIENCE).toBe(1);
      expect(commandLines(node1)).toContain(
        "hcloud floating-ip assign 815 4711 --poll-interval 2s",
      );
      expect(commandLines(node1)).not.toContain(TOKEN);

      setCuts(lab, apart([[node1], [node2, lab.node("node3")]]));
      const row = async () => (await node2.report())?.resources.find(({ id }) => id === "floating");
      await expect.poll(row, PATIENCE).toMatchObject({ nodes: ["node2"], pending: null });
      await expect.poll(() => commandLines(node1), PATIENCE).not.toContain("floating-ip assign");
      held.pop()!();
      await expect.poll(() => historyOn(node2), PATIENCE).toContain("815 pointed to 4711");
      expect([api.floating, held]).toEqual([4712, []]);
      for (const node of lab.nodes) expect(readFileSync(node.logFile, "utf8")).not.toContain(TOKEN);
    });
  },
);
