import { formatDuration } from "../../core/written-duration.ts";
import { GRACE_PERIOD } from "../../model/definition/grace-period.ts";
import { type CorosyncSection, lastValue, readCorosyncText, sectionsOf } from "./corosync-text.ts";

/** A corosync.conf converted to paceline's settings. */
export interface CorosyncCluster {
  readonly name?: string;
  readonly nodes: readonly CorosyncNode[];
  /** The unnamed member addresses of corosync 1, used if there is no nodelist. */
  readonly members: readonly CorosyncMember[];
  /** Sections of the definition. Settings that match paceline's defaults are omitted. */
  readonly messaging: Readonly<Record<string, string>>;
  readonly quorum: Readonly<Record<string, string | readonly string[]>>;
  readonly properties: Readonly<Record<string, string>>;
  /** The names that stand in the place of addresses. */
  readonly hostNames?: readonly string[];
  /** Notes on omitted settings and their alternatives: `line 12: …`. */
  readonly notes: readonly string[];
}

export interface CorosyncNode {
  readonly name: string;
  /** The node id, as used in a CIB. */
  readonly id?: string;
  readonly addresses: readonly string[];
  readonly votes: number;
}

export interface CorosyncMember {
  readonly addresses: readonly string[];
  readonly line: number;
}

const DEFAULT_TOKEN_MS = 3_000;
const DEFAULT_COEFFICIENT_MS = 650;

/** Omitted options that deserve a note. All others only tune corosync itself. */
const UNSUPPORTED_HINTS: Readonly<Record<string, string>> = {
  netmtu: "messaging: { max-datagram: … } sets the largest payload that is sent unfragmented",
  knet_mtu: "messaging: { max-datagram: … } sets the largest payload that is sent unfragmented",
};

/** Nodes, links, quorum and transport of a corosync.conf (corosync.conf(5), votequorum(5)). */
export function readCorosyncConf(
  text: string,
  hostAddresses?: ReadonlyMap<string, string>,
): CorosyncCluster {
  return corosyncCluster(readCorosyncText(text), hostAddresses);
}

/** Converts parsed sections, which may also come from the JSON output of pcs. */
export function corosyncCluster(
  root: CorosyncSection,
  hostAddresses?: ReadonlyMap<string, string>,
): CorosyncCluster {
  const hostNames: string[] = [];
  const addressOf: AddressOf = (host) => {
    if (isAddress(host)) return host;
    hostNames.push(host);
    return hostAddresses?.get(host);
  };
  const notes: { readonly line: number; readonly text: string }[] = [];
  const note = (line: number, what: string) => notes.push({ line, text: what });
  const totem = joined(sectionsOf(root, "totem"));
  const quorum = joined(sectionsOf(root, "quorum"));
  const listed = sectionsOf(root, "nodelist").flatMap((list) => sectionsOf(list, "node"));
  const nodes = listed.map((node, index) => readNode(node, index, note, addressOf));
  const name = lastValue(totem, "cluster_name")?.value;
  for (const { key, value, line } of totem.values) {
    if (UNSUPPORTED_HINTS[key] !== undefined)
      note(line, `${key}: ${value} is left out: ${UNSUPPORTED_HINTS[key]}`);
  }
  return {
    ...(name === undefined || name === "" ? {} : { name }),
    nodes,
    members: nodes.length === 0 ? membersOf(totem) : [],
    messaging: isMulticast(totem) ? {} : { transport: "unicast" },
    quorum: { ...quorumOf(quorum, nodes, note), ...deviceOf(quorum, note, addressOf) },
    properties: gracePeriodOf(totem, nodes.length, note),
    ...(hostNames.length > 0 && { hostNames }),
    notes: notes
      .toSorted((a, b) => a.line - b.line)
      .map(({ line, text: what }) => `line ${line}: ${what}`),
  };
}

/** The effective token timeout (corosync.conf(5), token_coefficient), if the file changes it. */
function gracePeriodOf(totem: CorosyncSection, nodes: number, note: Note): Record<string, string> {
  const [token, coefficient] = ["token", "token_coefficient"].map((key) => {
    const found = lastValue(totem, key);
    if (found === undefined) return undefined;
    if (/^\d+$/.test(found.value)) return Number(found.value);
    note(found.line, `${key}: ${found.value} is left out: it is not a number of milliseconds`);
    return undefined;
  });
  if (token === undefined && coefficient === undefined) return {};
  const ms =
    (token || DEFAULT_TOKEN_MS) + Math.max(0, nodes - 2) * (coefficient ?? DEFAULT_COEFFICIENT_MS);
  return { [GRACE_PERIOD]: formatDuration(ms) };
}

/** `interface { member { memberaddr: … } }` for each ring, in the same order (corosync.conf(5) of corosync 1.4). */
function membersOf(totem: CorosyncSection): CorosyncMember[] {
  const [first = [], ...others] = sectionsOf(totem, "interface").map((ring) => {
    return sectionsOf(ring, "member").flatMap((member) => {
      const address = lastValue(member, "memberaddr")?.value ?? "";
      return isAddress(address) ? [{ address, line: member.line }] : [];
    });
  });
  const alike = others.filter(({ length }) => length === first.length);
  return first.map(({ address, line }, at) => {
    return { addresses: [address, ...alike.map((ring) => ring[at]!.address)], line };
  });
}

