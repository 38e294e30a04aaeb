import { WEIGHT_MAX } from "../../config/services/services-section.ts";
import { COUNT, numberOf, SECONDS } from "./keepalived-numbers.ts";
import { isAddress, isSameFamily, type Place, placesOf, withPort } from "./keepalived-places.ts";
import type { KeepalivedRemarks } from "./keepalived-remarks.ts";
import { serverCheckOf } from "./keepalived-server-checks.ts";
import { has, type KeepalivedBlock, settingOf } from "./keepalived-text.ts";

type Plain = Record<string, unknown>;

/** A virtual server converted to an entry of `services`. */
export interface ImportedService extends Place {
  readonly settings: Plain;
}

const MODES: Readonly<Record<string, string>> = { NAT: "nat", DR: "direct", TUN: "tunnel" };

/**
 * Maps the schedulers of ipvsadm(8). All load-based ones become least-connections. Round robin (rr,
 * wrr) becomes the default scheduler, which is equally even and lets connections survive the loss
 * of a director.
 */
const SCHEDULERS: Readonly<Record<string, string | undefined>> = {
  ...{ rr: undefined, wrr: undefined, twos: undefined },
  ...{ sh: "source-hash", mh: "source-hash" },
  ...Object.fromEntries(
    ["lc", "wlc", "lblc", "lblcr", "sed", "nq"].map((name) => [name, "least-connections"]),
  ),
};

/** The others have no counterpart that chooses servers by the same measure. */
const EQUIVALENT = /^(w?rr|w?lc|sh|mh)$/;

/** keepalived's default for `persistence_timeout` without a value, in seconds. */
const PERSISTENCE = 360;
/** IPVS_WEIGHT_LIMIT. */
const WEIGHT = [0, 65_535] as const;

const WITHOUT_PROTOCOL =
  "has no protocol, which is UDP for keepalived: remove `protocol: udp` if it is for TCP";

/** Converts the virtual servers, with remarks on unsupported settings. */
export function servicesOf(
  blocks: readonly KeepalivedBlock[],
  remarks: KeepalivedRemarks,
): ImportedService[] {
  return blocks
    .filter(({ words }) => words[0] === "virtual_server")
    .flatMap((block) => {
      const places = placesOf(block, blocks, remarks);
      return places.flatMap((place): ImportedService[] => {
        const own = withOwnServers(block, place, remarks);
        if (!has(own.inner, "real_server")) {
          const family = place.address.includes(":") ? "IPv6" : "IPv4";
          const why = `it has no real_server with another ${family} address`;
          remarks.leaveOutWhole(block, why, `virtual_server ${place.address}`);
          return [];
        }
        const settings = settingsOf(own, place, remarks);
        return settings === undefined ? [] : [{ ...place, settings }];
      });
    });
}

/** Keeps the servers to which the service can forward. A group may mix address families. */
function withOwnServers(
  block: KeepalivedBlock,
  place: Place,
  remarks: KeepalivedRemarks,
): KeepalivedBlock {
  const isNat = modeOf(block.inner, remarks) === "nat";
  const inner = block.inner.filter((each) => {
    const [word = "", address = "", port = place.port] = each.words;
    if (!/^(real|sorry)_server$/.test(word)) return true;
    const isOtherFamily = isAddress(address) && !isSameFamily(address, place.address);
    if (isOtherFamily && block.words[1] === "group") return false;
    const server = { address, port: isNat ? port : place.port };
    const why = reasonNotToForward(place, server, word === "sorry_server");
    if (why !== undefined) remarks.lose(each, why);
    return why === undefined;
  });
  return { ...block, inner };
}

/** Returns the reason why a service cannot use a server, if there is one. */
export function reasonNotToForward(
  service: Place,
  { address, port }: Place,
  isSorry: boolean,
): string | undefined {
  if (!isAddress(address)) return `"${address}" is not an address`;
  if (!isSameFamily(address, service.address)) return "its address is of another family";
  if (isSorry) return undefined;
  if (/^(127\.|::1$)/.test(address)) return "list the nodes' own addresses as servers instead";
  const isLoop = address === service.address && port === service.port;
  return isLoop ? "a service cannot forward to its own address and port" : undefined;
}

