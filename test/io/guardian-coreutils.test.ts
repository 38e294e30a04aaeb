import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import { OWN_AGENT_DIR } from "../../src/io/agents/agent-lookup.ts";
import { quoted } from "../../src/io/guardian/guardian-lines.ts";
import { STANDARD_PATH } from "../../src/io/process/start-process.ts";
import { lacks } from "../support/prerequisites.ts";
import { ExecutorLab } from "./executor-lab.ts";

/** The second is where Debian's rust-coreutils has the programs of uutils. */
for (const directory of ["/usr/bin", "/usr/lib/cargo/bin/coreutils"]) {
  test.skipIf(lacks(`${directory}/timeout`))(
    `the guardian works with the programs in ${directory}`,
    async () => {
      const lab = new ExecutorLab();
      onTestFinished(() => lab.close());
      const value = `x  'y' "$z" \\c #`;
      const marker = `60.${process.pid}`;
      const stops = [
        [
          "20",
          "odd",
          "",
          `guard_env=a-b=${value}`,
          "guard_env=c.d=e",
          "--",
          "/bin/bash",
          "-c",
          `printenv a-b c.d >${lab.dir}/seen; exit 5`,
        ],
        ["1", "hung", "", "--", "/bin/sh", "-c", `sleep ${marker} & wait`],
      ];
      spawnSync("/bin/sh", [`${OWN_AGENT_DIR}/lib/guardian`, lab.dir, "t", "0"], {
        input: stops.map((words, slot) => `set ${slot} ${words.map(quoted).join(" ")}\n`).join(""),
        env: { PATH: `${directory}:${STANDARD_PATH}` },
      });
      expect(readFileSync(`${lab.dir}/seen`, "utf8")).toBe(`${value}\ne\n`);
      expect(readFileSync(`${lab.dir}/guardian.report`, "utf8")).toMatch(
        /^\d+\.\d+ stopped hung 137\n\d+\.\d+ stopped odd 5$/m,
      );
      await lab.isGone(marker);
    },
  );
}
