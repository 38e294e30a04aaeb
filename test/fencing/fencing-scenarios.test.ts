import { join } from "node:path";
import { describe } from "vitest";
import type { FenceOperation } from "../../src/fencing/fence-types.ts";
import type { FencingDevice } from "../../src/model/definition/definition.ts";
import { type ScenarioCommand, testScenarios } from "../support/scenario-file.ts";
import { type Behaviour, device, FenceLab, honest, settings, unreachable } from "./fence-lab.ts";

const BEHAVIOURS: Readonly<Record<string, Behaviour>> = {
  honest,
  unreachable,
  silent: () => "silent",
  /** Takes every order, and the node keeps its power. */
  lying: (command, lab) =>
    command.action === "status" ? honest(command, lab) : { after: 200, outcome: TAKEN },
};
const TAKEN = { ok: true, detail: "ordered" };

/**
 * `devices` with a line for each (`bmc a behaviour=lying`) and `levels a bmc left,right`; then what happens:
 * fence, committed, joins, confirm, and time in milliseconds (run).
 */
function runner() {
  const devices: FencingDevice[] = [];
  const levels: Record<string, string[][]> = {};
  const behaviours: Record<string, Behaviour> = {};
  let lab: FenceLab | undefined;
  let told = 0;

  const news = (): string[] => {
    const lines = (lab?.outputs.slice(told) ?? []).flatMap(({ at, output }) => {
      if (output.kind === "run-device") {
        const { device: name, action, target: node } = output.command;
        return [`${at} ${name} ${action} ${node}`];
      }
      if (output.kind !== "fenced") return [];
      const { target, operation, ok, detail } = output;
      return [`${at} ${operation} of ${target} ${ok ? "succeeded" : "failed"}: ${detail}`];
    });
    told = lab?.outputs.length ?? 0;
    return folded(lines);
  };

  return ({ name, args, options, body }: ScenarioCommand): readonly string[] => {
    const [first = "", ...others] = args;
    if (name === "devices") {
      for (const [word = "", ...more] of body.map((line) => line.split(" "))) {
        if (word === "levels") levels[more[0]!] = more.slice(1).map((level) => level.split(","));
        else {
          const [behaviour = "behaviour=honest"] = more.filter((each) => each.includes("="));
          devices.push(
            device(
              word,
              more.filter((each) => !each.includes("=")),
            ),
          );
          behaviours[word] = BEHAVIOURS[behaviour.slice("behaviour=".length)]!;
        }
      }
      return [];
    }
    lab ??= new FenceLab(settings(devices, levels), behaviours);
    if (name === "fence") {
      const more = { byHand: options.has("by"), delayMs: Number(options.get("delay") ?? 0) };
      lab.fence(first, (others[0] ?? "reboot") as FenceOperation, more);
    } else if (name === "confirm") {
      lab.give({ kind: "confirm", target: first, author: others[0] ?? "" });
    } else if (name === "joins") {
      lab.give({ kind: "withdraw", target: first, why: `${first} has joined` });
    } else if (name === "committed") lab.give({ kind: "committed", target: first });
    else if (name === "run") lab.run(lab.now + Number(first));
    else return [`unknown command ${name}`];
    return news();
  };
}

/** The same call of a device again and again is one line. */
function folded(lines: readonly string[]): string[] {
  const callOf = (line = "") => line.slice(line.indexOf(" "));
  return lines.flatMap((line, i) => {
    if (callOf(line) !== callOf(lines[i - 1])) return [line];
    return callOf(line) === callOf(lines[i + 1]) ? [] : [`${line} (again and again until then)`];
  });
}

describe("scenarios", () => {
  testScenarios(join(import.meta.dirname, "../scenarios/fencing"), runner);
});
