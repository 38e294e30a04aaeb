import { describe, expect, test } from "vitest";
import { OPERATOR_PROFILES } from "./operator-profiles.ts";
import { type OperatorRun, simulateCommands } from "./operator-simulation.ts";

describe("exit codes and closing sentences agree with the machines", { timeout: 120_000 }, () => {
  test.each(OPERATOR_PROFILES.map((profile, seed) => ({ ...profile, profile, seed })))(
    "$name",
    async ({ profile, seed }) => {
      const { counts } = await simulateCommands({ profile, seed }, 15);
      expect(counts["claims checked"]).toBeGreaterThan(3);
      expect(counts["reboots after a drain"]).toBeGreaterThan(0);
    },
  );

  test("the check notices a service that dies unnoticed after its move", async () => {
    const prepare: OperatorRun["prepare"] = ({ hosts, queue }) => {
      const started = new Set<string>();
      for (const { world } of hosts) {
        const { onOutcome } = world;
        world.onOutcome = (command, outcome) => {
          onOutcome(command, outcome);
          if (command.resource !== "db") return;
          if (command.action === "start") started.add(world.host);
          // The first monitor has seen it running.
          if (command.action === "monitor" && started.size > 1)
            queue.after(0, () => world.kill("db"));
        };
      }
    };
    const run = simulateCommands({ profile: OPERATOR_PROFILES[0]!, seed: 0, prepare }, 15);
    await expect(run).rejects.toThrow(/this is false/);
  });
});
