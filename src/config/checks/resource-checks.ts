import {
  type ResourceSections,
  resolvedResources,
} from "../../model/definition/resolved-resources.ts";
import { isLinkLocal, listedAddresses } from "../../model/definition/vip-addresses.ts";
import {
  canonicalIp,
  type IpLiteral,
  isMulticast,
  parseIpWithPrefix,
  parsePrefix,
  roleInNetwork,
} from "../../model/network/ip-literal.ts";
import { checkBuiltinParams } from "../resources/builtin-agent-params.ts";
import { engineOf } from "../resources/database-engines.ts";
import type { PrimitiveSource, ResourceSource } from "../resources/resource-source.ts";
import type { NodeSource } from "../sections/nodes-section.ts";
import { replacementAgent } from "../values/fencing-options.ts";
import type { LoadContext } from "../values/load-context.ts";
import { quote, type Word } from "../values/value-readers.ts";
import { checkDatabase } from "./database-checks.ts";
import { checkRoutes } from "./route-checks.ts";

/** Checks the parameters of built-in agents, and reports common mistakes in any primitive. */
export function checkResources(
  context: LoadContext,
  sources: readonly ResourceSource[],
  nodes: readonly NodeSource[],
): void {
  const owners = new Map<string, string>();
  for (const node of nodes) {
    for (const { ip } of node.addresses) owners.set(canonicalIp(ip), `node ${node.name}`);
  }
  for (const source of sources) {
    if (source.kind !== "primitive") continue;
    const { agent, template } = source.primitive;
    checkBuiltinParams(context, source);
    checkTexts(context, source);
    if (agent?.class === "stonith" && !context.simulation) {
      const hint = `fencing: { devices: { ${source.id}: { agent: ${replacementAgent(agent.type)}, targets: […], params: … } } }`;
      const message = `resource ${source.id} is a Pacemaker fence device: paceline does not fence with resources`;
      context.report.warning("STONITH_RESOURCE", source.span, message, hint);
    }
    if (agent?.provider === "paceline" && agent.type === "service" && template === undefined) {
      checkService(context, source);
    }
    if (agent?.provider === "paceline" && engineOf([agent.type]) !== undefined) {
      checkDatabase(context, source, nodes);
    }
    if (agent?.class === "exec" && agent.type === "exec" && !source.params.has("command")) {
      const hint = "params: { command: … }, or agent: exec:/path/of/the/command";
      const message = `resource ${source.id} has no command (params: command)`;
      context.report.error("MISSING_KEY", source.span, message, hint);
    }
    if (agent?.provider === "paceline" && agent.type === "vip" && template === undefined) {
      checkVip(context, source, owners, nodes[0]?.policy.site !== undefined);
      checkRoutes(context, source);
    }
  }
}

/** `{{ name }}` and `{% if … %}` of Jinja; not `{{.State}}`, which Docker's commands take. */
const UNFILLED = /\{\{-?\s*[a-z_][\w.]*\s*(?:\|[^{}]*)?-?\}\}|\{%.+?%\}/i;

/** Warns of unfilled placeholders and stray spaces, which agents receive verbatim. */
function checkTexts(context: LoadContext, { id, params }: PrimitiveSource): void {
  for (const [name, { text, span }] of params) {
    const unfilled = UNFILLED.exec(text)?.[0];
    if (unfilled !== undefined) {
      const message = `${name} of ${id} holds ${quote(unfilled)}, which looks like a placeholder`;
      context.report.warning("UNFILLED", span, message, "write the value itself");
    } else if (/^[ \t]+\S|\S[ \t]+$/.test(text)) {
      const message = `${name} of ${id} begins or ends with a space, which the agent takes as part of it`;
      context.report.warning("SPACE_AT_END", span, message, `write ${quote(text.trim())}`);
    }
  }
}

function checkService(context: LoadContext, source: PrimitiveSource): void {
  const { params, span, id } = source;
  if (params.has("unit") || params.has("command")) return;
  const hint = "params: { unit: nginx }, or params: { command: … }";
  const message = `resource ${id} names no service (params: unit or command)`;
  context.report.error("MISSING_KEY", span, message, hint);
}

