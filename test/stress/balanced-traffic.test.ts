import { readFileSync, writeFileSync } from "node:fs";
import { afterEach, describe, expect, test } from "vitest";
import { ip, until } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { BalanceLab, VIP } from "../support/balance-lab.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

const DEFINITION = `cluster: edge
nodes: { director1: 10.77.0.1, director2: 10.77.0.2 }
messaging: { key-file: KEYFILE, advert-interval: 500ms }
properties: { no-quorum-policy: ignore }
services:
  web:
    listen: ${VIP}:80
    servers: { a: 10.77.0.3, b: 10.77.0.4 }
    check: { tcp: true, interval: 1s }
`;
const PREFERRED = `${DEFINITION}resources:
  ip: { agent: vip, params: { ip: ${VIP}/24 }, prefer: [director1, director2] }
`;

describe.skipIf(lacks(NAMESPACES, "/usr/sbin/nginx"))(
  "services of real daemons under traffic",
  { timeout: 180_000 },
  () => {
    let lab: BalanceLab;
    afterEach(() => lab?.close());

    /** Returns the holder and the other director. */
    async function start(definition: string): Promise<[LabNode, LabNode]> {
      lab = new BalanceLab(2, definition);
      for (const { namespace } of lab.servers) ip("-n", namespace, "link", "set", "eth0", "up");
      await lab.ready();
      for (const director of lab.directors) director.start();
      return await settled();
    }

    async function settled(): Promise<[LabNode, LabNode]> {
      const [one, two] = lab.directors as [LabNode, LabNode];
      return await until("both nodes are ready, and one has the address", async () => {
        const nodes = (await one.report())?.nodes ?? [];
        if (nodes.filter(({ attributes }) => attributes["service-web"] === "2").length < 2)
          return undefined;
        const isFirst = await one.hasAddress(VIP);
        return isFirst !== (await two.hasAddress(VIP)) && (isFirst ? [one, two] : [two, one]);
      });
    }

    /** Keeps 30 connections busy during `event`, and expects that each keeps its server. */
    async function whileBusy(event: () => Promise<void>): Promise<void> {
      const kept = lab.newPorts(30);
      const servers = await lab.ask(kept);
      expect(new Set(servers)).toEqual(new Set(["web1", "web2"]));
      let isOver = false;
      const traffic = async () => {
        const isLast = isOver;
        expect(await lab.ask(kept)).toEqual(servers);
        return isLast;
      };
      await Promise.all([
        until("the event is over", traffic, 120_000),
        event().finally(() => {
          isOver = true;
        }),
      ]);
    }

    async function connectionAttempts(node: LabNode): Promise<number> {
      const { stdout } = await node.exec("nstat", "-asz", "TcpActiveOpens");
      return Number(/\d+/.exec(stdout)?.[0]);
    }

    test.each(["cable", "switch"])(
      "a holder that was cut off by its %s returns without a reset",
      async (cause) => {
        const [holder, other] = await start(DEFINITION);
        const port = ["-n", lab.lab.switchNamespace, "link", "set", `p${holder.index}l0`];
        await whileBusy(async () => {
          const before = await connectionAttempts(holder);
          ip(...port, cause === "cable" ? "down" : "nomaster");
          await until("the other node takes over", () => other.hasAddress(VIP));
          await until(
            "many checks have failed",
            async () => (await connectionAttempts(holder)) > before + 12,
          );
          ip(...port, "master", "br0", "up");
          await settled();
        });
      },
    );

    test("a preferred node takes the address only after it has checked all servers", async () => {
      await start(PREFERRED.replace(/ }\n +check.*/, ", absent: 10.77.0.6 }"));
      const [one, two] = lab.directors as [LabNode, LabNode];
      await one.stop();
      await until("the other node takes over", () => two.hasAddress(VIP));
      await whileBusy(async () => {
        one.start();
        await until("the address is back", () => one.hasAddress(VIP));
        expect((await one.exec("nft", "list chain inet paceline server.web.a")).code).toBe(0);
      });
    });

    test("a new interval, a new first service and a restart disturb no connection", async () => {
      const [holder] = await start(DEFINITION);
      const text = readFileSync(holder.configFile, "utf8")
        .replace("interval: 1s", "interval: 3s")
        .replace("  web:", `  3cx: { listen: ${VIP}:81, servers: [10.77.0.3:80] }\n  web:`);
      await whileBusy(async () => {
        for (const outcome of ["no resource is touched", "nothing changed"]) {
          writeFileSync(holder.configFile, text);
          expect((await holder.paceline("config", "apply", holder.configFile)).stdout).toContain(
            outcome,
          );
          await until("3cx is served", async () =>
            (await lab.curl(`http://${VIP}:81/`)).startsWith("web1"),
          );
          expect((await holder.paceline("status")).stdout).not.toMatch(/applied|differs|3cx-ip/);
        }
        await holder.restart();
        expect((await settled())[0].name).toBe(holder.name);
      });
    });

    test.skipIf(lacks("/usr/sbin/iptables")).each(["iptables", "iptables-legacy"])(
      "a policy of %s moves the address, and status names the remedy",
      async (tool) => {
        const [holder, other] = await start(DEFINITION);
        await holder.exec(
          tool,
          "-A",
          "FORWARD",
          "-i",
          "docker0",
          "!",
          "-o",
          "docker0",
          "-j",
          "ACCEPT",
        );
        await holder.exec(tool, "-P", "FORWARD", "DROP");
        await until("the address moves", () => other.hasAddress(VIP));
        const remedy = `${tool} -I FORWARD -m conntrack --ctstate DNAT -j ACCEPT`;
        for (const node of lab.directors)
          expect((await node.paceline("status")).stdout).toContain(remedy);
        expect(readFileSync(holder.logFile, "utf8")).toContain("policy drop of chain FORWARD");
        await holder.exec(...remedy.split(" "));
        await settled();
        await other.stop();
        await until("the address is back", () => holder.hasAddress(VIP));
        expect(await lab.outcomes()).toEqual(["web1", "web2"]);
      },
    );

    test("every flush and every emptied map is repaired", async () => {
      const [holder] = await start(DEFINITION);
      const map = "map inet paceline slots.web";
      for (const what of [...Array<string>(48).fill("ruleset"), "table inet paceline", map]) {
        await holder.exec("nft", `flush ${what}`);
        await until(
          `${what} is restored`,
          async () => {
            const { stdout } = await holder.exec("nft", "list ruleset");
            return stdout.includes(": jump server.web.a") && stdout.includes("dnat ip");
          },
          90_000,
        );
      }
      expect(await lab.outcomes()).toEqual(["web1", "web2"]);
    });
  },
);
