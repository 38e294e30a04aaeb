import { runTool } from "../process/run-tool.ts";

/** Looks up a group with getent(1), which also covers directory services. Returns undefined if there is none. */
export async function groupId(name: string): Promise<number | undefined> {
  const { ok, stdout } = await runTool(["getent", "group", name], {
    timeoutMs: 10_000,
    fastPath: true,
  });
  const id = Number(stdout.split(":")[2]);
  return ok && Number.isInteger(id) ? id : undefined;
}
