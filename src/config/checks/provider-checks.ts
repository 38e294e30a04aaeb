import { didYouMean } from "../../core/suggestion.ts";
import { isProviderAddress, PROVIDER_KINDS } from "../../model/definition/provider-address.ts";
import { isLocalAddress, listedAddresses } from "../../model/definition/vip-addresses.ts";
import { formatIp, parseIp, parseIpWithPrefix } from "../../model/network/ip-literal.ts";
import { InheritedParams } from "../resources/inherited-params.ts";
import type { PrimitiveSource, ResourceSource } from "../resources/resource-source.ts";
import type { NodeSource } from "../sections/nodes-section.ts";
import type { LoadContext } from "../values/load-context.ts";
import { quote, type Word } from "../values/value-readers.ts";

interface ValueForm {
  readonly pattern: Pick<RegExp, "test">;
  readonly what: string;
  readonly example: string;
  readonly isOptional?: true;
}

function form(pattern: ValueForm["pattern"], what: string, example: string): ValueForm {
  return { pattern, what, example };
}

function optional(required: ValueForm): ValueForm {
  return { ...required, isOptional: true };
}

/** The agent compares addresses as text with the provider's answer. */
function isCanonical(text: string): boolean {
  const ip = parseIp(text);
  return ip !== undefined && ip.zone === undefined && formatIp(ip) === text;
}

function isRoute(text: string): boolean {
  return parseIpWithPrefix(text) !== undefined && isCanonical(/^(.+)\/\d+$/.exec(text)?.[1] ?? "");
}

