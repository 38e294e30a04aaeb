import { COUNT, numberOf, SECONDS } from "./keepalived-numbers.ts";
import { isAddress, isSameFamily, type Place, placesOf } from "./keepalived-places.ts";
import type { KeepalivedRemarks } from "./keepalived-remarks.ts";
import { isServerCheck, serverCheckOf } from "./keepalived-server-checks.ts";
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
  ...{ rr: undefined, wrr: undefined, dh: undefined, twos: undefined },
  ...{ sh: "source-hash", mh: "source-hash" },
  ...Object.fromEntries(
    ["lc", "wlc", "lblc", "lblcr", "sed", "nq"].map((name) => [name, "least-connections"]),
  ),
};

/** keepalived's default for `persistence_timeout` without a value, in seconds. */
const PERSISTENCE = 360;
/** IPVS_WEIGHT_LIMIT. */
const WEIGHT = [0, 65_535] as const;

/** Keywords that are imported or irrelevant. */
const READ = new Set(
  `lvs_sched lb_algo lvs_method lb_kind persistence_timeout protocol virtualhost connect_timeout retry nb_get_retry
   delay_before_retry delay_loop quorum hysteresis sorry_server real_server weight nat_mask snmp_name smtp_alert
   warmup ha_suspend alpha omega ip_family`.split(/\s+/),
);

const NO_SETTING = "services have no such setting";
const SCRIPTS =
  "an alert with select: [attributes] reports changes of service-NAME, the number of working servers; a check that an address `requires` moves it";

/** A service works without these, but not exactly as it did under keepalived. */
const LOST: Readonly<Record<string, string>> = {
  ...{ notify_up: SCRIPTS, notify_down: SCRIPTS, quorum_up: SCRIPTS, quorum_down: SCRIPTS },
  inhibit_on_failure: "the connections of a server end when it is down",
};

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

/**
 * Keeps the servers of the service's address family, since a group may mix families. Drops a server
 * that has the service's own address.
 */
function withOwnServers(
  block: KeepalivedBlock,
  place: Place,
  remarks: KeepalivedRemarks,
): KeepalivedBlock {
  const inner = block.inner.filter((each) => {
    const [word = "", address = ""] = each.words;
    if (!/^(real|sorry)_server$/.test(word)) return true;
    const why = !isAddress(address)
      ? `"${address}" is not an address`
      : address === place.address
        ? "a service cannot forward to its own address"
        : undefined;
    if (why !== undefined) remarks.leaveOut(each, why);
    return why === undefined && isSameFamily(address, place.address);
  });
  return { ...block, inner };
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
  remarkLost(inner, servers, remarks);
  // Only NAT can change the port.
  const isKept = mode !== "nat";
  const checks = servers.map((server) => serverCheckOf(server, block, remarks));
  const isShared = new Set(checks.map((check) => JSON.stringify(check))).size === 1;
  const weights = weightsOf(inner, servers, remarks);
  const sorry = inner.find(({ words }) => words[0] === "sorry_server")?.words;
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
    ...schedulerOf(inner, remarks),
    ...persistenceOf(inner, remarks),
    ...quorumOf(inner, weights, remarks),
    ...(sorry === undefined
      ? {}
      : { sorry: withPort(sorry[1] ?? "", isKept ? undefined : sorry[2]) }),
  };
}

function remarkLost(
  inner: readonly KeepalivedBlock[],
  servers: readonly KeepalivedBlock[],
  remarks: KeepalivedRemarks,
): void {
  const own = servers.flatMap((server) => server.inner);
  for (const each of [...inner, ...own.filter((one) => !isServerCheck(one))]) {
    const [word = ""] = each.words;
    if (!READ.has(word)) remarks.leaveOut(each, LOST[word] ?? NO_SETTING);
  }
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

function schedulerOf(inner: readonly KeepalivedBlock[], remarks: KeepalivedRemarks): Plain {
  const place = lastOf(inner, "lvs_sched", "lb_algo");
  const [, algorithm = ""] = place?.words ?? ["", "wlc"];
  const scheduler = SCHEDULERS[algorithm];
  if (place !== undefined && !(algorithm in SCHEDULERS)) {
    // Schedulers such as `fo` and `ovf` use one server at a time.
    const why = "all servers get connections; configure a standby server as `sorry`";
    remarks.say(place, `${algorithm} is left out: ${why}`);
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
  remarks: KeepalivedRemarks,
): Plain {
  const wanted = numberOf(inner, "quorum", COUNT, remarks) || 1;
  const hysteresis = numberOf(inner, "hysteresis", COUNT, remarks) ?? 0;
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
function serversOf(servers: readonly Server[]): unknown {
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

function withPort(address: string, port: string | undefined): string {
  if (port === undefined) return address;
  return address.includes(":") ? `[${address}]:${port}` : `${address}:${port}`;
}
