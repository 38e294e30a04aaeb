import type { NodeSettings } from "../../model/definition/definition.ts";
import type { PolicyNode } from "../../model/definition/policy-definition.ts";
import {
  canonicalIp,
  type IpLiteral,
  isIp,
  isMulticast,
  isUnspecified,
  parseIp,
} from "../../model/network/ip-literal.ts";
import { SETTINGS } from "../../model/settings/setting-table.ts";
import { readAttributeSets } from "../values/attribute-sets.ts";
import type { LoadContext } from "../values/load-context.ts";
import { MapFields } from "../values/map-fields.ts";
import { listHint, UTILIZATION_EXAMPLE, UTILIZATION_HINT } from "../values/value-hints.ts";
import { quote, readItems, readMap, readWords, type Word } from "../values/value-readers.ts";
import type { Span } from "../yaml/source-text.ts";
import type { YamlEntry, YamlMap, YamlValue } from "../yaml/yaml-tree.ts";

/** Views and votes are sized for this many nodes. */
const NODES_MAX = 64;
const LINKS_MAX = 8;
/** A host name (RFC 1123), because `pacelined` uses the host name as its default node name. */
const NODE_NAME = /^[A-Za-z0-9]([A-Za-z0-9._-]{0,62}[A-Za-z0-9])?$/;

/** The code of the diagnostic for a host name; see host-names.ts. */
export const UNRESOLVED_HOST = "UNRESOLVED_HOST";

/** The last label must begin with a letter, because the resolver reads 10.1 and 0x7f as addresses. */
export function isHostName(text: string): boolean {
  return text.length <= 254 && /^(\w[\w-]{0,62}\.)*[a-z][\w-]{0,62}\.?$/i.test(text);
}

export interface NodeSource {
  readonly name: string;
  readonly span: Span;
  readonly addresses: readonly (Word & { readonly ip: IpLiteral })[];
  /** Undefined for a remote node, which is not a cluster member. */
  readonly settings: NodeSettings | undefined;
  readonly policy: PolicyNode;
}

/** Reads `nodes`. Each is an address, a list of addresses, or a map. */
export function readNodes(context: LoadContext, map: YamlMap, span: Span): NodeSource[] {
  if (map.entries.length === 0) {
    context.report.error("NO_NODES", span, "there are no nodes", "nodes: { node1: 10.0.0.1 }");
  }
  const nodes = map.entries.flatMap((entry) => readNode(context, entry) ?? []);
  if (nodes.length > NODES_MAX) {
    const message = `there are ${nodes.length} nodes; at most ${NODES_MAX} are supported`;
    context.report.error("TOO_MANY_NODES", span, message, "split them into several clusters");
  }
  return nodes;
}

function readNode(context: LoadContext, entry: YamlEntry): NodeSource | undefined {
  const name = entry.key;
  if (!NODE_NAME.test(name)) {
    const hint = "letters, digits, hyphens and dots, at most 64, as in a host name";
    const message = `${quote(name)} is not a valid name for a node`;
    context.report.error("BAD_NODE_NAME", entry.keySpan, message, hint);
    return undefined;
  }
  const short =
    entry.value.kind === "list" || (entry.value.kind === "scalar" && !entry.value.isNull);
  const map = short
    ? undefined
    : readMap(context, entry.value, `node ${name}`, `${name}: 10.0.0.1`);
  const fields = new MapFields(context, map ?? EMPTY, `node ${name}`, entry.keySpan);
  const role = fields.setting(SETTINGS.nodes, "role");
  const addresses = readAddresses(context, name, short ? entry.value : fields.value("addresses"));
  const votes = fields.setting(SETTINGS.nodes, "votes");
  const site = readSiteName(context, fields.setting(SETTINGS.nodes, "site"), fields.value("site"));
  const place = site === undefined ? {} : { site };
  const id = fields.setting(SETTINGS.nodes, "id") ?? name;
  const attributes = readAttributeSets(context, fields.value("attributes"), {
    label: `attributes of ${name}`,
    example: "attributes: { rack: a }",
    id: `nodes-${name}`,
    span: entry.keySpan,
  });
  const utilization = readAttributeSets(context, fields.value("utilization"), {
    label: `utilization of ${name}`,
    example: UTILIZATION_EXAMPLE,
    id: `nodes-${name}-utilization`,
    span: entry.keySpan,
    visit: (key, value, at) => checkUtilization(context, name, key, value, at),
  });
  fields.finish();
  const given = readItems((short ? entry.value : fields.value("addresses")) ?? NOTHING);
  if (given.length === 0 && role !== "remote" && !context.simulation) {
    const hint = `${name}: 10.0.0.1, or ${name}: { addresses: [10.0.0.1, 10.1.0.1] }`;
    context.report.error("NO_ADDRESS", entry.keySpan, `node ${name} has no address`, hint);
  }
  return {
    name,
    span: entry.keySpan,
    addresses,
    settings:
      role === "remote"
        ? undefined
        : { name, addresses: addresses.map(({ text }) => text), votes, role, ...place },
    policy: { id, name, type: POLICY_TYPES[role], attributes, utilization, ...place },
  };
}

