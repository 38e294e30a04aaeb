import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, test } from "vitest";
import { until } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { IPMI, lacks, NAMESPACES } from "../support/prerequisites.ts";
import { DrbdLab } from "./drbd-lab.ts";

const FILES = [
  "/usr/lib/ocf/resource.d/linbit/drbd",
  "/usr/lib/ocf/resource.d/heartbeat/nfsserver",
  "/usr/sbin/exportfs",
  "/dev/loop-control",
];

let lab: DrbdLab | undefined;
afterEach(() => lab?.close());

test.skipIf(lacks(NAMESPACES, ...FILES, IPMI))(
  "files on DRBD follow its primary, whatever ends",
  async () => {
    lab = new DrbdLab();
    const { nodes } = lab.lab;
    const kept: string[] = [];
    const write = async (node: LabNode, name: string) => {
      await lab?.inside(node, "sh", "-c", `echo ${name} >/srv/nfs/data/${name} && sync`);
      kept.push(name);
    };
    const expectAll = async (node: LabNode) => {
      const files = (await lab?.inside(node, "ls", "/srv/nfs/data"))?.trim().split("\n");
      expect(files).toEqual(expect.arrayContaining(kept));
    };

    for (const node of nodes) node.start();
    const first = await lab.serving();
    await write(first, "first");

    // The threads of the kernel's server end.
    writeFileSync(join(first.host!.pathOf("/proc/fs"), "nfsd/threads"), "0\n");
    await until("their end is noticed", () => first.hasFailure());
    const second = await lab.serving();
    await expectAll(second);
    await write(second, "after-end-of-server");

    await second.crash();
    const third = await lab.serving();
    expect(third).not.toBe(second);
    await expectAll(third);
    await write(third, "after-crash");
    // The cluster cut its power once, and DRBD's handler saw no need to do it again.
    expect(lab.powerCuts[second.index - 1]).toBe(1);

    second.start();
    expect(await lab.serving()).toBe(third);
    await expectAll(third);

    await Promise.all(nodes.map((node) => node.stop()));
    for (const node of nodes) node.start();
    const last = await lab.serving();
    await expectAll(last);
    await write(last, "after-cold-start");
    expect(lab.hadSplitBrain).toBe(false);
  },
  900_000,
);
