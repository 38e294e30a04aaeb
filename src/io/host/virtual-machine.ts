import { readFile } from "node:fs/promises";
import { runTool } from "../process/run-tool.ts";

/** Whether this host runs under a hypervisor. Only x86 has a processor flag for that. Never rejects. */
export async function isVirtualMachine(): Promise<boolean> {
  const processors = await readFile("/proc/cpuinfo", "utf8").catch(() => "");
  if (/^flags\s*:.* hypervisor\b/m.test(processors)) return true;
  return (await runTool(["systemd-detect-virt", "--vm", "--quiet"], { timeoutMs: 10_000 })).ok;
}
