import { writeDefinition } from "../../config/write/definition-writer.ts";
import { parseBoolean } from "../../core/written-boolean.ts";
import {
  agentStateLosses,
  drbdFenceRemarks,
  importNodeState,
  withoutState,
} from "../../interop/convert/imported-agent-state.ts";
import { foreignAgents } from "../../interop/convert/imported-agents.ts";
import { importAlerts } from "../../interop/convert/imported-alerts.ts";
import { importDevices } from "../../interop/convert/imported-devices.ts";
import { importIgnored } from "../../interop/convert/imported-ignored.ts";
import { hiddenValues, importNames } from "../../interop/convert/imported-names.ts";
import {
  currentOptions,
  importOptions,
  type PlaceOf,
} from "../../interop/convert/imported-options.ts";
import { importSbd } from "../../interop/convert/imported-sbd.ts";
import { scsiKeyRemarks, withScsiKeys } from "../../interop/convert/imported-scsi-keys.ts";
import { importStates } from "../../interop/convert/imported-states.ts";
import { importStops } from "../../interop/convert/imported-stops.ts";
import type { CorosyncCluster, CorosyncNode } from "../../interop/corosync/corosync-conf.ts";
import type { AlertDefinition } from "../../model/definition/alert-definition.ts";
import type { NodeSettings } from "../../model/definition/definition.ts";
import { plainValue } from "../../model/definition/plain-value.ts";
import type { PolicyDefinition, PolicyNode } from "../../model/definition/policy-definition.ts";
import type { CliContext } from "../common/cli-context.ts";
import { usageError } from "../common/cli-error.ts";
import type { ExitCode } from "../common/cli-exit-codes.ts";
import { writeChecked } from "./import-output.ts";
import { corosyncBeside, readCorosync } from "./imported-corosync.ts";

/** The options shared by all imports of a Pacemaker cluster. */
export interface ImportOptions {
  readonly cluster?: string;
  readonly address?: readonly string[];
  readonly corosync?: string;
  readonly sbdDisk?: string;
  readonly output?: string;
  readonly strict?: boolean;
  /** Set by `adopt`, which can resolve the cluster's host names, and carries its state over. */
  readonly live?: { readonly hostAddresses: ReadonlyMap<string, string> };
}

/** A cluster in Pacemaker's model, independent of the input format. */
export interface ForeignCluster {
  /** The input file. Its directory is searched for a corosync.conf. */
  readonly file: string;
  /** The source as named in the header comment, such as "a Pacemaker CIB". */
  readonly origin: string;
  readonly definition: PolicyDefinition;
  readonly alerts?: readonly AlertDefinition[];
  readonly hasAcls?: boolean;
  readonly lineOf?: (id: string) => number | undefined;
  /** Notes about input that a CIB cannot represent. */
  readonly notes?: readonly string[];
  readonly losses: readonly string[];
  readonly checks?: Readonly<Record<string, unknown>>;
  /** The input may be an excerpt without the cluster options. */
  readonly mayBePart?: boolean;
  /** The input has no list of nodes, so `--address` may add some. */
  readonly mayLackNodes?: boolean;
  /** The input mentions quorum options, but their values are unknown. */
  readonly hasQuorum?: boolean;
  /** Used if no corosync.conf is given. */
  readonly corosync?: CorosyncCluster;
  /** The source is Heartbeat, so Pacemaker's defaults for failure handling do not apply. */
  readonly isHeartbeat?: boolean;
  /** Keep fencing devices and manual changes unconverted, for comparing plans. */
  readonly isUnchanged?: boolean;
}

const AS_RESOURCES =
  "- fencing devices are kept as resources: use this file to compare plans, and do not apply it";

const QUORUM = "- its quorum options are in the corosync.conf: pass that file with --corosync";

const PAIR =
  "- if one of the two nodes fails, the other has no quorum and stops everything: unlike corosync's two_node, two-node needs fencing; add fencing or an arbiter, or write no-quorum-policy: ignore if both may run the resources in a split (paceline help quorum)";

/** Pacemaker starts nothing with fencing enabled and no device. */
const PART =
  "- the text has no cluster options; without a fencing device the old cluster must have had stonith-enabled=false; if it has devices, add them and enable fencing";

const ACLS =
  "- access control lists are left out: `access:` admits two groups besides root, one of them read-only";

