import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Random } from "../../../src/core/random.ts";
import type { StatusReport } from "../../../src/model/reports/status-report.ts";
import type { DrillKind } from "../drill-kinds.ts";
import type { Machine } from "./lab-machine.ts";
import type { MachineRoom } from "./machine-room.ts";
import { RememberedSetting } from "./remembered-setting.ts";
import { nodeNames, safetyDefinition } from "./safety-definition.ts";
import { pick } from "./safety-faults.ts";

const SETTINGS = ["job", "standby", "placement", "revision"] as const;
type Setting = (typeof SETTINGS)[number];

export type Settings = Readonly<Record<Setting, string>>;

export const FIRST_SETTINGS: Settings = {
  job: "start",
  standby: "online",
  placement: "clear",
  revision: "0",
};

/** Reads the settings from a node's status and its definition. */
export function settingsIn({ overrides }: StatusReport, definition: string): Settings {
  const find = (kind: string) => overrides.find((override) => override.kind === kind);
  return {
    job: find("stop") === undefined ? "start" : "stop",
    standby: find("standby") === undefined ? "online" : "standby",
    placement: find("migrate")?.node ?? "clear",
    revision: /^# revision (\d+)/.exec(definition)?.[1] ?? "none",
  };
}

/** A client that changes settings with the real CLI during one round, and remembers which changes were acknowledged. */
export class Operator {
  readonly settings: Readonly<Record<Setting, RememberedSetting>>;
  readonly #room: MachineRoom;
  readonly #kind: DrillKind;

  constructor(room: MachineRoom, kind: DrillKind, observed: Settings) {
    this.#room = room;
    this.#kind = kind;
    const entries = SETTINGS.map((name) => [name, new RememberedSetting(observed[name])]);
    this.settings = Object.fromEntries(entries);
  }

  /** Changes a setting on any node that runs this release, whether or not it is cut off. */
  async change(random: Random, setting: Setting = pick(SETTINGS, random)): Promise<void> {
    const machines = this.#room.machines.filter(({ program }) => program === undefined);
    const { value, args } = this.#command(setting, random);
    const isAcknowledged = await this.run(pick(machines, random), args);
    this.settings[setting].record(value, isAcknowledged);
    if (isAcknowledged) this.#room.count("acknowledged changes");
  }

  async run(machine: Machine, args: readonly string[]): Promise<boolean> {
    const { code, stderr } = await machine.node.paceline(...args);
    const outcome = `exit ${code} ${stderr.split("\n")[0]}`;
    this.#room.note(`${machine.name}: paceline ${args.join(" ")}: ${outcome}`);
    return code === 0;
  }

  /** With `wereCopiesDestroyed`, only changes from before this round must have survived. */
  findLostChange(observed: Settings, wereCopiesDestroyed: boolean): string | undefined {
    const test = wereCopiesDestroyed ? "mayHaveBeen" : "allows";
    const lost = SETTINGS.find((name) => !this.settings[name][test](observed[name]));
    return lost && `${lost} is "${observed[lost]}", not "${this.settings[lost].value}"`;
  }

  #command(setting: Setting, random: Random): { value: string; args: string[] } {
    const another = (...values: string[]): string => {
      const others = values.filter((value) => value !== this.settings[setting].value);
      return pick(others, random);
    };
    switch (setting) {
      case "job": {
        const value = another("start", "stop");
        return { value, args: ["resource", value, "job"] };
      }
      case "standby": {
        const value = another("online", "standby");
        return { value, args: ["node", value, "node2"] };
      }
      case "placement": {
        const value = another("clear", ...nodeNames(this.#kind));
        const args = value === "clear" ? ["clear", "shop"] : ["migrate", "shop", value];
        return { value, args: ["resource", ...args] };
      }
      case "revision": {
        const { directory } = this.#room.lab;
        const value = String(random.below(2 ** 31));
        const file = join(directory, `revision-${value}.yaml`);
        writeFileSync(file, safetyDefinition(this.#kind, directory, value));
        return { value, args: ["config", "apply", "--yes", file] };
      }
    }
  }
}