function settingsOf(
  block: KeepalivedBlock,
  place: Place,
  remarks: KeepalivedRemarks,
): Plain | undefined {
  const { inner } = block;
  const protocol = settingOf(inner, "protocol")?.toLowerCase() ?? "udp";
  if (!has(inner, "protocol")) remarks.say(block, WITHOUT_PROTOCOL);
  if (!/^(tcp|udp)$/.test(protocol)) {
    remarks.leaveOutWhole(block, `services support TCP and UDP, not ${protocol}`);
    return undefined;
  }
  const mode = modeOf(inner, remarks);
  const servers = inner.filter(({ words }) => words[0] === "real_server");
  remarkMixedModes(inner, servers, remarks);
  // Only NAT can change the port.
  const isKept = mode !== "nat";
  const checks = servers.map((server) => {
    const check = serverCheckOf(server, block, remarks);
    const [, , port = place.port] = server.words;
    if (!isKept || port === place.port || port === "0") return check;
    remarks.say(
      server,
      `gets its connections on port ${place.port}, because only NAT changes ports`,
    );
    return check === "none" ? check : { ...check, port: check["port"] ?? port };
  });
  const isShared = new Set(checks.map((check) => JSON.stringify(check))).size === 1;
  const given = weightsOf(inner, servers, remarks);
  const scale = weightScale(given, block, remarks);
  const weights = given.map(scale);
  const sorry = lastOf(inner, "sorry_server")?.words;
  const all = servers.map(({ words: [, address = "", own] }, i) => ({
    address,
    place: withPort(address, isKept || own === place.port ? undefined : own),
    weight: weights[i]!,
    check: isShared ? undefined : checks[i],
  }));
  return {
    ...(protocol === "tcp" ? {} : { protocol }),
    servers: serversOf(all),
    ...(isShared ? { check: checks[0] } : {}),
    mode,
    ...schedulerOf(lastOf(inner, "lvs_sched", "lb_algo"), remarks),
    ...persistenceOf(inner, remarks),
    ...quorumOf(inner, weights, scale, remarks),
    ...(sorry === undefined
      ? {}
      : { sorry: withPort(sorry[1] ?? "", isKept ? undefined : sorry[2]) }),
  };
}

function remarkMixedModes(
  inner: readonly KeepalivedBlock[],
  servers: readonly KeepalivedBlock[],
  remarks: KeepalivedRemarks,
): void {
  const own = servers.flatMap((server) => server.inner);
  const kind = settingOf(inner, "lvs_method") ?? settingOf(inner, "lb_kind") ?? "NAT";
  for (const each of own) {
    const [word, value] = each.words;
    if (word !== "lvs_method" || value === kind) continue;
    remarks.leaveOut(each, "packets reach all servers of a service in the same way (mode)");
  }
}

/** Returns the last statement with one of these names. */
function lastOf(
  inner: readonly KeepalivedBlock[],
  ...names: readonly string[]
): KeepalivedBlock | undefined {
  return inner.findLast(({ words }) => names.includes(words[0] ?? ""));
}

function modeOf(inner: readonly KeepalivedBlock[], remarks: KeepalivedRemarks): string {
  const place = lastOf(inner, "lvs_method", "lb_kind");
  if (place === undefined) return "nat";
  const [, kind = "", , type = "ipip"] = place.words;
  const mode = MODES[kind];
  if (mode === undefined) remarks.leaveOut(place, `"${kind}" is none of NAT, DR and TUN`);
  if (type !== "ipip") remarks.say(place, `is a tunnel of type ipip here, not ${type}`);
  return mode ?? "nat";
}

/** Converts a directive whose value is a scheduler of IPVS. */
export function schedulerOf(place: KeepalivedBlock | undefined, remarks: KeepalivedRemarks): Plain {
  const [, algorithm = ""] = place?.words ?? ["", "wlc"];
  const isKnown = Object.hasOwn(SCHEDULERS, algorithm);
  const scheduler = isKnown ? SCHEDULERS[algorithm] : undefined;
  if (place !== undefined && !EQUIVALENT.test(algorithm)) {
    // Schedulers such as `fo` and `ovf` use one server at a time.
    const why = isKnown
      ? `the service uses ${scheduler ?? "the default scheduler"} instead`
      : "all servers get connections; configure a standby server as `sorry`";
    remarks.lose(place, why, `${place.words[0]} ${algorithm}`);
  }
  return scheduler === undefined ? {} : { scheduler };
}

