import { deepStrictEqual } from "node:assert";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { until } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { interruptNode } from "./interruptions.ts";
import { IpmiLab } from "./ipmi-lab.ts";

export interface GraceLabSetup {
  readonly nodes: number;
  readonly isFenced: boolean;
}

/** A cluster with default timing in which each node runs a group of a program and an address. */
export class GraceLab extends IpmiLab {
  constructor({ nodes, isFenced }: GraceLabSetup) {
    const unfenced = {
      fencing: "",
      more: "properties: { fencing-enabled: false, no-quorum-policy: stop }\n",
    };
    super({ nodes, intervalMs: 100, ...(!isFenced && unfenced) });
    const groups = this.nodes.map(
      ({
        index,
        name,
      }) => `  ip${index}: { agent: vip, params: { ip: 10.77.0.${100 + index}/24, nic: eth0 }, operations: { monitor: 1s } }
  app${index}: { agent: service, params: { command: "echo app${index} >>${this.#startLog}; exec sleep 100000" }, operations: { monitor: 1s } }
  group${index}: { group: [ip${index}, app${index}], prefer: [${name}] }\n`,
    );
    for (const node of this.nodes) writeFileSync(node.configFile, groups.join(""), { flag: "a" });
  }

  get #startLog(): string {
    return join(this.lab.directory, "starts");
  }

  /** Every start of a program, and every order to a BMC. */
  disturbances(): string[] {
    const starts = existsSync(this.#startLog) ? readFileSync(this.#startLog, "utf8") : "";
    return [...starts.split("\n").filter(Boolean), ...this.journal()];
  }

  /** Waits until all nodes agree that every group runs at home, and nothing has failed. */
  async settled(): Promise<void> {
    await until("every group runs on its node", async () => {
      const reports = await Promise.all(this.nodes.map((node) => node.report()));
      return reports.every((report) => {
        if (report?.transition.state !== "idle" || report.failures.length > 0) return false;
        if (report.nodes.some(({ state }) => state !== "online")) return false;
        return this.nodes.every(({ index, name }) => {
          const app = report.resources.find(({ id }) => id === `app${index}`);
          return app?.role === "Started" && app.nodes.join() === name;
        });
      });
    });
  }

  async dc(): Promise<LabNode> {
    return this.lab.node(
      await until("there is a DC", async () => (await this.nodes[0]!.report())?.dc ?? undefined),
    );
  }

  /** Causes every kind of interruption for each duration, and fails if any disturbs the cluster. */
  async ridesOut(durationsMs: readonly number[]): Promise<void> {
    const before = this.disturbances();
    // The nodes take turns, because one that is silent too often is expelled. Of three nodes, each gets two turns.
    let victim = await this.dc();
    for (const kind of [
      "node",
      "node",
      "inbound",
      "outbound",
      "carrier",
      "all",
      "frozen",
    ] as const) {
      // An interruption right after a longer freeze counts as a part of that freeze.
      for (const ms of kind === "frozen" ? [...durationsMs].sort((a, b) => a - b) : durationsMs) {
        await interruptNode(this.lab, victim, kind, ms);
        const isSettled = await this.settled().then(
          () => true,
          () => false,
        );
        const found = [isSettled, this.disturbances()];
        const logs = this.nodes.map((node) => node.logTail(25)).join("\n\n");
        deepStrictEqual(
          found,
          [true, before],
          `${kind}, ${victim.name}, ${ms} ms: ${found}\n${logs}`,
        );
      }
      if (kind !== "all") victim = this.nodes[victim.index % this.nodes.length]!;
    }
  }
}