export function readSiteName(
  context: LoadContext,
  name: string | undefined,
  value: YamlValue | undefined,
): string | undefined {
  if (name === undefined || NODE_NAME.test(name)) return name;
  const hint = "letters, digits, hyphens, underscores and dots, at most 64";
  context.report.error(
    "BAD_ID",
    value?.span,
    `${quote(name)} is not a valid name for a site`,
    hint,
  );
  return name;
}

/** Maps roles to the node types of the policy engine. */
const POLICY_TYPES = { full: "member", witness: "witness", remote: "remote" } as const;

const EMPTY: YamlMap = { kind: "map", entries: [], span: { start: 0, end: 0 }, weight: 1 };

const NOTHING: YamlValue = {
  kind: "scalar",
  text: "",
  isNull: true,
  span: { start: 0, end: 0 },
  weight: 1,
};

function readAddresses(
  context: LoadContext,
  node: string,
  value: YamlValue | undefined,
): (Word & { ip: IpLiteral })[] {
  if (value === undefined) return [];
  const words = readWords(context, value, `address of ${node}`);
  if (words.length > LINKS_MAX) {
    const message = `node ${node} has ${words.length} addresses; at most ${LINKS_MAX} links are supported`;
    const hint = "keep the addresses on networks that are least likely to fail together";
    context.report.error("TOO_MANY_LINKS", value.span, message, hint);
  }
  return words.flatMap((word) => {
    const ip = readNodeAddress(context, node, word);
    return ip === undefined ? [] : { ...word, ip };
  });
}

function readNodeAddress(context: LoadContext, node: string, word: Word): IpLiteral | undefined {
  if (isHostName(word.text)) {
    const message = `the host name ${word.text} has not been resolved (node ${node})`;
    const hint = "`paceline config apply` resolves it; or write the IP address";
    context.report.error(UNRESOLVED_HOST, word.span, message, hint);
    return undefined;
  }
  const ip = parseIp(word.text);
  if (ip === undefined) {
    const message = `${quote(word.text)} is not an IP address (node ${node})`;
    context.report.error("BAD_ADDRESS", word.span, message, addressHint(word.text));
    return undefined;
  }
  if (isMulticast(ip) || isUnspecified(ip) || canonicalIp(ip) === "255.255.255.255") {
    const message = `${word.text} is not the address of one node`;
    const hint = `the address that ${node} itself has on a network that all nodes share`;
    context.report.error("BAD_ADDRESS", word.span, message, hint);
    return undefined;
  }
  return ip;
}

function addressHint(text: string): string {
  const list = listHint(text, isIp);
  if (list !== undefined) return list;
  if (text.includes("/")) return "without the prefix length";
  if (/^\d+(\.\d+){3}:\d+$/.test(text)) return "without a port: that is messaging.port";
  if (/[g-z]/i.test(text)) return "an IP address, or a host name like db1.example.org";
  return "an IPv4 address like 10.0.0.1, or an IPv6 address like fd00::1";
}

function checkUtilization(
  context: LoadContext,
  node: string,
  name: string,
  value: string,
  entry: YamlEntry,
): void {
  if (/^\d+$/.test(value)) return;
  const message = `utilization ${name} of ${node} must be a whole number, not ${quote(value)}`;
  context.report.error("BAD_NUMBER", entry.value.span, message, UTILIZATION_HINT);
}
