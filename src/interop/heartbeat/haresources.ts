import type { XmlElement } from "../../core/xml/xml-element.ts";
import { GRACE_PERIOD } from "../../model/definition/grace-period.ts";
import { CibBuilder, element, type ForeignCib, valueSet } from "../cib/cib-builder.ts";
import { DEFINITIONS_MAX, limitCount } from "../import-refusal.ts";
import type { HaCf } from "./ha-cf.ts";

/** Adds the `checks` section that replaces Heartbeat's ipfail. */
export interface ForeignHaresources extends ForeignCib {
  readonly checks: Readonly<Record<string, unknown>>;
}

/** Scripts that have an equivalent OCF agent, with its parameters in argument order. */
const OCF_AGENTS: Readonly<Record<string, readonly string[]>> = {
  Filesystem: ["device", "directory", "fstype", "options"],
  IPsrcaddr: ["ipaddress"],
  MailTo: ["email", "subject"],
  apache: ["configfile"],
};

/** Stickiness outweighs the node preference. It is set only if `auto_failback` is off. */
const PREFERENCE = "100";
const STICKINESS = "1000";
/** Connectivity outweighs both. */
const CONNECTION = "5000";

/**
 * A Heartbeat 1 haresources as a CIB: `NODE RESOURCE …` by line, `SCRIPT::ARGUMENT::ARGUMENT` for each resource,
 * started from left to right (heartbeat/lib/ResourceManager.in of Heartbeat). `cluster` is the ha.cf
 * beside it.
 */
export function readHaresources(text: string, cluster: HaCf | undefined): ForeignHaresources {
  const builder = new CibBuilder(text);
  const ids = new Map<string, number>();
  const nodes = new Map((cluster?.nodes ?? []).map((name) => [name, 0]));
  const isListed = nodes.size > 0;
  const hasCheck = (cluster?.pings.length ?? 0) > 0;
  const lines = linesOf(text);
  const offsets = lines.flatMap(({ offset, words }) => words.map(() => offset));
  limitCount(text, offsets, DEFINITIONS_MAX, "nodes and resources");
  for (const { offset, words } of lines) {
    const [name = "", ...resources] = words;
    const node = name.toLowerCase();
    const isKnown = nodes.has(node) || !isListed;
    if (!isKnown) {
      const known = [...nodes.keys()].join(", ");
      builder.lose(
        offset,
        `${node} is not a node of the ha.cf: its resources prefer none (${known})`,
      );
    } else if (!nodes.has(node)) nodes.set(node, offset);
    if (resources.length === 0) continue;
    const members = resources.map((each) => readResource(each, offset, ids, builder));
    const whole = members.length === 1 ? members[0]! : groupOf(members, node, offset, ids);
    builder.add("resources", whole);
    const [home, ...others] = placesOf(whole, node, offset, hasCheck);
    builder.add("constraints", ...(isKnown ? [home!] : []), ...others);
  }
  const members = [...nodes].map(([name, at]) => element("node", at, { id: name, uname: name }));
  builder.add("nodes", ...members);
  const disks = cluster?.sbdDisks;
  if (disks !== undefined) builder.add("resources", sbdResource(disks, uniqueId("sbd", ids)));
  const grace =
    cluster?.gracePeriod === undefined ? [] : [[GRACE_PERIOD, cluster.gracePeriod] as const];
  builder.add(
    "crm_config",
    valueSet("cluster_property_set", "heartbeat", 0, [
      ...(disks === undefined ? PROPERTIES : []),
      ...grace,
    ]),
  );
  if (cluster?.failback === false) {
    const stays = [["resource-stickiness", STICKINESS]] as const;
    builder.add("rsc_defaults", valueSet("meta_attributes", "heartbeat-defaults", 0, stays));
  }
  const checks = hasCheck ? { uplink: { ping: cluster!.pings } } : {};
  return { ...builder.build(), checks };
}

function sbdResource(disks: readonly string[], id: string): XmlElement {
  const params = valueSet("instance_attributes", `${id}-params`, 0, [
    ["sbd_device", disks.join(";")],
  ]);
  return element("primitive", 0, { id, class: "stonith", type: "external/sbd" }, [params]);
}

/** As with Heartbeat, an isolated node runs all resources. */
const PROPERTIES = [
  ["no-quorum-policy", "ignore"],
  ["stonith-enabled", "false"],
] as const;

