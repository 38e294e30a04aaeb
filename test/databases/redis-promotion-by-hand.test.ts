import { rmSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { identify } from "../../src/drivers/common/runtime-files.ts";
import { ROOT } from "../../src/tools/build/checkout.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { REDIS_PACKAGE } from "../support/installed-servers.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";
import { cli, command, replicating, serverPid } from "./redis.ts";
import { REDIS_SERVER, RedisLab } from "./redis-lab.ts";

async function stopAsGuardian(node: LabNode): Promise<void> {
  const variables = [
    "PACELINE_GUARDIAN=1",
    `HA_RSCTMP=${node.agentRunDir}`,
    "OCF_RESOURCE_INSTANCE=cache-server",
  ];
  const enter = ["nsenter", "--mount", `--target=${serverPid(node)}`];
  await node.exec(...enter, "env", ...variables, `${ROOT}/agents/redis`, "stop");
}

describe.skipIf(lacks(NAMESPACES, REDIS_SERVER))(
  "Redis after a promotion by hand",
  { timeout: 400_000 },
  () => {
    test("keeps that server as the primary if it has every confirmed write", async () => {
      const cluster = await RedisLab.prepare();
      const [primary, chosen, other] = await cluster.begin();
      await command(primary, "resource maintenance cache --wait");
      await cli(primary, "SHUTDOWN");
      await cli(chosen, "REPLICAOF NO ONE");
      await cli(
        other,
        `CONFIG SET masteruser "" masterauth ""\nREPLICAOF 10.77.0.${chosen.index} 6379`,
      );
      expect(await cli(chosen, "SET by-hand 1\nWAIT 1 15000")).toBe("OK\n1");
      await command(primary, "resource manage cache");
      await cluster.expectAllWrites();
      expect((await replicating(cluster)).name).toBe(chosen.name);
      for (const node of cluster.lab.nodes) expect(await cli(node, "GET by-hand")).toBe("1");
    });

    test.each(["SHUTDOWN", "the agent"])(
      "keeps its writes if %s stops it before any monitor",
      async (by) => {
        const cluster = await RedisLab.prepare();
        const [primary, stray] = await cluster.begin();
        await command(primary, "resource maintenance cache --wait");
        // A replica has no note while it rewrites its append-only file after the first copy.
        const note = stray.host!.pathOf(`${REDIS_PACKAGE.data}/paceline-cache-server.position`);
        if (by === "SHUTDOWN") rmSync(note, { force: true });
        expect(await cli(stray, "REPLICAOF NO ONE\nSET by-hand 1")).toBe("OK\nOK");
        const pid = serverPid(stray);
        if (by === "SHUTDOWN") await cli(stray, "SHUTDOWN");
        else await stopAsGuardian(stray);
        await cluster.until("it has exited", async () => !identify(pid));
        await command(primary, "resource manage cache");
        await cluster.untilStatus(primary, `Redis on ${stray.name} was promoted or redirected`);
        await command(primary, `resource choose-data cache ${stray.name} --accept-loss`);
        await cluster.until(
          "it is copied",
          async () => (await cli(primary, "GET by-hand")) === "1",
        );
        await cluster.expectAllWrites();
      },
    );

    test.each([
      ["yes", "NOSAVE"],
      ["no", "SAVE"],
    ])(
      "keeps its writes if it had restarted without a primary, with appendonly %s and SHUTDOWN %s",
      async (appendonly, save) => {
        const cluster = await RedisLab.prepare(`appendonly ${appendonly}`);
        const [primary, stray] = await cluster.begin();
        await command(primary, "resource stop cache --wait");
        for (const { name } of cluster.lab.nodes)
          await command(primary, `resource ban cache ${name} --role Promoted`);
        await command(primary, "resource start cache");
        await cluster.until("it has started", async () => (await cli(stray, "PING")) === "PONG");
        await primary.paceline("wait");
        await command(primary, "resource maintenance cache");
        await primary.paceline("wait");
        expect(await cli(stray, "INFO replication")).toContain("repl_backlog_active:0");
        expect(await cli(stray, "REPLICAOF NO ONE\nSET by-hand 1")).toBe("OK\nOK");
        const pid = serverPid(stray);
        await cli(stray, `SHUTDOWN ${save}`);
        await cluster.until("it has exited", async () => !identify(pid));
        await command(primary, "resource manage cache");
        await cluster.untilStatus(primary, `Redis on ${stray.name} was promoted or redirected`);
        expect(await cli(stray, "GET by-hand")).toBe("1");
      },
    );

    test("keeps the writes that its follower had confirmed before the agent stopped it", async () => {
      const cluster = await RedisLab.prepare();
      const [primary, stray, follower] = await cluster.begin();
      await command(primary, "resource maintenance cache --wait");
      await cli(stray, "REPLICAOF NO ONE");
      await cli(
        follower,
        `CONFIG SET masteruser "" masterauth ""\nREPLICAOF 10.77.0.${stray.index} 6379`,
      );
      expect(await cli(stray, "SET by-hand 1\nWAIT 1 30000")).toBe("OK\n1");
      await stopAsGuardian(follower);
      await command(primary, "resource manage cache");
      await cluster.untilStatus(primary, `Redis on ${follower.name} was promoted or redirected`);
      expect(await cli(follower, "GET by-hand")).toBe("1");
    });

    test("keeps its writes beside a live primary until the operator chooses", async () => {
      const cluster = await RedisLab.prepare();
      const [primary, stray] = await cluster.begin();
      const diverge = async (key: string) => {
        // A monitor between the two commands undoes the promotion.
        await cluster.until(
          "it has a write of its own",
          async () => (await cli(stray, `REPLICAOF NO ONE\nSET ${key} 1`)) === "OK\nOK",
        );
        await cluster.untilStatus(
          primary,
          `Redis on ${stray.name} was promoted or redirected by hand`,
        );
        expect(await cli(stray, "SET more 1")).toContain("READONLY");
      };
      await diverge("discarded");
      await stray.crash();
      await cluster.write();
      stray.start();
      // Until then, status may still have the report from before the crash.
      await cluster.until("it has started", async () => (await cli(stray, "PING")) === "PONG");
      await cluster.untilStatus(primary, "was promoted or redirected by hand");
      expect(await cli(stray, "GET discarded")).toBe("1");
      await cluster.until("the primary can be chosen", async () => {
        const { stderr } = await primary.paceline("resource", "choose-data", "cache", primary.name);
        return stderr.includes("--accept-loss");
      });
      await command(primary, `resource choose-data cache ${primary.name} --accept-loss`);
      await cluster.expectAllWrites();
      expect((await replicating(cluster)).name).toBe(primary.name);
      expect(await cli(stray, "EXISTS discarded")).toBe("0");

      await diverge("kept");
      await command(primary, `resource choose-data cache ${stray.name} --accept-loss`);
      await cluster.until(
        "all have its write",
        async () => (await cli(primary, "GET kept")) === "1",
      );
      await cluster.expectAllWrites();
    });
  },
);
