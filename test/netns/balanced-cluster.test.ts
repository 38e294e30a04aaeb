import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { ServiceReport } from "../../src/model/reports/service-report.ts";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { until } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { BalanceLab, VIP, VIP6 } from "../support/balance-lab.ts";
import { formed } from "../support/formed-cluster.ts";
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

    beforeAll(async () => {
      lab = new BalanceLab(2, DEFINITION);
      await lab.ready();
      for (const director of lab.directors) director.start();
      await formed(lab.directors);
      await until("the service works", async () => {
        const { node, working } = (await service()) ?? {};
        return typeof node === "string" && working === 2;
      });
      await servedBy("web1", "web2");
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

    async function servedBy(...names: string[]): Promise<void> {
      await until(`new connections reach exactly ${names}`, async () => {
        return String(await lab.outcomes({ timeoutMs: 3_000 })) === String(names);
      });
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
      await lab.kill(web1);
      await until("web1 is down", async () => (await stateOf("web1")) === "down");
      await servedBy("web2");
      lab.startNginx(web1);
      await until("web1 is back", async () => (await stateOf("web1")) === "up");
      await servedBy("web1", "web2");
    });

    test("no request fails on a drain, and connections go on", async () => {
      const kept = lab.newPorts(60);
      const servers = await lab.ask(kept);
      expect(new Set(servers)).toEqual(new Set(["web1", "web2"]));
      const { code, stdout } = await lab.directors[0]!.paceline("server", "drain", "web1");
      expect({ code, stdout }).toMatchObject({ code: 0 });
      await until("it is drained", async () => (await stateOf("web1")) === "maintenance");
      await until("it gets no new connections", async () => {
        const outcomes = await lab.outcomes();
        expect(["web1", "web2"]).toEqual(expect.arrayContaining(outcomes));
        return !outcomes.includes("web1");
      });
      expect(await lab.ask(kept)).toEqual(servers);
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
      await servedBy("web1", "web2");
      lab.lab.setCable(before, true, 1);
      await until("all reach all again", async () => {
        return (
          (await service())?.servers.every(({ otherwise }) => otherwise === undefined) === true
        );
      });
    });

    test("after the loss of a director, the other one serves all requests", async () => {
      const before = await holder();
      await before.crash();
      await until("the other one forwards", async () => (await holder()) !== before);
      await servedBy("web1", "web2");
      before.start();
      await formed(lab.directors);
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