/** Splits the text into lines of words, removing comments and joining continuation lines. */
function linesOf(text: string): { readonly offset: number; readonly words: readonly string[] }[] {
  const lines: { offset: number; words: string[] }[] = [];
  let offset = 0;
  let isOpen = false;
  for (const raw of text.split("\n")) {
    const written = raw.replace(/#.*/, "").trim();
    const words = written.replace(/\\$/, "").split(/\s+/);
    const given = words.filter((word) => word !== "");
    if (isOpen) lines.at(-1)!.words.push(...given);
    else if (given.length > 0) lines.push({ offset, words: given });
    isOpen = written.endsWith("\\") && lines.length > 0;
    offset += raw.length + 1;
  }
  return lines;
}

function readResource(
  written: string,
  offset: number,
  ids: Map<string, number>,
  builder: CibBuilder,
): XmlElement {
  const [script = "", ...given] = written.split("::");
  const isBare = /^\d+\.\d+\.\d+\.\d+/.test(script);
  if (isBare || /^(IPaddr2?|IPv6addr)$/.test(script)) {
    const params = addressParams(isBare ? written : given.join("::"));
    return primitive({ name: "vip", of: "ocf", type: "IPaddr2", params }, offset, ids);
  }
  const names = OCF_AGENTS[script];
  if (names !== undefined) {
    const params = given.map((value, index) => [names[index] ?? "", value] as const);
    const name = script.toLowerCase();
    return primitive({ name, of: "ocf", type: script, params }, offset, ids);
  }
  if (given.length === 0) {
    builder.note(
      offset,
      `${script} was an init script: systemd:${script} is its unit, lsb:${script} the script`,
    );
    return primitive({ name: script, of: "systemd", type: script, params: [] }, offset, ids);
  }
  builder.note(
    offset,
    `${script} needs /etc/ha.d/resource.d/${script} on every node, or an OCF agent in its place`,
  );
  const params = given.map((value, index) => [String(index + 1), value] as const);
  return primitive({ name: script, of: "heartbeat", type: script, params }, offset, ids);
}

/** `IP[/BITS[/INTERFACE[:LABEL]][/BROADCAST]]` (heartbeat/resource.d/IPaddr2.in). */
function addressParams(text: string): (readonly [string, string])[] {
  const [ip = "", bits, ...rest] = text.split("/");
  const [nic, label] = (rest.find((part) => !/^\d+\./.test(part)) ?? "").split(":");
  const broadcast = rest.find((part) => /^\d+\./.test(part));
  const all: Readonly<Record<string, string | undefined>> = {
    ip,
    cidr_netmask: bits,
    nic,
    broadcast,
    iflabel: label,
  };
  return Object.entries(all).flatMap(([name, value]) => (value ? [[name, value] as const] : []));
}

interface Agent {
  /** The preferred resource id. */
  readonly name: string;
  /** The agent class. */
  readonly of: "ocf" | "systemd" | "heartbeat";
  readonly type: string;
  readonly params: readonly (readonly [string, string])[];
}

function primitive(
  { name, of, type, params }: Agent,
  offset: number,
  ids: Map<string, number>,
): XmlElement {
  const id = uniqueId(name, ids);
  const provider = of === "ocf" ? "heartbeat" : undefined;
  const values = valueSet("instance_attributes", `${id}-params`, offset, params);
  // Heartbeat 1 monitors only nodes. Add a monitor, so that a failed service is detected.
  const monitor = element("op", offset, { id: `${id}-monitor`, name: "monitor", interval: "10s" });
  const operations = element("operations", offset, { id: `${id}-operations` }, [monitor]);
  const children = params.length === 0 ? [operations] : [values, operations];
  return element("primitive", offset, { id, class: of, provider, type }, children);
}

function groupOf(
  members: readonly XmlElement[],
  node: string,
  offset: number,
  ids: Map<string, number>,
): XmlElement {
  return element("group", offset, { id: uniqueId(`${node}-services`, ids) }, members);
}

/** Returns `vip`, then `vip-2`, and so on. `ids` counts the uses of each name. */
function uniqueId(wanted: string, ids: Map<string, number>): string {
  const id = wanted.replace(/[^\w.-]/g, "_");
  const count = (ids.get(id) ?? 0) + 1;
  ids.set(id, count);
  return count === 1 ? id : uniqueId(`${id}-${count}`, ids);
}

function placesOf(
  { attributes }: XmlElement,
  node: string,
  offset: number,
  hasCheck: boolean,
): XmlElement[] {
  const rsc = attributes[1]!;
  const own = { id: `${rsc}-on-${node}`, rsc, node, score: PREFERENCE };
  const home = element("rsc_location", offset, own);
  if (!hasCheck) return [home];
  const id = `${rsc}-uplink`;
  // Until the first result arrives, the connection counts as good.
  const unknown = { id: `${id}-unknown`, attribute: "uplink", operation: "not_defined" };
  const works = { id: `${id}-works`, attribute: "uplink", operation: "gte", value: "1" };
  const fields = { id: `${id}-rule`, score: CONNECTION, "boolean-op": "or" };
  const rule = element("rule", offset, fields, [
    element("expression", offset, unknown),
    element("expression", offset, works),
  ]);
  return [home, element("rsc_location", offset, { id, rsc }, [rule])];
}
