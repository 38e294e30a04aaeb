import type { Millis } from "../../core/units.ts";
import type { Definition } from "../../model/definition/definition.ts";
import type { ResourceDefinition } from "../../model/definition/policy-definition.ts";
import { optionsOf } from "../../model/definition/resolved-resources.ts";
import { planBundle } from "../../policy/unpack/bundle-parts.ts";

/** The approximate time of a node's first plan, per number of resource instances. */
const PLANNING = { ms: 10, instances: 25 };

/** A container, its address, its connection and the resource inside. */
const PARTS_OF_REPLICA = 4;

/**
 * How long a lost node is given to plan its stops. If no node waits, counting would only delay the
 * first start.
 */
export function planningMs(definition: Definition): Millis {
  if (definition.choices.harmlessTwice) return 0;
  const { resources } = definition.policy;
  const instances = resources.reduce((sum, each) => sum + instancesOf(each, definition), 0);
  return Math.floor(instances / PLANNING.instances) * PLANNING.ms;
}

/** An upper bound on the number of instances, whichever rules apply. */
function instancesOf(resource: ResourceDefinition, definition: Definition): number {
  switch (resource.kind) {
    case "primitive":
      return 1;
    case "group":
      return resource.members.length;
    case "bundle":
      return PARTS_OF_REPLICA * (planBundle(resource)?.replicas ?? 0);
    case "clone": {
      const counts = optionsOf(definition.policy, resource.id)
        .possible("clone-max")
        .map((max = 0) => max);
      return Math.max(definition.nodes.length, ...counts) * instancesOf(resource.child, definition);
    }
  }
}

/** Without fencing, a node waits this many intervals for a lost quorum (`lost-quorum.ts`). */
export const UNFENCED_INTERVALS = 1 / 2;

/** The time from detecting a loss until the lost node has begun to release its resources. */
export function releaseDelayMs(definition: Definition): Millis {
  return noticeMs(definition) + planningMs(definition);
}

/** The time from detecting a loss until the lost node knows that it must release its resources. */
export function noticeMs(definition: Definition): Millis {
  const intervals = 1 + UNFENCED_INTERVALS;
  return intervals * definition.messaging.advertIntervalMs;
}
