import { watchdogWaitIn } from "../../config/checks/watchdog-checks.ts";
import { plainValue } from "../../model/definition/plain-value.ts";
import {
  type PolicyDefinition,
  type PrimitiveDefinition,
  primitivesIn,
} from "../../model/definition/policy-definition.ts";
import { valuesOf, withoutResources, withTemplate } from "./imported-devices.ts";

type Quorum = Readonly<Record<string, string | readonly string[]>>;

export interface ImportedSbd {
  readonly policy: PolicyDefinition;
  /** Cluster options that replace the imported ones. */
  readonly properties: Readonly<Record<string, string>>;
  readonly quorum: Quorum;
  readonly remarks: readonly string[];
}

const SBD_AGENTS = ["fence_sbd", "external/sbd", "fence_watchdog"];

/** The default msgwait of sbd, twice its watchdog timeout. */
const DEFAULT_WAIT = "12s";

const WATCHDOG = [
  "- SBD is replaced by paceline's watchdog fencing, because the sbd daemon stops with corosync; disable sbd on all nodes",
  "- every node needs a watchdog that resets it: /dev/watchdog (hardware or softdog), or pacelined --watchdog DEVICE or software-reboot",
  "- fencing-watchdog-timeout should be at least the msgwait of SBD; paceline fence status lists the nodes whose watchdog counts",
];

/** Replaces SBD, with or without disks, by watchdog fencing and a tie-breaker on the first disk. */
export function importSbd(policy: PolicyDefinition, quorum: Quorum, disk?: string): ImportedSbd {
  const primitives = policy.resources.flatMap(primitivesIn);
  const found = primitives.map((each) => withTemplate(each, policy)).filter(isSbd);
  const waitMs = watchdogWaitIn(policy.properties);
  if (found.length === 0 && waitMs === 0) return { policy, properties: {}, quorum, remarks: [] };
  const remarks = [...WATCHDOG];
  const properties: Record<string, string> = {};
  // With a negative value Pacemaker derives the time from /etc/sysconfig/sbd.
  if (!(waitMs > 0)) properties["fencing-watchdog-timeout"] = DEFAULT_WAIT;
  if (plainValue(policy.properties, "no-quorum-policy") === "ignore") {
    properties["no-quorum-policy"] = "stop";
    remarks.push("- no-quorum-policy: ignore is now stop, because a watchdog depends on quorum");
  }
  const ids = new Set(found.map(({ id }) => id));
  // The other devices of such a level were not enough by themselves.
  const fencingTopology = policy.fencingTopology.filter(
    ({ devices }) => !devices.some((name) => ids.has(name)),
  );
  if (fencingTopology.length < policy.fencingTopology.length) {
    remarks.push(
      "- fencing levels with SBD are left out: the watchdog is always the last level; without levels, any one device fences a node",
    );
  }
  const rest = { ...withoutResources(policy, ids), fencingTopology };
  const withDisks = found.filter(({ agent }) => agent?.type !== "fence_watchdog");
  const disks = [
    ...new Set([...(disk === undefined ? [] : [disk]), ...withDisks.flatMap(disksOf)]),
  ];
  const decided = withDisks.length + disks.length === 0 ? quorum : withDisk(quorum, disks, remarks);
  return { policy: rest, properties, quorum: withTieBreaker(decided, policy, remarks), remarks };
}

/** Without a tie-breaker, both nodes of a pair would reset themselves when they lose contact. */
function withTieBreaker(quorum: Quorum, { nodes }: PolicyDefinition, remarks: string[]): Quorum {
  const members = nodes.filter(({ type }) => type === "member");
  const isDecided = ["disk", "arbiter", "auto-tie-breaker"].some((name) => name in quorum);
  if (members.length !== 2 || isDecided) return quorum;
  const { name } = members[0]!;
  remarks.push(
    `- until a disk or an arbiter replaces auto-tie-breaker, the cluster DOES NOT SURVIVE the loss of ${name}`,
  );
  const { "two-node": _, ...others } = quorum;
  return { ...others, "auto-tie-breaker": "true", "auto-tie-breaker-node": [name] };
}

function isSbd({ agent, params }: PrimitiveDefinition): boolean {
  if (agent?.class !== "stonith") return false;
  const type = agent.type === "fence_legacy" ? valuesOf(params).get("plugin") : agent.type;
  return SBD_AGENTS.includes(type ?? "");
}

function withDisk(quorum: Quorum, disks: string[], remarks: string[]): Quorum {
  const disk = quorum["arbiter"] === undefined ? disks.shift() : undefined;
  if (disk !== undefined) {
    remarks.push(
      `- ${disk} is now the tie-breaker, but is not written to while it has an SBD header; when sbd has stopped on all nodes: paceline fence wipe-sbd ${disk}`,
    );
  } else if (quorum["arbiter"] === undefined) {
    remarks.push(
      "- the SBD disk is named only by SBD_DEVICE in /etc/sysconfig/sbd or /etc/default/sbd: import again with the first as --sbd-disk PATH",
    );
  }
  if (disks.length > 0) {
    remarks.push(
      `- these SBD disks are not used, as there is only one tie-breaker: ${disks.join(", ")}`,
    );
  }
  // The disk replaces these options as the tie-breaker.
  const others = Object.entries(quorum).filter(
    ([name]) => !/^(two-node|auto-tie-breaker)/.test(name),
  );
  return { ...Object.fromEntries(others), ...(disk !== undefined && { disk }) };
}

/** fence_sbd separates disks by commas, external/sbd by semicolons. */
function disksOf({ params }: PrimitiveDefinition): string[] {
  const values = valuesOf(params);
  const list = values.get("devices") ?? values.get("sbd_device") ?? "";
  return list.split(/[\s,;]+/).filter((disk) => disk !== "");
}
