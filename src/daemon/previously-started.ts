import type { StartedResourcesFile } from "../io/guardian/started-resources-file.ts";
import type { StartedResource } from "../model/agents/operation.ts";
import type { Definition } from "../model/definition/definition.ts";
import { resourceIdOf } from "../model/definition/instance-id.ts";
import { primitivesIn } from "../model/definition/policy-definition.ts";

/**
 * The resources that earlier daemons left running here. The guardian of an older release records a `service` agent
 * by its resolved class (unit or init script), so the class is restored from the definition.
 */
export function previouslyStarted(
  memory: StartedResourcesFile,
  { policy }: Definition,
): StartedResource[] {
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