const IPV4 = form(
  { test: (text) => isCanonical(text) && !text.includes(":") },
  "an IPv4 address without a prefix length",
  "10.0.0.100",
);
const ID = form(/^[1-9]\d*$/, "a numeric id", "4711");
const FILE = form(/^\//, "an absolute path", "/etc/paceline/provider.token");
const API = optional(form(/^https?:\/\/\S+$/, "a URL", "https://api.example.org"));
const COMMAND = form(/\S/, "a shell command", "/usr/local/sbin/SCRIPT");
const HETZNER = { targets: ID, credentials_file: FILE, endpoint: API };
const AWS = {
  targets: form(/^(i|eni)-\w+$/, "the id of an instance or a network interface", "i-0a1b2c3d"),
  region: form(/^[a-z][a-z\d-]+$/, "a region", "eu-central-1"),
  credentials_file: optional(FILE),
  endpoint: API,
};

/** The parameters of each kind. The form of `targets` applies to each of its entries. */
const FORMS: Record<(typeof PROVIDER_KINDS)[number], Readonly<Record<string, ValueForm>>> = {
  "hetzner-floating": { address: form(/^[^\s-]/, "an id or a name", "815"), ...HETZNER },
  "hetzner-alias": { address: IPV4, network: ID, ...HETZNER },
  "aws-elastic": {
    address: form(/^eipalloc-\w+$/, "an allocation id", "eipalloc-0a1b2c3d"),
    ...AWS,
  },
  "aws-private": { address: IPV4, ...AWS },
  "aws-route": {
    address: form({ test: isRoute }, "a destination with a prefix length", "192.168.0.10/32"),
    route_table: form(/^rtb-\w+$/, "the id of a route table", "rtb-0a1b2c3d"),
    ...AWS,
  },
  dns: {
    address: form(/^(\*\.)?\w[\w-]*(\.[\w-]+)*\.?$/, "a DNS name", "www.example.org"),
    targets: form({ test: isCanonical }, "an IP address in its shortest form", "2001:db8::a"),
    endpoint: form(/^([\w.-]+|[\da-f]*:[\da-f]*:[\da-f:.]*)(#\d+)?$/i, "a server", "192.0.2.53#53"),
    credentials_file: FILE,
    ttl: optional(form(/^\d{1,9}$/, "a number of seconds", "30")),
  },
  command: {
    address: form(/\S/, "a name for the address", "203.0.113.10"),
    targets: optional(form(/^[^|]{1,300}$/, "a word", "198.51.100.1")),
    assign: COMMAND,
    holder: COMMAND,
    credentials_file: optional(FILE),
  },
};

interface Sections {
  readonly resources: readonly ResourceSource[];
  readonly templates: readonly ResourceSource[];
}

/** Checks the parameters of provider addresses. A mistake would otherwise show only in a failover. */
export function checkProviderAddresses(
  context: LoadContext,
  { resources, templates }: Sections,
  nodes: readonly NodeSource[],
): void {
  const params = new InheritedParams(resources, templates);
  const moving = new Set(resources.flatMap((source) => localAddresses(source, params)));
  for (const source of resources) {
    if (source.kind === "primitive" && isProviderAddress(params.agentOf(source)))
      checkParams(context, source, params, nodes, moving);
  }
}

function localAddresses(source: ResourceSource, params: InheritedParams): string[] {
  if (source.kind !== "primitive" || !isLocalAddress(params.agentOf(source))) return [];
  const words = params.valuesOf(source, "ip").flatMap(({ text }) => listedAddresses(text));
  return words.flatMap((word) => parseIp(word.replace(/\/.*/, "")) ?? []).map((ip) => formatIp(ip));
}

function checkParams(
  context: LoadContext,
  source: PrimitiveSource,
  params: InheritedParams,
  nodes: readonly NodeSource[],
  moving: ReadonlySet<string>,
): void {
  const { id } = source;
  const written = params.valuesOf(source, "kind")[0]?.text;
  const kind = PROVIDER_KINDS.find((each) => each === written);
  if (kind === undefined) {
    // checkBuiltinParams reports the other wrong values.
    const isReported =
      written?.trim() && !PROVIDER_KINDS.some((each) => each === written.trim().toLowerCase());
    if (isReported && source.primitive.agent !== undefined) return;
    const hint = `one of ${PROVIDER_KINDS.join(", ")}`;
    context.report.mistake("MISSING_KEY", source.span, `resource ${id} has no valid kind`, hint);
    return;
  }
  for (const [name, wanted] of Object.entries(FORMS[kind])) {
    const span = source.params.get(name)?.span ?? source.span;
    const words = params.valuesOf(source, name).map(({ text }) => ({ text, span }));
    const example = name === "targets" ? `NODE=${wanted.example} …` : wanted.example;
    const hint = `for example ${name}: ${example}`;
    const isGiven = words.length > 0 || params.valuesOf(source, `${name}-file`).length > 0;
    if (!isGiven && !wanted.isOptional) {
      context.report.mistake("MISSING_KEY", span, `${kind} needs ${name} (params of ${id})`, hint);
    }
    const values = words.flatMap((word) =>
      name === "targets" ? readTargets(context, id, word, nodes, moving) : word.text,
    );
    for (const text of values.filter((each) => !wanted.pattern.test(each))) {
      // The value may be a token that was written in place of its file.
      const shown = name === "credentials_file" ? "the value" : quote(text);
      const message = `${shown} is not ${wanted.what} (${name} of ${id})`;
      context.report.mistake("BAD_PARAM", span, message, hint);
    }
    const families = new Set(values.flatMap((text) => parseIp(text)?.family ?? []));
    if (kind === "dns" && name === "targets" && families.size > 1) {
      const message = `targets of ${id} mixes IPv4 and IPv6 addresses`;
      context.report.mistake("BAD_PARAM", span, message, "use one resource for each family");
    }
  }
}

/** Returns the targets of `NODE=TARGET …`. Only an address, which can move between nodes, may be the target of several. */
function readTargets(
  { report }: LoadContext,
  id: string,
  { text, span }: Word,
  nodes: readonly NodeSource[],
  moving: ReadonlySet<string>,
): string[] {
  const names = nodes.map(({ name }) => name);
  const targets = new Map<string, string>();
  const refuse = (problem: string, hint: string): string[] => {
    report.mistake("BAD_PARAM", span, `targets of ${id} ${problem}`, hint);
    return [];
  };
  for (const entry of text.match(/[^ \t\n,]+/g) ?? [""]) {
    const [, node, target] = /^([^=]+)=(\S+)$/.exec(entry) ?? [];
    if (node === undefined || target === undefined)
      return refuse(`contains ${quote(entry)}`, "write NODE=TARGET, with spaces between entries");
    if (!names.includes(node))
      return refuse(
        `names ${quote(node)}, which is not a node`,
        didYouMean(node, names, names.join(", ")),
      );
    if (targets.has(node) || (!moving.has(target) && [...targets.values()].includes(target)))
      return refuse(
        `repeats ${quote(targets.has(node) ? node : target)}`,
        "give each node one target of its own; only the address of a vip may be shared",
      );
    targets.set(node, target);
  }
  for (const { name, settings } of nodes) {
    if (settings?.role !== "full" || targets.has(name)) continue;
    const message = `targets of ${id} has no entry for ${name}, so a start there would fail`;
    report.warning("NO_TARGET", span, message, `add ${name}=TARGET`);
  }
  return [...targets.values()];
}
