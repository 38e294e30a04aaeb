import { runTool } from "../../io/process/run-tool.ts";
import type { Finding } from "./network-findings.ts";

/** Optional features of this host: a command that tests each, and the finding if it fails. */
const CHECKS = [
  {
    // The helpers name this path, and use these modules.
    command: ["/usr/bin/perl", "-Mstrict", "-Mwarnings", "-e", "1"],
    code: "NO_PERL",
    message: "Perl is missing, so addresses move more slowly",
    hint: "install the package perl-base or perl-interpreter, then restart the daemon",
  },
  {
    // The highest priority that the daemon uses: see agents/lib/perl/priority-lender.
    command: ["chrt", "--rr", "5", "true"],
    code: "NO_REAL_TIME",
    message: "real-time priority is refused, so heartbeats may be late when the host is busy",
    hint: "run `chrt --rr 5 true` as root to see why; it needs util-linux, CAP_SYS_NICE, and a control group that allows real-time tasks",
  },
] as const;

/** Reports the optional features that this host lacks. The cluster works without them. */
export async function hostFindings(): Promise<Finding[]> {
  const findings: Finding[] = [];
  for (const { command, ...finding } of CHECKS) {
    const { ok } = await runTool(command, { timeoutMs: 10_000 });
    if (!ok) findings.push({ ...finding, severity: "info" });
  }
  return findings;
}
