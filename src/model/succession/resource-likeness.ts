import type { ResourceTraits } from "./resource-traits.ts";

/** The parameters by which common agents select the address, device or data that they manage. */
const IDENTIFYING = new Set([
  ...["ip", "ipv6addr", "address", "destination", "port", "name", "state", "command"],
  ...["device", "directory", "drbd_resource", "vgname", "volgrpname"],
  ...["config", "configfile", "config_file", "data_directory", "datadir", "pgdata"],
]);
const SMALL_EDIT_PARAMS = 2;

/** How likely it is that a new primitive manages what an old one managed, from the weakest evidence to the strongest. */
const GRADES = [
  "unrelated",
  /** It is in the group or clone of the old one. */
  "same-group",
  /** It has the same agent, for another object. */
  "same-agent",
  /** It has a value or a type of agent that only the old one had. */
  "shared-clue",
  /** It names the same address, device or data, but with another agent or among others. */
  "shared-object",
  /** It has the same agent, and the definition does not tell whether the object differs. */
  "possibly-same",
  /** It has the same agent and object, after at most a small edit. */
  "same",
] as const;

export type Likeness = (typeof GRADES)[number];

interface Circumstances {
  /**
   * Similar parameters do not count: only a configuration or a clue that has passed from one to the other does.
   * This is for comparing with resources that may have existed beside the old one.
   */
  readonly needsEvidence?: boolean;
}

/** Whether `next` resembles `old` at least to this grade. */
export function resembles(
  old: ResourceTraits,
  next: ResourceTraits,
  threshold: Likeness,
  circumstances?: Circumstances,
): boolean {
  return GRADES.indexOf(likeness(old, next, circumstances)) >= GRADES.indexOf(threshold);
}

/** The first of the old primitives that `next` resembles most, if that is at least to this grade. */
export function likeliestPredecessor(
  olds: readonly ResourceTraits[],
  next: ResourceTraits,
  threshold: Likeness,
): ResourceTraits | undefined {
  const grades = olds.map((old) => GRADES.indexOf(likeness(old, next)));
  const best = Math.max(GRADES.indexOf(threshold), ...grades);
  return olds[grades.indexOf(best)];
}

/** The only comparison that decides whether one resource may succeed another. Its users choose a threshold. */
export function likeness(
  old: ResourceTraits,
  next: ResourceTraits,
  { needsEvidence = false }: Circumstances = {},
): Likeness {
  const isEqual = old.fingerprint === next.fingerprint;
  const sharesClue = old.ownClues.some((clue) => next.clues.has(clue));
  if (needsEvidence && !isEqual) return sharesClue ? "shared-clue" : "unrelated";
  const byParams = compareParams(old, next);
  if (byParams !== undefined) return byParams;
  if (isEqual || old.addresses.some((each) => next.addresses.includes(each)))
    return "shared-object";
  if (sharesClue) return "shared-clue";
  if (old.agent === next.agent) return "same-agent";
  return old.top === next.top ? "same-group" : "unrelated";
}

/** Returns undefined if the parameters select different objects. */
function compareParams(a: ResourceTraits, b: ResourceTraits): Likeness | undefined {
  const names = [...new Set([...a.params.keys(), ...b.params.keys()])];
  const equal = names.filter((name) => comparable(a, name) === comparable(b, name));
  const identifies = (name: string): boolean => IDENTIFYING.has(name);
  if (a.agent !== b.agent) return equal.some(identifies) ? "shared-object" : undefined;
  const edited = names.filter((name) => !equal.includes(name));
  const changed = edited.filter((name) => a.params.has(name) && b.params.has(name));
  if (changed.some(identifies)) return equal.some(identifies) ? "possibly-same" : undefined;
  if (edited.some(identifies) || edited.length > SMALL_EDIT_PARAMS) return "possibly-same";
  if (!shareNode(a, b)) return "possibly-same";
  // Any parameter of a foreign agent may be the identifying one.
  const isSmallEdit = a.agent.startsWith("ocf:paceline:") || changed.length <= equal.length;
  return isSmallEdit ? "same" : "possibly-same";
}

function comparable({ params }: ResourceTraits, name: string): string | undefined {
  return name === "ip" ? params.get(name)?.replace(/\/\d+/g, "") : params.get(name);
}

/** Databases on different nodes may have the same directory. */
function shareNode(a: ResourceTraits, b: ResourceTraits): boolean {
  const [these, those] = [a, b].map(({ params }) => params.get("nodes")?.split(" "));
  return these === undefined || those === undefined || these.some((node) => those.includes(node));
}
