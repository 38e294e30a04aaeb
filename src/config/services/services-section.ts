import type { LocationConstraint } from "../../model/definition/policy-definition.ts";
import type {
  ServerCheck,
  ServerSettings,
  ServiceSettings,
} from "../../model/definition/service-definition.ts";
import type { ForwardedService } from "../../model/network/forwarding.ts";
import type { ResourceSource } from "../resources/resource-source.ts";
import type { LoadContext } from "../values/load-context.ts";
import { MapFields } from "../values/map-fields.ts";
import { quote, readMap, type Word } from "../values/value-readers.ts";
import type { Span } from "../yaml/source-text.ts";
import type { YamlEntry, YamlValue } from "../yaml/yaml-tree.ts";
import { readServerAddress, type ServerAddress } from "./server-address.ts";
import { defaultCheck, readServerCheck } from "./server-check.ts";
import { ServiceAddresses } from "./service-addresses.ts";
import type { ServiceSource } from "./service-checks.ts";
import { checkServices } from "./service-checks.ts";
import { placementsOf } from "./service-placement.ts";

/** The same characters as in resource names. A slash is reserved to separate service and server. */
const NAME = /^(?!__proto__$)[A-Za-z0-9_][A-Za-z0-9_.-]{0,63}$/;
/** The name of the fallback server in tables and reports. */
const SORRY = "sorry";
const SERVERS = "servers: { web1: 10.0.0.11:80, web2: 10.0.0.12:80 }";
const EXAMPLE = `web: { listen: 10.0.0.100:80, ${SERVERS} }`;
/** The kernel accepts larger weights; this limit leaves room for the steps of a slow start. */
export const WEIGHT_MAX = 1000;

/** Applies to both a number of servers and a total weight. */
const QUORUM_LIMITS = { min: 1, max: 10_000 };

export interface ServicesSource {
  readonly services: readonly ServiceSettings[];
  /** The resources generated for addresses that no declared resource holds. */
  readonly resources: readonly ResourceSource[];
  readonly constraints: readonly LocationConstraint[];
}

/**
 * Reads `services`. If no resource holds a service's address, the resource `NAME-ip` is generated.
 */
export function readServices(
  context: LoadContext,
  entry: YamlEntry | undefined,
  resources: readonly ResourceSource[],
  templates: readonly ResourceSource[],
  nodeAddresses: readonly string[],
): ServicesSource {
  const map = entry && readMap(context, entry.value, "services", `services: { ${EXAMPLE} }`);
  const addresses = new ServiceAddresses(context, resources, templates);
  const services = (map?.entries ?? []).flatMap((each) => {
    return readService(context, each, addresses) ?? [];
  });
  checkServices(context, services, nodeAddresses);
  return {
    services: services.map(
      ({ span: _, listenSpan: _listen, serverSpans: _servers, ...settings }) => {
        return settings;
      },
    ),
    resources: addresses.added,
    constraints: placementsOf(services, resources),
  };
}

function readService(
  context: LoadContext,
  entry: YamlEntry,
  addresses: ServiceAddresses,
): ServiceSource | undefined {
  const { key: name, keySpan: span } = entry;
  if (!isName(context, name, span, "service")) return undefined;
  const map = readMap(context, entry.value, `service ${name}`, EXAMPLE);
  if (map === undefined) return undefined;
  const fields = new MapFields(context, map, `service ${name}`, span);
  const listen = readListen(context, fields);
  const protocol = fields.choice("protocol", ["tcp", "udp"]) ?? listen?.protocol ?? "tcp";
  if (listen?.protocol !== undefined && listen.protocol !== protocol) {
    const message = `service ${name} uses ${protocol}, although its address ends with /${listen.protocol}`;
    const hint = "remove protocol, or the end of the address";
    context.report.warning("IGNORED_OPTION", fields.value("listen")?.span, message, hint);
  }
  const implicit = defaultCheck(protocol);
  const check = readCheck(context, fields, `service ${name}`, implicit);
  const sorry = fields.has("sorry") ? readSorry(context, fields, listen) : undefined;
  const { servers, serverSpans } = readServers(context, fields, { listen, check });
  if (protocol === "udp" && servers.some((server) => server.check === implicit)) {
    const message = `UDP service ${name} has no check: a server gets clients as long as its host answers a ping, even if its program has stopped`;
    const hint =
      "add check: { dns: NAME }, { command: PROGRAM } or { tcp: , port: PORT }; or write check: ping to accept this";
    context.report.warning("UDP_UNCHECKED", span, message, hint);
  }
  const settings = { ...readForwarding(fields), ...readQuorum(context, fields) };
  const slowStartMs = fields.duration("slow-start", { max: 3_600_000 }) ?? 0;
  fields.finish((key) => SERVER_KEYS[key]);
  if (listen?.port === undefined) return undefined;
  const { address, port } = listen;
  const listenSpan = fields.value("listen")!.span;
  const resource = addresses.resourceOf(name, address, listenSpan);
  return {
    ...{ name, protocol, address, port, ...settings, resource, servers, slowStartMs },
    ...(sorry === undefined ? {} : { sorry }),
    ...{ span, listenSpan, serverSpans },
  };
}

