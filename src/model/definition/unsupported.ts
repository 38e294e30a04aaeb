import type { AgentName, PolicyDefinition, ResourceDefinition } from "./policy-definition.ts";
import { writtenTexts } from "./resource-options.ts";

/** A part of a definition that the planner understands and the daemon cannot run. */
export interface Unsupported {
  readonly id: string;
  /** The node or resource that declares it: for a guest node, its virtual machine. */
  readonly owner: string;
  readonly kind: keyof typeof KINDS;
  readonly reason: string;
  readonly hint: string;
}

const JOIN = "run pacelined on that machine and list it under nodes with its address";
const REMOTE = { reason: "remote nodes are not supported", hint: JOIN };

const KINDS = {
  node: REMOTE,
  connection: REMOTE,
  guest: { reason: "guest nodes are not supported", hint: `remove remote-node, or ${JOIN}` },
  bundle: {
    reason: "a bundle with a resource inside is not supported",
    hint: "remove primitive, and start the service with the container's run-command",
  },
  corosync: {
    reason: "its agent needs corosync",
    hint: "use NFS, or storage that is active on one node at a time",
  },
  booth: {
    reason: "its agent needs booth, which works only with Pacemaker",
    hint: "grant tickets with paceline ticket grant",
  },
} as const;

/** OCF agents by provider and type. */
const AGENTS: Readonly<Record<string, Unsupported["kind"]>> = {
  "pacemaker:remote": "connection",
  "pacemaker:controld": "corosync",
  "pacemaker:o2cb": "corosync",
  "ocfs2:o2cb": "corosync",
  "heartbeat:clvm": "corosync",
  "heartbeat:lvmlockd": "corosync",
  "lvm2:clvmd": "corosync",
  "pacemaker:booth-site": "booth",
};

/** Lists the parts that cannot run. A remote node with a connection resource is listed once. */
export function unsupportedParts({ nodes, resources, templates }: PolicyDefinition): Unsupported[] {
  const agents = new Map(templates.map(({ id, agent }) => [id, agent]));
  const found = resources.flatMap((each) => partsOf(each, agents));
  const remote = nodes.filter(
    ({ type, name }) => type === "remote" && !found.some(({ id }) => id === name),
  );
  return [...remote.map(({ name }) => part("node", name)), ...found];
}

function partsOf(
  resource: ResourceDefinition,
  templateAgents: ReadonlyMap<string, AgentName | undefined>,
): Unsupported[] {
  switch (resource.kind) {
    case "group":
      return resource.members.flatMap((each) => partsOf(each, templateAgents));
    case "clone":
      return partsOf(resource.child, templateAgents);
    case "bundle":
      return resource.child === undefined ? [] : [part("bundle", resource.id)];
    case "primitive": {
      const agent = resource.agent ?? templateAgents.get(resource.template ?? "");
      const kind = AGENTS[`${agent?.provider}:${agent?.type}`];
      if (kind !== undefined) return [part(kind, resource.id)];
      const guest = writtenTexts(resource.meta, "remote-node").at(-1);
      return guest === undefined ? [] : [part("guest", guest, resource.id)];
    }
  }
}

function part(kind: Unsupported["kind"], id: string, owner = id): Unsupported {
  return { id, owner, kind, ...KINDS[kind] };
}
