import { runTool } from "../process/run-tool.ts";

/**
 * Whether a host has this address. Call it just after sending to the address: on the local network,
 * the neighbour table then has the answer (ip-neighbour(8)). Otherwise a ping is tried. Returns
 * undefined if that is inconclusive.
 */
export async function hostExists(address: string): Promise<boolean | undefined> {
  const known = await output("ip", ["neigh", "show", "to", address.split("%")[0] ?? ""]);
  if (known?.includes("lladdr")) return true;
  if (known !== undefined && /FAILED|INCOMPLETE/.test(known)) return false;
  const answer = await output("ping", ["-n", "-q", "-c", "1", "-W", "1", address]);
  return answer === undefined ? undefined : true;
}

/** Returns undefined if the program fails or is missing. */
async function output(program: string, args: readonly string[]): Promise<string | undefined> {
  const { ok, stdout } = await runTool([program, ...args], { cwd: "/", timeoutMs: 3_000 });
  return ok ? stdout : undefined;
}