/** Merges repeated sections. */
function joined(sections: readonly CorosyncSection[]): CorosyncSection {
  return {
    name: sections[0]?.name ?? "",
    line: sections[0]?.line ?? 0,
    values: sections.flatMap(({ values }) => values),
    sections: sections.flatMap((each) => each.sections),
  };
}

/** Only `udp` is multicast, which was the default until corosync 3. */
function isMulticast(totem: CorosyncSection): boolean {
  const transport = lastValue(totem, "transport")?.value;
  if (transport !== undefined) return transport.toLowerCase() === "udp";
  return sectionsOf(totem, "interface").some((each) => lastValue(each, "mcastaddr") !== undefined);
}

type AddressOf = (host: string) => string | undefined;
type Note = (line: number, text: string) => void;

function readNode(
  node: CorosyncSection,
  index: number,
  note: Note,
  addressOf: AddressOf,
): CorosyncNode {
  const links = node.values
    .filter(({ key }) => /^ring\d_addr$/.test(key))
    .toSorted((a, b) => (a.key < b.key ? -1 : 1));
  const id = lastValue(node, "nodeid")?.value;
  const hostName = links.find(({ value }) => !isAddress(value))?.value;
  const name = lastValue(node, "name")?.value ?? hostName ?? `node${id ?? index + 1}`;
  const addresses = links.map(({ value }) => addressOf(value));
  const unresolved = links.filter((_, link) => addresses[link] === undefined);
  for (const { key, value, line } of unresolved) {
    note(line, `${key} is the name ${value}: give its address, --address ${name}=ADDRESS`);
  }
  if (links.length === 0) note(node.line, `${name} has no address: --address ${name}=ADDRESS`);
  return {
    name,
    ...(id === undefined ? {} : { id }),
    addresses: addresses.filter((each) => each !== undefined),
    votes: Number(lastValue(node, "quorum_votes")?.value ?? 1),
  };
}

function isAddress(text: string): boolean {
  return /^\d+(\.\d+){3}$/.test(text) || /^[\da-f]*:[\da-f:.]*$/i.test(text);
}

function quorumOf(
  quorum: CorosyncSection,
  nodes: readonly CorosyncNode[],
  note: Note,
): Record<string, string | readonly string[]> {
  const settings: Record<string, string | readonly string[]> = {};
  const isOn = (key: string) => lastValue(quorum, key)?.value === "1";
  const voters = nodes.filter(({ votes }) => votes > 0);
  const expected = lastValue(quorum, "expected_votes");
  const votes = voters.reduce((sum, node) => sum + node.votes, 0);
  if (Number(expected?.value) > votes && votes > 0) settings["expected-votes"] = expected!.value;
  const two = lastValue(quorum, "two_node");
  const breaks = isOn("auto_tie_breaker");
  // Corosync also ignores two_node with a tie-breaker, or without exactly two voters.
  if (two?.value === "1" && voters.length === 2 && !breaks) settings["two-node"] = "true";
  else if (two?.value === "1") {
    note(two.line, "two_node is left out: it is for two votes without a tie-breaker");
  }
  if (isOn("wait_for_all") && settings["two-node"] === undefined) settings["wait-for-all"] = "true";
  if (lastValue(quorum, "wait_for_all")?.value === "0" && settings["two-node"] !== undefined) {
    settings["wait-for-all"] = "false";
  }
  if (breaks) settings["auto-tie-breaker"] = "true";
  const breaker = lastValue(quorum, "auto_tie_breaker_node")?.value;
  if (breaks && breaker !== undefined && breaker !== "lowest") {
    const named = breaker
      .split(/\s+/)
      .map((id) => nodes.find((node) => node.id === id)?.name ?? id);
    settings["auto-tie-breaker-node"] = named;
  }
  if (isOn("last_man_standing")) {
    settings["last-man-standing"] = "true";
    const window = lastValue(quorum, "last_man_standing_window")?.value;
    if (window !== undefined) settings["last-man-standing-window"] = `${window}ms`;
  }
  const downscale = lastValue(quorum, "allow_downscale");
  if (downscale?.value === "1") {
    note(downscale.line, "allow_downscale is left out: last-man-standing is similar");
  }
  return settings;
}

/** Converts a corosync-qnetd quorum device to an arbiter. */
function deviceOf(
  quorum: CorosyncSection,
  note: Note,
  addressOf: AddressOf,
): Record<string, string> {
  const [device] = sectionsOf(quorum, "device");
  if (device === undefined) return {};
  const host = lastValue(sectionsOf(device, "net")[0], "host");
  if (host === undefined) {
    note(device.line, "the quorum device is left out: quorum: { disk: … } or { arbiter: … }");
    return {};
  }
  const arbiter = addressOf(host.value);
  if (arbiter === undefined) {
    note(host.line, `${host.value} decides splits: quorum: { arbiter: ITS-ADDRESS }`);
    return {};
  }
  note(
    host.line,
    `run an arbiter on ${host.value} in place of corosync-qnetd: paceline help quorum`,
  );
  return { arbiter };
}
