import type { ResourceTraits } from "./resource-traits.ts";

/** The parameters by which common agents select the address, device or data that they manage. */
const IDENTIFYING = new Set([
  ...["ip", "ipv6addr", "address", "destination", "port", "name", "state", "command"],
  ...["device", "directory", "drbd_resource", "vgname", "volgrpname"],
  ...["config", "configfile", "config_file", "data_directory", "datadir", "pgdata"],
]);
const SMALL_EDIT_PARAMS = 2;

/**
 * Compares what two primitives manage: `same` after at most a small edit, `unknown` if the definition does not
 * tell, `replacement` for another object of the same agent or the same object under another agent.
 */
export function likeness(
  a: ResourceTraits,
  b: ResourceTraits,
): "same" | "unknown" | "replacement" | "unrelated" {
  const names = [...new Set([...a.params.keys(), ...b.params.keys()])];
  const equal = names.filter((name) => comparable(a, name) === comparable(b, name));
  const identifies = (name: string): boolean => IDENTIFYING.has(name);
  if (a.agent !== b.agent) return equal.some(identifies) ? "replacement" : "unrelated";
  const edited = names.filter((name) => !equal.includes(name));
  const changed = edited.filter((name) => a.params.has(name) && b.params.has(name));
  if (changed.some(identifies)) return equal.some(identifies) ? "unknown" : "replacement";
  if (edited.some(identifies) || edited.length > SMALL_EDIT_PARAMS) return "unknown";
  if (!shareNode(a, b)) return "unknown";
  // Any parameter of a foreign agent may be the identifying one.
  return a.agent.startsWith("ocf:paceline:") || changed.length <= equal.length ? "same" : "unknown";
}

function comparable({ params }: ResourceTraits, name: string): string | undefined {
  return name === "ip" ? params.get(name)?.replace(/\/\d+/g, "") : params.get(name);
}

/** Databases on different nodes may have the same directory. */
function shareNode(a: ResourceTraits, b: ResourceTraits): boolean {
  const [these, those] = [a, b].map(({ params }) => params.get("nodes")?.split(" "));
  return these === undefined || those === undefined || these.some((node) => those.includes(node));
}