/** Writes the converted definition, headed by a comment that lists the remaining manual steps. */
export function writeImported(
  context: CliContext,
  source: ForeignCluster,
  options: ImportOptions,
): ExitCode {
  const isAlone = options.corosync === undefined && source.corosync === undefined;
  const beside =
    isAlone && source.isHeartbeat !== true
      ? corosyncBeside(source.file, source.definition.nodes, context.err)
      : undefined;
  const corosync =
    options.corosync === undefined
      ? (source.corosync ?? beside?.corosync)
      : readCorosync(options.corosync, context.err, options.live?.hostAddresses);
  const given = givenAddresses(options.address ?? []);
  const whole = withNodes(source, corosync, given);
  const { policy: definition, losses: ofState } = withoutAgentState(whole, source, options);
  const nodes = nodeSettings(definition, corosync, given);
  const current = (source.isHeartbeat ? currentOptions : importOptions)(definition);
  const placeOf = (id: string) => {
    const line = source.lineOf?.(id);
    return line === undefined ? "" : ` (line ${line})`;
  };
  const quorum = corosync?.quorum ?? {};
  const sbd = source.isUnchanged ? undefined : importSbd(current.policy, quorum, options.sbdDisk);
  const imported =
    sbd === undefined
      ? { policy: current.policy, devices: [], remarks: [AS_RESOURCES], losses: [] }
      : importCurrent(sbd.policy, placeOf);
  const hasOptions = definition.properties.some(({ values }) => values.size > 0);
  const hasFencing = imported.devices.length > 0 || (sbd?.remarks.length ?? 0) > 0;
  const isPart = source.mayBePart === true && !hasOptions && !hasFencing;
  const policy = isPart ? withoutFencing(imported.policy) : imported.policy;
  const devices = imported.devices.map((device) => withScsiKeys(device, corosync));
  const alerts = importAlerts(source.alerts ?? []);
  const isBeside = corosync === undefined && source.isHeartbeat !== true;
  const how = `--address NODE=ADDRESS${isBeside ? ", or --corosync FILE" : ""}`;
  const found = [
    ...withoutAddresses(definition, nodes, how),
    ...current.remarks,
    ...(sbd?.remarks ?? []),
    ...imported.remarks,
    ...ofState.map((each) => `- ${each}`),
    ...scsiKeyRemarks(devices),
    ...alerts.remarks,
    ...(isPart ? [PART] : []),
    ...(source.hasAcls === true ? [ACLS] : []),
    ...(source.notes ?? []).map((note) => `- ${note}`),
    ...(beside === undefined ? [] : [beside.remark]),
    ...quorumRemarks(source, corosync, policy),
  ];
  const text = writeDefinition({
    cluster: options.cluster ?? clusterName(definition, corosync),
    policy: withProperties(policy, { ...corosync?.properties, ...sbd?.properties }),
    devices,
    alerts: alerts.alerts,
    nodes,
    ...(corosync === undefined ? {} : { messaging: corosync.messaging }),
    quorum: sbd?.quorum ?? quorum,
    ...(source.checks === undefined ? {} : { checks: source.checks }),
    remarks: [
      `Imported from ${source.origin}. Before use:`,
      ...found,
      "- check it: paceline config check",
    ],
  });
  return writeChecked(context, text, options, [
    ...source.losses,
    ...imported.losses,
    ...ofState,
    ...agentStateLosses(definition),
  ]);
}

/** `adopt` carries the state over, and a comparison of plans needs the promotion scores. */
function withoutAgentState(
  policy: PolicyDefinition,
  { isUnchanged }: ForeignCluster,
  { live }: ImportOptions,
): ReturnType<typeof importNodeState> {
  if (live !== undefined) return { policy: withoutState(policy), losses: [] };
  return isUnchanged ? { policy, losses: [] } : importNodeState(policy);
}

function withoutFencing(policy: PolicyDefinition): PolicyDefinition {
  const values = new Map([["fencing-enabled", "false"]]);
  return { ...policy, properties: [{ id: "properties", score: 0, values }] };
}

/** Adds cluster options to the first set that has no rule. */
function withProperties(
  policy: PolicyDefinition,
  more: Readonly<Record<string, string>>,
): PolicyDefinition {
  const added = Object.entries(more);
  if (added.length === 0) return policy;
  const plain = policy.properties.find(({ rule }) => rule === undefined);
  const merged = {
    id: "properties",
    score: 0,
    ...plain,
    values: new Map([...(plain?.values ?? []), ...added]),
  };
  const sets = policy.properties.map((set) => (set === plain ? merged : set));
  return { ...policy, properties: plain === undefined ? [...sets, merged] : sets };
}

function quorumRemarks(
  source: ForeignCluster,
  corosync: CorosyncCluster | undefined,
  policy: PolicyDefinition,
): string[] {
  const option = (name: string): string | undefined => plainValue(policy.properties, name);
  const isUnfencedPair =
    policy.nodes.filter(({ type }) => type === "member").length === 2 &&
    parseBoolean(option("fencing-enabled")) === false &&
    option("no-quorum-policy") !== "ignore";
  if (corosync === undefined)
    return [...(source.hasQuorum === true ? [QUORUM] : []), ...(isUnfencedPair ? [PAIR] : [])];
  const notes = notesOf(corosync).map((note) => `- corosync.conf, ${note}`);
  return isUnfencedPair && "two-node" in corosync.quorum ? [...notes, PAIR] : notes;
}

