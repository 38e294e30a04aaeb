import type { StartedMemory } from "../io/guardian/started-resources-file.ts";
import type { StartedResource } from "../model/agents/operation.ts";
import type { Definition } from "../model/definition/definition.ts";
import { resourceIdOf } from "../model/definition/instance-id.ts";
import { primitivesIn } from "../model/definition/policy-definition.ts";

/**
 * What earlier daemons left running here. The guardian of an older release does not tell `service` from
 * the class that it came to, a unit or an init script: the definition does.
 */
export function remembered(memory: StartedMemory, { policy }: Definition): StartedResource[] {
  const agents = new Map(
    policy.resources.flatMap(primitivesIn).map(({ id, agent }) => [id, agent]),
  );
  return memory.load().map((started) => {
    const { request } = started;
    const agent = agents.get(resourceIdOf(request.resource));
    const isIt = agent?.class === "service" && agent.type === request.agent.type;
    return isIt ? { ...started, request: { ...request, agent } } : started;
  });
}