const SERVER_KEYS: Readonly<Record<string, string>> = {
  weight:
    "write the weight under the server: servers: { web1: { address: 10.0.0.11:80, weight: 3 } }",
  address: "write the address of the service as listen: 10.0.0.100:80",
  port: "write the port after the address: listen: 10.0.0.100:80",
};

function isName(context: LoadContext, name: string, span: Span, noun: string): boolean {
  if (noun === "server" && name === SORRY) {
    const message = `no server can have the name ${SORRY}, which is reserved for the sorry server`;
    const hint = "give it another name, or write sorry: 10.0.0.19:80 next to servers";
    context.report.error("BAD_ID", span, message, hint);
    return false;
  }
  if (NAME.test(name)) return true;
  const hint = "letters, digits, hyphens, underscores and dots, at most 64";
  context.report.error("BAD_ID", span, `${quote(name)} is not a valid name for a ${noun}`, hint);
  return false;
}

function readListen(context: LoadContext, fields: MapFields): ServerAddress | undefined {
  const example = "listen: 10.0.0.100:80";
  const [word] = fields.words("listen") ?? [];
  if (word === undefined) {
    if (!fields.has("listen")) fields.missing("listen", example);
    return undefined;
  }
  const found = readServerAddress(context, word, `listen of ${fields.label}`, "10.0.0.100:80");
  if (found === undefined || found.port !== undefined) return found;
  const message = `listen of ${fields.label} has no port`;
  const written = found.family === 6 ? `[${found.address}]` : found.address;
  context.report.error("BAD_ADDRESS", word.span, message, `listen: ${written}:80`);
  return found;
}

function readCheck(
  context: LoadContext,
  fields: MapFields,
  owner: string,
  otherwise: ServerCheck | undefined,
): ServerCheck | undefined {
  const entry = fields.entry("check");
  if (entry === undefined) return otherwise;
  const check = readServerCheck(context, entry, owner);
  return check === "none" ? undefined : check;
}

function readForwarding(
  fields: MapFields,
): Pick<ForwardedService, "mode" | "scheduler" | "persistence"> {
  const schedulers = ["random", "round-robin", "source-hash", "least-connections"] as const;
  return {
    // Masquerading works in any network layout, without changes on the servers.
    mode: fields.choice("mode", ["masquerade", "nat", "direct", "tunnel"]) ?? "masquerade",
    scheduler: fields.choice("scheduler", schedulers) ?? "random",
    persistence: fields.duration("persistence", { min: 1_000, max: 30 * 86_400_000 }) ?? null,
  };
}

type Quorum = Pick<ServiceSettings, "quorum" | "quorumWeight" | "belowQuorum">;

/**
 * Reads a number of servers, or a weight as in keepalived.conf(5): `{ weight: 5, hysteresis: 1 }`.
 */
function readQuorum(context: LoadContext, fields: MapFields): Quorum {
  const belowQuorum = fields.choice("below-quorum", ["move", "withdraw"]) ?? "move";
  const entry = fields.entry("quorum");
  if (entry?.value.kind !== "map") {
    return { quorum: fields.integer("quorum", QUORUM_LIMITS) ?? 1, belowQuorum };
  }
  const inner = new MapFields(context, entry.value, `quorum of ${fields.label}`, entry.keySpan);
  const quorum = inner.integer("weight", QUORUM_LIMITS);
  const hysteresis = inner.integer("hysteresis", { min: 0, max: QUORUM_LIMITS.max }) ?? 0;
  if (!inner.has("weight")) inner.missing("weight", "quorum: { weight: 5 }");
  inner.finish();
  return { quorum: quorum ?? 1, quorumWeight: { hysteresis }, belowQuorum };
}

