import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { ROOT } from "../../src/tools/build/checkout.ts";

/** Debian 12 and 13. */
export type DebianSuite = "bookworm" | "trixie";

/** The path of a cached, minimal Debian; see test/roots/debian-root.sh. */
export function debianRoot(
  installed: string,
  downloaded = "",
  suite: DebianSuite = "trixie",
): string {
  const args = [suite, installed, downloaded];
  return `${execFileSync(join(ROOT, "test/roots/debian-root.sh"), args)}`.trim();
}
