import { existsSync, mkdirSync, rmdirSync, writeFileSync } from "node:fs";
import { expect, onTestFinished, test, vi } from "vitest";
import { SupervisedScript } from "../../src/io/agents/supervised-script.ts";
import { helperWatch } from "../../src/io/process/helper-watch.ts";
import { lacks, optional, ROOT_USER } from "../support/prerequisites.ts";

const V2 = existsSync("/sys/fs/cgroup/unified") ? "/sys/fs/cgroup/unified" : "/sys/fs/cgroup";

function canMakeGroup(path: string, file: string): boolean {
  try {
    mkdirSync(path);
  } catch {
    return false;
  }
  const hasFreezer = existsSync(`${path}/${file}`);
  rmdirSync(path);
  return hasFreezer;
}

// With v1, a frozen process does not even exit on SIGKILL.
for (const [version, root, file, frozen, thawed] of [
  [1, "/sys/fs/cgroup/freezer", "freezer.state", "FROZEN", "THAWED"],
  [2, V2, "cgroup.freeze", "1", "0"],
] as const) {
  const group = `${root}/paceline-test-${process.pid}`;
  const freezer = optional(`the freezer of cgroup v${version}`, () => canMakeGroup(group, file));

  test.skipIf(lacks(ROOT_USER, freezer))(
    `a helper frozen by cgroup v${version} is replaced`,
    async () => {
      const events: string[] = [];
      helperWatch.onNote = ({ event }) => events.push(event);
      const script = new SupervisedScript({ name: "helper", command: () => ["cat"] });
      mkdirSync(group);
      onTestFinished(async () => {
        script.release();
        writeFileSync(`${group}/${file}`, thawed);
        await vi.waitFor(() => rmdirSync(group), 30_000);
      });
      script.start();
      const { pid } = script;
      writeFileSync(`${group}/cgroup.procs`, String(pid));
      writeFileSync(`${group}/${file}`, frozen);
      await expect.poll(() => events).toEqual(["helper-lost", "helper-restored"]);
      expect([undefined, pid]).not.toContain(script.pid);
    },
  );
}
