import { runTool } from "../process/run-tool.ts";

/**
 * Whether a host has that address, for one that was just sent something: in the same network the kernel
 * knows (ip-neighbour(8): it has a link-layer address, or resolving it has failed), behind a router a
 * ping may tell. Undefined: nobody knows.
 */
export async function isThere(address: string): Promise<boolean | undefined> {
  const known = await output("ip", ["neigh", "show", "to", address.split("%")[0] ?? ""]);
  if (known?.includes("lladdr")) return true;
  if (known !== undefined && /FAILED|INCOMPLETE/.test(known)) return false;
  const answer = await output("ping", ["-n", "-q", "-c", "1", "-W", "1", address]);
  return answer === undefined ? undefined : true;
}

/** Undefined: it failed, or there is no such program. */
async function output(program: string, args: readonly string[]): Promise<string | undefined> {
  const { ok, stdout } = await runTool([program, ...args], { cwd: "/", timeoutMs: 3_000 });
  return ok ? stdout : undefined;
}
