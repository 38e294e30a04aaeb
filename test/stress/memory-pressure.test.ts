import { existsSync, mkdirSync, readFileSync, rmdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { run, until } from "../../src/tools/lab/lab-commands.ts";
import { GraceLab } from "../support/grace-lab.ts";
import { IPMI, lacks, NAMESPACES } from "../support/prerequisites.ts";

const MIB = 2 ** 20;

/** A new memory control group, in version 1 or 2 of the interface. */
function memoryGroup() {
  const own = /^\d+:memory:(.*)$/m.exec(readFileSync("/proc/self/cgroup", "utf8"))?.[1];
  const path = join(
    "/sys/fs/cgroup",
    own === undefined ? "" : `memory${own}`,
    `paceline-test-${process.pid}`,
  );
  mkdirSync(path);
  const file = (...names: string[]) => names.map((name) => join(path, name)).find(existsSync)!;
  const read = (...names: string[]) => readFileSync(file(...names), "utf8");
  return {
    processList: file("cgroup.procs"),
    limitTo(bytes: number) {
      writeFileSync(file("memory.max", "memory.limit_in_bytes"), String(bytes));
    },
    timesAtLimit: () =>
      Number(/^(?:max )?(\d+)$/m.exec(read("memory.events", "memory.failcnt"))?.[1]),
    async remove() {
      await until("the group is empty", async () => read("cgroup.procs") === "");
      rmdirSync(path);
    },
  };
}

test.skipIf(lacks(NAMESPACES, IPMI, "choom"))(
  "a node whose memory is full and whose disk is saturated is not fenced, and accepts changes",
  async () => {
    const lab = new GraceLab({ nodes: 3, isFenced: true });
    const group = memoryGroup();
    onTestFinished(async () => {
      lab.close();
      await group.remove();
    });
    const node = lab.nodes[0]!;
    const started = lab.startAll();
    writeFileSync(group.processList, String(node.pid));
    await started;
    await lab.settled();
    const before = lab.disturbances();

    // The whole node gets what the unit reserves for the daemon.
    group.limitTo(256 * MIB);
    // The unit gives the daemon an OOM score 900 below the others'. A writer that is killed starts again.
    const load = `choom -n 900 -- dd if=/dev/zero of="$0" bs=4M count=128 conv=fsync; choom -n 900 -- cksum "$0"`;
    const script = `echo $$ >"$0"; exec timeout 30 sh -c 'while :; do ${load}; done' "$1"`;
    let isOver = false;
    const writers = Promise.all(
      ["a", "b", "c"].map((name) =>
        run("sh", ["-ec", script, group.processList, join(node.directory, name)]),
      ),
    ).finally(() => {
      isOver = true;
    });
    while (!isOver) {
      for (const verb of ["stop", "start"]) {
        expect(await node.paceline("resource", verb, "vip", "--wait")).toMatchObject({ code: 0 });
      }
    }

    expect((await writers).map(({ code }) => code)).toEqual([124, 124, 124]);
    expect(group.timesAtLimit()).toBeGreaterThan(1_000);
    await lab.settled();
    expect(lab.disturbances()).toEqual(before);
  },
  180_000,
);