function readSorry(
  context: LoadContext,
  fields: MapFields,
  listen: ServerAddress | undefined,
): ServiceSettings["sorry"] {
  const [word] = fields.words("sorry") ?? [];
  const label = `sorry of ${fields.label}`;
  const found = word && readServerAddress(context, word, label, "10.0.0.19:80", "or-loopback");
  if (word === undefined || found === undefined || listen?.port === undefined) return undefined;
  checkFamily(context, word, found, listen);
  // 127.0.0.1 means the node that holds the address; a local program receives the connection
  // unchanged.
  const address = found.isLoopback ? listen.address : found.address;
  return { address, port: found.port ?? listen.port };
}

interface Surroundings {
  readonly listen: ServerAddress | undefined;
  readonly check: ServerCheck | undefined;
}

/** Reads a map of named servers, or a list of addresses that also serve as names. */
function readServers(
  context: LoadContext,
  fields: MapFields,
  around: Surroundings,
): { servers: ServerSettings[]; serverSpans: Map<string, Span> } {
  const serverSpans = new Map<string, Span>();
  const entry = fields.entry("servers");
  const items = entry === undefined ? [] : namedServers(context, entry.value, fields);
  if (entry === undefined || isEmpty(entry.value)) {
    const message = `${fields.label} has no servers`;
    context.report.error("MISSING_KEY", entry?.keySpan ?? fields.span, message, SERVERS);
  }
  const servers = items.flatMap((item) => {
    serverSpans.set(item.key, item.keySpan);
    return readServer(context, item, fields.label, around) ?? [];
  });
  return { servers, serverSpans };
}

function isEmpty(value: YamlValue): boolean {
  if (value.kind === "scalar") return value.isNull;
  return (value.kind === "map" ? value.entries : value.items).length === 0;
}

function namedServers(
  context: LoadContext,
  value: YamlValue,
  fields: MapFields,
): readonly YamlEntry[] {
  if (value.kind === "list" || (value.kind === "scalar" && !value.isNull)) {
    return (fields.words("servers") ?? []).map(({ text, span }) => {
      return {
        key: text,
        keySpan: span,
        value: { kind: "scalar", text, isNull: false, span, weight: 1 },
      };
    });
  }
  const map = readMap(context, value, `servers of ${fields.label}`, SERVERS);
  return (map?.entries ?? []).filter(({ key, keySpan }) => isName(context, key, keySpan, "server"));
}

function readServer(
  context: LoadContext,
  { key: name, keySpan, value }: YamlEntry,
  service: string,
  { listen, check }: Surroundings,
): ServerSettings | undefined {
  const label = `server ${name} of ${service}`;
  const example = `${name}: { address: 10.0.0.11:80, weight: 3 }`;
  const isShort = value.kind === "scalar" && !value.isNull;
  const map = isShort ? undefined : readMap(context, value, label, example);
  if (map === undefined && !isShort) return undefined;
  const fields = map && new MapFields(context, map, label, keySpan);
  const word = isShort
    ? { text: value.text.trim(), span: value.span }
    : fields?.words("address")?.[0];
  const weight = fields?.integer("weight", { min: 0, max: WEIGHT_MAX }) ?? 1;
  const own = fields === undefined ? check : readCheck(context, fields, label, check);
  fields?.finish();
  if (word === undefined) {
    if (fields?.has("address") === false) fields.missing("address", example);
    return undefined;
  }
  const found = readServerAddress(context, word, label, "10.0.0.11:80");
  if (found === undefined || listen?.port === undefined) return undefined;
  checkFamily(context, word, found, listen);
  const port = found.port ?? listen.port;
  return { name, address: found.address, port, weight, check: own };
}

function checkFamily(
  context: LoadContext,
  { text, span }: Word,
  { family }: ServerAddress,
  listen: ServerAddress,
): void {
  if (family === listen.family) return;
  const message = `${quote(text)} is IPv${family}, but the service listens on IPv${listen.family}`;
  const hint = "define one service for IPv4 and another one for IPv6";
  context.report.error("BAD_ADDRESS", span, message, hint);
}
