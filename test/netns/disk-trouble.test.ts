import { execFileSync, spawnSync } from "node:child_process";
import {
  existsSync,
  mkdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { afterEach, describe, expect, test } from "vitest";
import { Lab } from "../../src/tools/lab/lab.ts";
import { until } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { FollowedPage } from "../support/followed-page.ts";
import { labTerminals } from "../support/lab-terminals.ts";
import { definition, log, NAMES, ONE_DUMMY, report, settled } from "../support/patient-lab.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

describe.skipIf(lacks(NAMESPACES))("the disk of a real daemon", { timeout: 120_000 }, () => {
  let lab: Lab;
  const mounted: string[] = [];
  afterEach(() => {
    for (const directory of mounted.splice(0)) tryUmount(directory);
    lab.close();
  });

  test.each([
    { state: "read-only", options: "size=1m,ro", said: "the file system is read-only" },
    { state: "full", options: "size=64k", said: "the file system is full" },
  ])(
    "started with a state directory that is $state, a node does what it can, and says so",
    async ({ options, said }) => {
      lab = new Lab({ nodes: NAMES, definition: definition(ONE_DUMMY) });
      const node = lab.nodes[2] as LabNode;
      mount(node.stateDir, options);
      for (const each of lab.nodes) each.start();
      await settled(lab.nodes);
      const isSaid = async () => {
        const { stdout } = await node.paceline("status");
        return stdout.includes("node3 cannot write its state") && stdout.includes(said);
      };
      await until("status says what is wrong", isSaid);
      remount(node.stateDir, "rw,size=8m");
      // ip-netns(8) gives each daemon its own mounts, which stay as they were when it started.
      if (options.endsWith("ro")) await node.restart();
      await until("it is over", async () => !(await isSaid()));
      await until("its state is written", async () => commitOf(node) > 0);
    },
  );

  test("a state directory that gets full: said with a hint, and nothing lost", async () => {
    lab = new Lab({ nodes: NAMES, definition: definition(ONE_DUMMY) });
    const [first, , node] = lab.nodes as [LabNode, LabNode, LabNode];
    mount(node.stateDir, "size=600k");
    await startedLast(node);

    const filler = join(node.stateDir, "filler");
    fill(filler);
    const versions = [1, 2, 3].map((n) => withComment(first, n));
    for (const text of versions) await applied(first, text);
    await until("the full disk is noted", async () =>
      log(node).includes("cannot write to the state directory"),
    );
    expect(log(node)).toContain("free space or repair the file system");
    const page = new FollowedPage("damaged-state", labTerminals(lab));
    await page.follow("A disk that cannot be written", first.name, 1);
    rmSync(filler);
    remount(node.stateDir, "size=8m");
    await page.follow("A disk that cannot be written");
    await settled(lab.nodes);
    const last = versions.at(-1) ?? "";
    await until("it has the last definition", async () => textOf(node) === last);
  });

  test("a state directory that becomes read-only under its daemon: status says so, and nothing is lost", async () => {
    lab = new Lab({ nodes: NAMES, definition: definition(ONE_DUMMY) });
    const [first, , node] = lab.nodes as [LabNode, LabNode, LabNode];
    mount(node.stateDir, "size=600k");
    await startedLast(node);
    let count = 0;
    // Linux lets no file system become read-only while a file is open for writing: it is full first.
    await until("it is read-only", async () => {
      count += 1;
      fill(join(node.stateDir, `filler${count}`));
      await applied(first, withComment(first, count));
      return tryRemount(node.stateDir, "ro");
    });
    await until("status says what is wrong, and what to do", async () => {
      const { stdout } = await node.paceline("status");
      return /node3 cannot write its state, .*\n +- .*the file system is read-only .*\n +→ see why \(dmesg\), repair and remount it/.test(
        stdout,
      );
    });
    const last = withComment(first, count + 1);
    await applied(first, last);
    const before = commitOf(node);
    remount(node.stateDir, "rw,size=8m");
    await until("it has the last definition", async () => textOf(node) === last);
    await until("status has no more to say of it", async () => {
      return !(await node.paceline("status")).stdout.includes("cannot write its state");
    });
    for (const each of lab.nodes) expect(log(each)).not.toContain('"event":"member-lost"');

    const isNoted = async () => commitOf(node) > before;
    await until("it is noted on its disk that it is committed", isNoted);
    // It is on the disk: a daemon that hears nobody has it from nowhere else.
    await node.kill();
    const mark = log(node).length;
    lab.setCable(node, false);
    node.start();
    await until("it answers alone", async () => {
      return (await node.paceline("config", "show")).stdout === last;
    });
    lab.setCable(node, true);
    await settled(lab.nodes);
    expect(log(node).slice(mark)).not.toContain('"event":"state-damaged"');
  });

  test("a state file cut in half: the node says so and gets everything from the others", async () => {
    lab = new Lab({ nodes: NAMES, definition: definition(ONE_DUMMY) });
    const { nodes } = lab;
    for (const each of nodes) each.start();
    await settled(nodes);
    const node = nodes[2] as LabNode;
    await node.kill();
    const file = join(node.stateDir, "state");
    truncateSync(file, Math.floor(statSync(file).size / 2));
    const mark = log(node).length;
    node.start();
    await settled(nodes);
    const since = log(node).slice(mark);
    expect(since).toContain('"event":"state-damaged"');
    expect(since).toMatch(/is damaged.*gets it from the others/);
  });

  /** So that another coordinates: it remains the DC when its disk takes nothing any more. */
  async function startedLast(node: LabNode): Promise<void> {
    const others = lab.nodes.filter((each) => each !== node);
    for (const each of others) each.start();
    await until("one of the others coordinates", async () => (await report(others[0]))?.dc != null);
    node.start();
    await settled(lab.nodes);
  }

  function mount(directory: string, options: string): void {
    mkdirSync(directory, { recursive: true });
    execFileSync("mount", ["-t", "tmpfs", "-o", options, "tmpfs", directory]);
    mounted.push(directory);
  }
});

function remount(directory: string, options: string): void {
  execFileSync("mount", ["-o", `remount,${options}`, directory]);
}

function tryRemount(directory: string, options: string): boolean {
  return (
    spawnSync("mount", ["-o", `remount,${options}`, directory], { stdio: "ignore" }).status === 0
  );
}

function tryUmount(directory: string): void {
  try {
    execFileSync("umount", ["-l", directory], { stdio: "ignore" });
  } catch {
    // It was never mounted.
  }
}

/** Takes all space that is left. */
function fill(file: string): void {
  try {
    for (let size = 4096; ; size += 4096) writeFileSync(file, Buffer.alloc(size));
  } catch {
    // Full, as was wanted.
  }
}

/** The definition with so long a comment that the journal must grow. */
function withComment(node: LabNode, n: number): string {
  return `${textOf(node)}${`# ${String(n).repeat(60)}\n`.repeat(2000)}`;
}

/** How far the log is committed, by the newest word of it in the state file. */
function commitOf(node: LabNode): number {
  const file = join(node.stateDir, "state");
  const text = existsSync(file) ? readFileSync(file, "latin1") : "";
  return Math.max(...[...text.matchAll(/"commit":(\d+)/g)].map(([, index]) => Number(index)));
}

function textOf(node: LabNode): string {
  return readFileSync(node.configFile, "utf8");
}

async function applied(node: LabNode, text: string): Promise<void> {
  const file = join(node.directory, "next.yaml");
  writeFileSync(file, text);
  const { code, stderr } = await node.paceline("config", "apply", file, "--yes");
  expect({ code, stderr }).toEqual({ code: 0, stderr: "" });
}