function checkVip(
  context: LoadContext,
  source: PrimitiveSource,
  owners: Map<string, string>,
  hasSites: boolean,
): void {
  const word = source.params.get("ip");
  if (word === undefined) {
    const hint = "params: { ip: 10.0.0.100/24 }";
    const message = `resource ${source.id} has no address (params: ip)`;
    context.report.error("MISSING_KEY", source.span, message, hint);
    return;
  }
  const values = [word];
  // Earlier releases check only the last set, and their definitions must still load.
  for (let each = word.earlier; hasSites && each !== undefined; each = each.earlier)
    values.push(each);
  const seen = new Set<string>();
  for (const { text: written, span } of values) {
    const texts = listedAddresses(written);
    for (const text of texts.length === 0 ? [written] : texts)
      if (!seen.has(text)) checkAddress(context, source, { text, span }, owners);
    for (const text of texts) seen.add(text);
  }
}

function checkAddress(
  context: LoadContext,
  source: PrimitiveSource,
  word: Word,
  owners: Map<string, string>,
): void {
  // The agent accepts a zone with a prefix length: fe80::1%eth0/64.
  const parsed = parseIpWithPrefix(word.text);
  if (parsed === undefined || isMulticast(parsed.ip)) {
    const hint = "an IPv4 or IPv6 address with its prefix length, like 10.0.0.100/24";
    const message = `${quote(word.text)} is not an address that a node could hold (${source.id})`;
    context.report.error("BAD_ADDRESS", word.span, message, hint);
    return;
  }
  const nic = source.params.get("nic")?.text;
  const isOnLink = isLinkLocal(word.text) && nic !== undefined && nic !== "";
  const { zone, ...ip } = parsed.ip;
  if (isLinkLocal(word.text) && !isOnLink && zone === undefined) {
    const message = `${word.text} of ${source.id} is a link-local address, which needs an interface`;
    context.report.warning("NO_INTERFACE", word.span, message, `params: { ip: …, nic: eth0 }`);
  }
  const address = isOnLink ? `${canonicalIp(ip)}%${nic}` : canonicalIp(parsed.ip);
  checkOwner(context, source, word, address, owners);
  checkNetmask(context, source, word, parsed);
}

/** The agent prefers the prefix length in `ip` to `cidr_netmask`. */
function checkNetmask(
  context: LoadContext,
  { id, params }: PrimitiveSource,
  { text, span }: Word,
  { ip, prefix }: { readonly ip: IpLiteral; readonly prefix?: number },
): void {
  const mask = params.get("cidr_netmask");
  const other = mask === undefined ? undefined : parsePrefix(mask.text);
  if (mask !== undefined && prefix !== undefined && other !== undefined && other !== prefix) {
    const message = `${id} has two prefix lengths: ${text}, and cidr_netmask ${mask.text}`;
    context.report.warning("BAD_PARAM", mask.span, message, "leave cidr_netmask out");
  }
  const role = roleInNetwork(ip, prefix ?? other ?? 32);
  if (role === undefined) return;
  const message = `${text} of ${id} is a ${role} address, which no host can have`;
  context.report.warning(
    "BAD_ADDRESS",
    span,
    message,
    "choose an address between the first and the last of the network",
  );
}

function checkOwner(
  context: LoadContext,
  source: ResourceSource,
  word: Word,
  address: string,
  owners: Map<string, string>,
): void {
  const owner = owners.get(address);
  owners.set(address, owner ?? `resource ${source.id}`);
  if (owner === undefined) return;
  const message = `the address ${word.text} of ${source.id} is already used by ${owner}`;
  const hint = "choose an address that is not in use";
  context.report.error("DUPLICATE_ADDRESS", word.span, message, hint);
}

/** Returns the ids of promotable clones, bundles, and their members. */
export function promotableIds(tree: ResourceSections): string[] {
  return [...resolvedResources(tree).values()]
    .filter(({ isPromotable, top }) => isPromotable || top.written.kind === "bundle")
    .map(({ id }) => id);
}
