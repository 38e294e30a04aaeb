import { STANDARD_PATH } from "../process/start-process.ts";
import type { AgentLookup } from "./agent-lookup.ts";
import { AGENT_FILE_VARIABLE } from "./agent-orphans.ts";

const INHERITED = {
  HOME: process.env["HOME"] ?? "/root",
  ...(process.env["TZ"] === undefined ? {} : { TZ: process.env["TZ"] }),
};

/** The complete environment of an agent's process, whether the daemon or the guardian starts it. */
export function processEnvironment(
  variables: Readonly<Record<string, string>>,
  { file, env }: Extract<AgentLookup, { found: true }>,
  helperDir: string | undefined,
): Record<string, string> {
  const PATH = helperDir === undefined ? STANDARD_PATH : `${helperDir}:${STANDARD_PATH}`;
  return { PATH, LANG: "C.UTF-8", ...INHERITED, ...variables, ...env, [AGENT_FILE_VARIABLE]: file };
}
