import { expect } from "vitest";
import { until } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { emptyDirectory } from "../../src/tools/lab/own-host.ts";

/** Starts the daemon with an empty run directory, as after a boot. */
export function boot(node: LabNode): void {
  emptyDirectory(node.runDir);
  node.start();
}

/** Runs a command that must succeed, and returns all its output. */
export async function succeeds(node: LabNode, ...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await node.paceline(...args);
  expect(code, stdout + stderr).toBe(0);
  return stdout + stderr;
}

/** Waits until `paceline status` prints the text, and returns its output on one line. */
export async function untilStatus(node: LabNode, text: string): Promise<string> {
  let last = "";
  const shows = async () => {
    last = (await node.paceline("status")).stdout;
    const line = last.replaceAll(/\s+/g, " ");
    return line.includes(text) && line;
  };
  return await until(text, shows, 90_000).catch((cause: unknown) => {
    throw new Error(`the status of ${node.name} lacks "${text}":\n${last}`, { cause });
  });
}

/** Runs `fence confirm` as soon as status advises it. */
export async function confirmOff(node: LabNode, peer: LabNode): Promise<string> {
  await untilStatus(node, `paceline fence confirm ${peer.name}`);
  return await succeeds(node, "fence", "confirm", peer.name, "--yes");
}

/** Turns a three-node example into a pair whose survivor continues after a clean leave. */
export function asPair(example: string): string {
  return example
    .replace(", node3: 10.77.0.3", "")
    .replace("fencing-enabled: false", "fencing-enabled: false, no-quorum-policy: stop");
}
