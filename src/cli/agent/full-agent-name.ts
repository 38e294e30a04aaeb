import { BUILTIN_AGENTS } from "../../config/values/agent-name-reader.ts";
import { installedNames } from "../../io/executor/agent-presence.ts";
import { usageError } from "../common/cli-error.ts";

/** Finds an installed agent by its type alone, as pcs does. Like crmsh, it prefers the provider heartbeat. */
export function fullAgentName(name: string): string {
  if (name.includes(":") || BUILTIN_AGENTS.includes(name)) return name;
  const found = installedNames().filter((each) =>
    each.toLowerCase().endsWith(`:${name.toLowerCase()}`),
  );
  const usual = found.find((each) => each.startsWith("ocf:heartbeat:"));
  if (usual !== undefined || found.length < 2) return usual ?? found[0] ?? name;
  throw usageError(`several agents are named ${name}`, `write one of ${found.join(", ")}`);
}
