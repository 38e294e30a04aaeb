import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { ServiceReport } from "../../src/model/service-report.ts";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { pidsIn, until } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { BalanceLab, VIP, VIP6 } from "../support/balance-lab.ts";
import type { WebCount } from "../support/counting-client.ts";
import type { Answerer } from "../support/line-answerer.ts";
import { commandLines } from "../support/manual-blocks.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";
import { Prober } from "../support/prober.ts";

const DEFINITION = `cluster: balanced
nodes: { director1: 10.77.0.1, director2: 10.77.0.2 }
messaging: { key-file: KEYFILE, advert-interval: 500ms }
properties: { no-quorum-policy: ignore }
services:
  web:
    listen: ${VIP}:80
    servers: { web1: 10.78.0.3, web2: 10.78.0.4 }
    check: { http: /, interval: 500ms }
  web6: { listen: "[${VIP6}]:80", servers: ["fd78::3", "fd78::4"], check: { http: / } }
  echo: { listen: "${VIP}:5005/udp", servers: [10.78.0.3, 10.78.0.4] }
`;

describe.skipIf(lacks(NAMESPACES, "/usr/sbin/nginx"))(
  "services of a cluster with real daemons",
  { timeout: 120_000 },
  () => {
    let lab: BalanceLab;
    let fresh: Answerer<WebCount>;

    beforeAll(async () => {
      lab = new BalanceLab(2, DEFINITION);
      await lab.ready();
      for (const director of lab.directors) director.start();
      await until("the service works", async () => {
        const { node, working } = (await service()) ?? {};
        return typeof node === "string" && working === 2;
      });
      fresh = await lab.startClient("new", 100);
    }, 120_000);
    afterAll(() => lab?.close());

    async function service(): Promise<ServiceReport | undefined> {
      for (const director of lab.directors) {
        const report = director.isRunning ? await director.report() : undefined;
        if (report?.services !== undefined) return report.services[0];
      }
      return undefined;
    }

    async function stateOf(name: string): Promise<string | undefined> {
      return (await service())?.servers.find((each) => each.name === name)?.state;
    }

    async function holder(): Promise<LabNode> {
      const name = (await service())?.node ?? "";
      return lab.directors.find((each) => each.name === name)!;
    }

    /** What came of the requests of so long a time. */
    async function count(ms: number): Promise<WebCount> {
      await fresh.ask();
      await sleep(ms);
      return await fresh.ask();
    }

    test("IPv6 and UDP are balanced alike", async () => {
      for (const { name, namespace, index } of lab.servers) {
        const args = [
          join(ROOT, "dist-test/support/udp-echo.js"),
          `10.78.0.${index}`,
          "5005",
          name,
        ];
        lab.lab.spawn(namespace, process.execPath, args);
      }
      const ask = () => lab.curl("-m", "1", `http://[${VIP6}]/`).catch(() => "");
      await until("a server answers by IPv6", async () => (await ask()).startsWith("web"));
      const prober = new Prober(lab.lab, VIP, 5005);
      const server = await until("a server answers by UDP", async () => prober.current);
      expect(server).toMatch(/^web[12]$/);
    });

    test("a server that dies is taken out, and back in when it answers again", async () => {
      const [web1] = lab.servers as [LabNode];
      await fresh.ask();
      for (const pid of pidsIn(web1.namespace)) process.kill(pid, "SIGKILL");
      await until("web1 is down", async () => (await stateOf("web1")) === "down");
      const lost = await fresh.ask();
      const failed = Object.values(lost.failed).reduce((sum, each) => sum + each, 0);
      console.log(`a server killed: ${failed} of ${lost.requests} requests failed`);
      expect(await count(1_000)).toMatchObject({
        failed: {},
        servers: { web2: expect.any(Number) },
      });
      lab.startNginx(web1);
      await until("web1 is back", async () => (await stateOf("web1")) === "up");
      const both = await count(1_000);
      expect(both.failed).toEqual({});
      expect(Object.keys(both.servers).sort()).toEqual(["web1", "web2"]);
    });

    test("no request fails on a drain, and connections go on", async () => {
      const kept = await lab.startClient("kept", 10);
      await fresh.ask();
      const { code, stdout } = await lab.directors[0]!.paceline("server", "drain", "web1");
      expect({ code, stdout }).toMatchObject({ code: 0 });
      await until("it is drained", async () => (await stateOf("web1")) === "maintenance");
      await until("nobody new comes to it", async () => {
        return (await count(300)).servers["web1"] === undefined;
      });
      await kept.ask();
      await sleep(500);
      // Those that it had before are served by it still.
      expect(await kept.ask()).toMatchObject({ failed: {}, servers: { web1: expect.any(Number) } });
      await lab.directors[0]!.paceline("server", "enable", "web1");
      await until("it is back", async () => (await stateOf("web1")) === "up");
    });

    test("a director that reaches no server gives the address to the other one", async () => {
      const before = await holder();
      lab.lab.setCable(before, false, 1);
      await until("the address has moved", async () => {
        const now = await holder();
        return now !== undefined && now !== before;
      });
      expect(await count(1_000)).toMatchObject({ failed: {} });
      lab.lab.setCable(before, true, 1);
      await until("all reach all again", async () => {
        return (
          (await service())?.servers.every(({ otherwise }) => otherwise === undefined) === true
        );
      });
    });

    test("after the loss of a director, the other one serves all requests", async () => {
      const before = await holder();
      await fresh.ask();
      await before.crash();
      await until("the other one forwards", async () => (await holder()) !== before);
      await sleep(2_500);
      const { failed, requests, longestGap } = await fresh.ask();
      console.log(
        `a director lost: ${JSON.stringify(failed)} of ${requests}, gap ${longestGap} ms`,
      );
      expect(await count(1_000)).toMatchObject({ failed: {} });
      before.start();
      await until("both are there", async () => {
        const nodes = (await before.report())?.nodes ?? [];
        return nodes.length === 2 && nodes.every(({ state }) => state === "online");
      });
    });

    test("the manual's commands do what it says", async () => {
      const manual = readFileSync(join(ROOT, "src/manual/services.md"), "utf8");
      const lines = commandLines(manual);
      expect(lines.length).toBeGreaterThan(3);
      for (const line of lines) {
        const words = line.match(/"[^"]*"|\S+/g)!.map((word) => word.replaceAll('"', ""));
        const { code, stderr } = await lab.directors[1]!.paceline(...words.slice(1));
        expect({ line, code }, stderr).toEqual({ line, code: 0 });
      }
    });

    test("all that was forwarded is gone when the daemons have left", async () => {
      await Promise.all(lab.directors.map((director) => director.stop()));
      for (const director of lab.directors) {
        const { stdout } = await director.exec("nft", "list", "tables");
        expect(stdout).not.toContain("paceline");
      }
    });
  },
);