/** keepalived rejects 0 and continues without persistence. */
function persistenceOf(inner: readonly KeepalivedBlock[], remarks: KeepalivedRemarks): Plain {
  const place = lastOf(inner, "persistence_timeout");
  if (place === undefined) return {};
  const isUsual = place.words.length === 1;
  const seconds = isUsual ? PERSISTENCE : numberOf([place], place.words[0]!, SECONDS, remarks);
  return seconds ? { persistence: `${seconds}s` } : {};
}

/** Returns a function that reduces weights in proportion, if any is too large for a service. */
export function weightScale(
  weights: readonly number[],
  service: KeepalivedBlock,
  remarks: KeepalivedRemarks,
): (weight: number) => number {
  const scheduler = lastOf(service.inner, "lvs_sched", "lb_algo", "scheduler");
  const algorithm = scheduler?.words[1] ?? "";
  if (/^(rr|lc)$/.test(algorithm) && new Set(weights.filter((each) => each > 0)).size > 1) {
    remarks.say(
      scheduler!,
      `${algorithm} ignored the weights, but they apply here: remove them for an even load`,
    );
  }
  const largest = Math.max(WEIGHT_MAX, ...weights);
  if (largest > WEIGHT_MAX) remarks.say(service, `has its weights scaled to at most ${WEIGHT_MAX}`);
  return (weight) => Math.ceil((weight * WEIGHT_MAX) / largest);
}

function weightsOf(
  inner: readonly KeepalivedBlock[],
  servers: readonly KeepalivedBlock[],
  remarks: KeepalivedRemarks,
): number[] {
  const usual = numberOf(inner, "weight", WEIGHT, remarks) ?? 1;
  return servers.map((server) => numberOf(server.inner, "weight", WEIGHT, remarks) ?? usual);
}

/**
 * Converts the minimum total weight of healthy servers (keepalived.conf(5), quorum). It is omitted
 * if any one server suffices.
 */
function quorumOf(
  inner: readonly KeepalivedBlock[],
  weights: readonly number[],
  scale: (weight: number) => number,
  remarks: KeepalivedRemarks,
): Plain {
  const wanted = scale(numberOf(inner, "quorum", COUNT, remarks) || 1);
  const hysteresis = scale(numberOf(inner, "hysteresis", COUNT, remarks) ?? 0);
  const sum = weights.reduce((total, weight) => total + weight, 0);
  const quorum = Math.min(wanted, sum - hysteresis);
  const place = lastOf(inner, "quorum");
  if (place !== undefined && quorum < wanted) {
    remarks.say(place, `exceeds the total weight of the servers: the service uses ${quorum} here`);
  }
  if (quorum + hysteresis <= Math.min(...weights.filter((weight) => weight > 0))) return {};
  if (hysteresis === 0 && weights.every((weight) => weight === 1))
    return { quorum: String(quorum) };
  const rest = hysteresis === 0 ? {} : { hysteresis: String(hysteresis) };
  return { quorum: { weight: String(quorum), ...rest } };
}

interface Server {
  readonly address: string;
  readonly place: string;
  readonly weight: number;
  /** If undefined, the service's check applies. */
  readonly check: unknown;
}

/** Returns a list of addresses, or a map keyed by address if any server has its own settings. */
export function serversOf(servers: readonly Server[]): unknown {
  const isPlain = ({ weight, check }: Server) => weight === 1 && check === undefined;
  if (servers.every(isPlain)) return servers.map(({ place }) => place);
  const names = new Map<string, number>();
  return Object.fromEntries(
    servers.map((server) => {
      const { address, place, weight, check } = server;
      const name = address.replaceAll(":", "-").replace(/^-+/, "");
      const count = (names.get(name) ?? 0) + 1;
      names.set(name, count);
      const more = {
        ...(weight === 1 ? {} : { weight: String(weight) }),
        ...(check === undefined ? {} : { check }),
      };
      const unique = count === 1 ? name : `${name}-${count}`;
      return [unique, isPlain(server) ? place : { address: place, ...more }];
    }),
  );
}
