import type { AgentLookup } from "./agent-lookup.ts";
import { AGENT_FILE_VARIABLE } from "./agent-orphans.ts";
import { hostEnvironment } from "./environment-file.ts";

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
  const host = hostEnvironment().variables;
  const PATH = helperDir === undefined ? host.PATH : `${helperDir}:${host.PATH}`;
  return {
    LANG: "C.UTF-8",
    ...INHERITED,
    ...host,
    PATH,
    ...variables,
    ...env,
    [AGENT_FILE_VARIABLE]: file,
  };
}