function notesOf({ notes, members }: CorosyncCluster): readonly string[] {
  const unnamed = members.map(({ addresses: [address], line }) => {
    return `line ${line}: the node with the address ${address} is not named: --address NODE=${address}`;
  });
  return [...notes, ...unnamed];
}

function importCurrent(policy: PolicyDefinition, placeOf: PlaceOf) {
  const states = importStates(policy, placeOf);
  const stops = importStops(states.policy, placeOf);
  const hidden = hiddenValues(stops.policy, placeOf);
  const { policy: rest, devices, remarks: ofDevices } = importDevices(stops.policy, placeOf);
  const names = importNames(rest, placeOf);
  const ignored = importIgnored(names.policy);
  const foreign = foreignAgents(policy, placeOf);
  const found = [
    ...states.remarks,
    ...stops.remarks,
    ...foreign,
    ...drbdFenceRemarks(policy, placeOf),
    ...hidden,
    ...ofDevices,
    ...names.remarks,
    ...ignored.remarks,
  ];
  return { policy: ignored.policy, devices, remarks: found, losses: states.losses };
}

/** Whether a CIB node and a corosync node have the same name or id. */
function sameNode(node: PolicyNode, other: { readonly name: string; readonly id?: string }) {
  return node.name === other.name || node.id === other.id;
}

function withNodes(
  { definition, mayLackNodes }: ForeignCluster,
  corosync: CorosyncCluster | undefined,
  given: ReadonlyMap<string, unknown>,
): PolicyDefinition {
  const others = (corosync?.nodes ?? []).filter(
    (each) => !definition.nodes.some((node) => sameNode(node, each)),
  );
  // Some inputs contain only resources.
  const isWithout = definition.nodes.length + others.length === 0;
  const isNew = (name: string) =>
    ![...definition.nodes, ...others].some((each) => each.name === name);
  const named = isWithout || mayLackNodes ? [...given.keys()].filter(isNew) : [];
  const missing = [...others, ...named.map((name) => ({ name }))];
  const added = missing.map(
    ({ name, id = name }: Pick<CorosyncNode, "name" | "id">): PolicyNode => {
      return { name, id, type: "member", attributes: [], utilization: [] };
    },
  );
  const known = definition.nodes.map((node) => {
    // Rules may refer to node ids, so take them from corosync.conf if the input has only names.
    const id = corosync?.nodes.find((each) => sameNode(node, each))?.id;
    return node.id === node.name && id !== undefined ? { ...node, id } : node;
  });
  return { ...definition, nodes: [...known, ...added] };
}

function clusterName(definition: PolicyDefinition, corosync: CorosyncCluster | undefined): string {
  const names = definition.properties.map((set) => set.values.get("cluster-name"));
  const name = [...names, corosync?.name].find((each) => each !== undefined && each !== "");
  return (name ?? "imported").replace(/[^A-Za-z0-9_.-]/g, "-");
}

/** Addresses by node, as `--address NODE=ADDRESS` gives them. */
export function givenAddresses(given: readonly string[]): ReadonlyMap<string, readonly string[]> {
  const byNode = new Map<string, string[]>();
  for (const text of given) {
    const at = text.indexOf("=");
    const node = text.slice(0, at);
    if (at < 1 || at === text.length - 1) throw usageError(`--address ${text}`, "NODE=ADDRESS");
    byNode.set(node, [...(byNode.get(node) ?? []), text.slice(at + 1)]);
  }
  return byNode;
}

function nodeSettings(
  definition: PolicyDefinition,
  corosync: CorosyncCluster | undefined,
  byNode: ReadonlyMap<string, readonly string[]>,
): readonly NodeSettings[] {
  for (const node of byNode.keys()) {
    if (definition.nodes.some((each) => each.name === node)) continue;
    const known = definition.nodes.map((each) => each.name).join(", ");
    throw usageError(`the cluster has no node ${node}`, `its nodes: ${known}`);
  }
  return definition.nodes.flatMap((node): NodeSettings[] => {
    const other = corosync?.nodes.find((each) => sameNode(node, each));
    const own = byNode.get(node.name) ?? other?.addresses ?? [];
    const votes = other?.votes ?? 1;
    if (own.length === 0 && votes === 1) return [];
    return [{ name: node.name, addresses: own, votes, role: "full" }];
  });
}

/** A remark that lists the nodes without addresses and how to supply them. */
function withoutAddresses(
  definition: PolicyDefinition,
  nodes: readonly NodeSettings[],
  options: string,
): string[] {
  if (definition.nodes.length === 0) return [`- the text has no nodes; give them: ${options}`];
  const missing = definition.nodes.filter(({ type, name }) => {
    return (
      type === "member" && !nodes.some((each) => each.name === name && each.addresses.length > 0)
    );
  });
  if (missing.length === 0) return [];
  return [`- give addresses: ${missing.map(({ name }) => name).join(", ")} (${options})`];
}
