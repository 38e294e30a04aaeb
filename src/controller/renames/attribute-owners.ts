import { RECORD_PREFIX } from "../../cib/agent-records.ts";
import { hasRow, hasTrait } from "../../cib/attribute-traits.ts";
import type { Cib } from "../../model/cluster/cib.ts";
import type { ResourceTraits } from "../../model/succession/resource-traits.ts";

/** A record or permanent attribute whose name is `prefix + resource + suffix`. */
export interface OwnedAttribute {
  readonly name: string;
  readonly prefix: string;
  readonly resource: string;
  readonly suffix: string;
  readonly isRecord: boolean;
}

/** The records and permanent attributes that are named after a primitive. */
export function ownedAttributes(cib: Cib, resources: Iterable<ResourceTraits>): OwnedAttribute[] {
  const primitives = [...resources]
    .filter(({ agent }) => agent.startsWith("ocf:"))
    .sort((a, b) => b.id.length - a.id.length);
  return [...new Set(cib.attributes?.map(({ name }) => name))].flatMap((name) => {
    const isRecord = name.startsWith(RECORD_PREFIX);
    if (!hasTrait("permanent", name, "requested")) return [];
    if (!isRecord && (hasRow("permanent", name) || name.startsWith("paceline-"))) return [];
    const start = isRecord ? RECORD_PREFIX.length : 0;
    const found = ownerOf(name.slice(start).replace(/(\/.*|:\d+)$/, ""), isRecord, primitives);
    if (found === undefined) return [];
    const [resource, at] = found;
    const suffix = name.slice(start + at + resource.length);
    return { name, isRecord, resource, prefix: name.slice(0, start + at), suffix };
  });
}

/** Returns the resource, and where its id begins. Several ids may occur, as in `redis-cache` or `db-ip-state`. */
function ownerOf(
  name: string,
  isRecord: boolean,
  longestFirst: readonly ResourceTraits[],
): [string, number] | undefined {
  if (name.startsWith("#")) return undefined;
  const exact = longestFirst.find(
    ({ id, agent }) => name === `${isRecord ? agent.split(":").at(-1) : "master"}-${id}`,
  );
  if (exact !== undefined) return [exact.id, name.length - exact.id.length];
  for (const { id, agent } of longestFirst) {
    // An attribute with just that name, such as `ping`, is not derived from it.
    if (name === id) return isRecord ? [id, 0] : undefined;
    // Otherwise the built-in resource `db` would claim the record of a removed `db-old`.
    if (isRecord && agent.startsWith("ocf:paceline:")) continue;
    if (name.startsWith(id) && /[-_.]/.test(name[id.length]!)) return [id, 0];
    const at = name.length - id.length;
    if (name.endsWith(id) && /[-_.]/.test(name[at - 1]!)) return [id, at];
  }
  return undefined;
}
