import type { Millis } from "../../core/units.ts";
import type { Definition } from "../../model/definition/definition.ts";
import type { ResourceDefinition } from "../../model/definition/policy-definition.ts";
import { planBundle } from "../../policy/unpack/bundle-parts.ts";
import { countOr } from "../../policy/unpack/counts.ts";

/** A node that has not planned before needs about so long for so many instances of resources. */
const PLANNING = { ms: 10, instances: 25 };

/** A container, its address, the connection into it, and what runs there. */
const PARTS_OF_REPLICA = 4;

/** How long a lost node is given to plan its stops. Where nobody waits, counting would only delay the first start. */
export function planningMs(definition: Definition): Millis {
  if (definition.choices.harmlessTwice) return 0;
  const { resources } = definition.policy;
  const instances = resources.reduce((sum, each) => sum + instancesOf(each, definition), 0);
  return Math.floor(instances / PLANNING.instances) * PLANNING.ms;
}

/** At most, whichever rules hold. */
function instancesOf(resource: ResourceDefinition, definition: Definition): number {
  switch (resource.kind) {
    case "primitive":
      return 1;
    case "group":
      return resource.members.length;
    case "bundle":
      return PARTS_OF_REPLICA * (planBundle(resource)?.replicas ?? 0);
    case "clone": {
      const sets = [...resource.meta, ...definition.policy.resourceDefaults];
      const counts = sets.map(({ values }) => countOr(values.get("clone-max"), 0));
      return Math.max(definition.nodes.length, ...counts) * instancesOf(resource.child, definition);
    }
  }
}

/** Without fencing, a node waits this many intervals for a lost quorum (`lost-quorum.ts`). */
export const UNFENCED_INTERVALS = 1 / 2;

/** So much later than this node misses another, that one has begun to let go. */
export function releaseDelayMs(definition: Definition): Millis {
  return noticeMs(definition) + planningMs(definition);
}

/** So much later than this node misses another, that one knows that it must let go. */
export function noticeMs(definition: Definition): Millis {
  const intervals = 1 + UNFENCED_INTERVALS;
  return intervals * definition.messaging.advertIntervalMs;
}
