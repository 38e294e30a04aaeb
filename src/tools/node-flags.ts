import { readFileSync } from "node:fs";

/** The Node.js flags in a program's shebang line. */
export function nodeFlagsOf(program: string): string[] {
  const line = readFileSync(program, "utf8").split("\n", 1)[0] ?? "";
  return /^#!\/usr\/bin\/env -S node (.*)$/.exec(line)?.[1]?.split(" ") ?? [];
}
