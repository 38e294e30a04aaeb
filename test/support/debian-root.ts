import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { ROOT } from "../../src/tools/build/checkout.ts";

/** The path of a cached, minimal Debian 12; see test/roots/debian-root.sh. */
export function debianRoot(installed: string, downloaded = ""): string {
  const args = ["bookworm", installed, downloaded];
  return `${execFileSync(join(ROOT, "test/roots/debian-root.sh"), args)}`.trim();
}
