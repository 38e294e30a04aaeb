import type { QuorumSettings } from "../../model/definition/definition.ts";
import { isIp, parseIp } from "../../model/network/ip-literal.ts";
import { SETTINGS } from "../../model/settings/setting-table.ts";
import type { LoadContext } from "../values/load-context.ts";
import { MapFields } from "../values/map-fields.ts";
import { listHint } from "../values/value-hints.ts";
import { quote, readMap, type Word } from "../values/value-readers.ts";
import type { Span } from "../yaml/source-text.ts";
import type { YamlEntry } from "../yaml/yaml-tree.ts";
import type { NodeSource } from "./nodes-section.ts";
import { readTieBreakerSite } from "./tie-breaker-site.ts";

/** Port of `pacelined --arbiter`. */
const ARBITER_PORT = 7799;

export interface QuorumSource {
  readonly settings: QuorumSettings;
  readonly span: Span | undefined;
  /** True if the definition sets `two-node` explicitly. */
  readonly twoNodeGiven: boolean;
  readonly waitForAllGiven: boolean;
}

/** Reads `quorum`: votequorum's options with hyphens, and the arbitration of even splits. */
export function readQuorum(
  context: LoadContext,
  entry: YamlEntry | undefined,
  nodes: readonly NodeSource[],
): QuorumSource {
  const empty = { kind: "map", entries: [], span: { start: 0, end: 0 }, weight: 1 } as const;
  const map =
    (entry && readMap(context, entry.value, "quorum", "quorum: { auto-tie-breaker: true }")) ??
    empty;
  const fields = new MapFields(context, map, "quorum", entry?.keySpan ?? map.span);
  const expectedVotes = fields.setting(SETTINGS.quorum, "expected-votes");
  const twoNode = fields.setting(SETTINGS.quorum, "two-node");
  const waitForAll = fields.setting(SETTINGS.quorum, "wait-for-all");
  const tieBreakerNodes = readTieBreakerNodes(context, fields);
  const pingTargets = readPingTargets(context, fields);
  const disk = readPath(context, fields, "disk");
  const arbiter = readArbiter(context, fields);
  const arbiterKeyFile = readPath(context, fields, "arbiter-key-file");
  const tieBreakerSite = readTieBreakerSite(context, fields, nodes, { arbiter, disk, pingTargets });
  const settings: QuorumSettings = {
    ...(expectedVotes === undefined ? {} : { expectedVotes }),
    twoNode: twoNode ?? false,
    // votequorum(5): two_node implies wait_for_all unless that is switched off.
    waitForAll: waitForAll ?? twoNode ?? false,
    autoTieBreaker:
      fields.setting(SETTINGS.quorum, "auto-tie-breaker") ?? fields.has("auto-tie-breaker-node"),
    autoTieBreakerNode:
      tieBreakerNodes.length === 0
        ? [SETTINGS.quorum["auto-tie-breaker-node"].default]
        : tieBreakerNodes,
    lastManStanding: fields.setting(SETTINGS.quorum, "last-man-standing"),
    lastManStandingWindowMs: fields.setting(SETTINGS.quorum, "last-man-standing-window"),
    pingTargets,
    ...(disk === undefined ? {} : { disk }),
    ...(arbiter === undefined ? {} : { arbiter }),
    ...(arbiterKeyFile === undefined ? {} : { arbiterKeyFile }),
    ...(tieBreakerSite === undefined ? {} : { tieBreakerSite }),
  };
  fields.finish();
  checkQuorum(context, fields, settings, nodes);
  return {
    settings,
    span: entry?.keySpan,
    twoNodeGiven: twoNode !== undefined,
    waitForAllGiven: waitForAll !== undefined,
  };
}

function readTieBreakerNodes(context: LoadContext, fields: MapFields): string[] {
  const words = fields.words("auto-tie-breaker-node") ?? [];
  for (const word of words) {
    if (word.text === "lowest" || word.text === "highest") continue;
    context.references.push({ kind: "node", name: word.text, span: word.span, by: "quorum" });
  }
  return words.map((word) => word.text);
}

function readPingTargets(context: LoadContext, fields: MapFields): string[] {
  const words = fields.words("ping-targets") ?? [];
  for (const word of words) checkTarget(context, word);
  return words.map((word) => word.text);
}

function checkTarget(context: LoadContext, word: Word): void {
  if (isIp(word.text)) return;
  const message = `${quote(word.text)} is not an IP address (quorum: ping-targets)`;
  const hint =
    listHint(word.text, isIp) ??
    "an address that both sides of a split can ping, such as the gateway's";
  context.report.error("BAD_ADDRESS", word.span, message, hint);
}

function readPath(
  context: LoadContext,
  fields: MapFields,
  key: "disk" | "arbiter-key-file",
): string | undefined {
  const path = fields.setting(SETTINGS.quorum, key);
  if (path === undefined || path.startsWith("/")) return path;
  const message = `${quote(path)} is not an absolute path (quorum: ${key})`;
  const example = { disk: "/dev/disk/by-id/…", "arbiter-key-file": "/etc/paceline/arbiter.key" };
  context.report.error(
    "BAD_PATH",
    fields.value(key)?.span,
    message,
    `write the whole path: ${example[key]}`,
  );
  return undefined;
}

/** Reads `ADDRESS`, `ADDRESS:PORT` or `[IPV6]:PORT`. The result always includes the port. */
function readArbiter(context: LoadContext, fields: MapFields): string | undefined {
  const text = fields.setting(SETTINGS.quorum, "arbiter");
  if (text === undefined) return undefined;
  const parts = /^(?:\[([^\]]+)\]|([^:]+)|(.*:.*:.*?))(?::(\d{1,5}))?$/.exec(text);
  const address = parts?.[1] ?? parts?.[2] ?? parts?.[3];
  const ip = address === undefined ? undefined : parseIp(address);
  const port = Number(parts?.[4] ?? ARBITER_PORT);
  if (ip !== undefined && port >= 1 && port <= 65_535) {
    return ip.family === 6 ? `[${address}]:${port}` : `${address}:${port}`;
  }
  const message = `${quote(text)} is not an address of an arbiter`;
  const hint = `ADDRESS or ADDRESS:PORT, like 10.0.0.9:${ARBITER_PORT}`;
  context.report.error("BAD_ADDRESS", fields.value("arbiter")?.span, message, hint);
  return undefined;
}

function checkQuorum(
  context: LoadContext,
  fields: MapFields,
  settings: QuorumSettings,
  nodes: readonly NodeSource[],
): void {
  const voters = nodes.filter((node) => (node.settings?.votes ?? 0) > 0);
  const votes = voters.reduce((sum, node) => sum + node.settings!.votes, 0);
  const { expectedVotes } = settings;
  if (expectedVotes !== undefined && expectedVotes < votes && votes > 0) {
    const message = `expected-votes is ${expectedVotes}, but the nodes have ${votes} votes together`;
    const hint = "both sides of a split could then have quorum: remove it, or raise it";
    context.report.error("EXPECTED_VOTES", fields.value("expected-votes")?.span, message, hint);
  }
  if (settings.twoNode && voters.length !== 2 && nodes.length > 0) {
    const message = `two-node is for two voting nodes, but there are ${voters.length}`;
    const hint = "remove two-node";
    context.report.error("TWO_NODE", fields.value("two-node")?.span, message, hint);
  }
  if (settings.twoNode && settings.autoTieBreaker) {
    const message = "two-node and auto-tie-breaker are mutually exclusive";
    const hint = "a tie-breaker decides the split: remove two-node";
    context.report.error("TWO_NODE", fields.value("two-node")?.span, message, hint);
  }
  if (settings.twoNode && !settings.waitForAll) {
    const message = "two-node without wait-for-all: a node that boots alone may take over at once";
    const hint = "remove wait-for-all: false";
    context.report.warning("WAIT_FOR_ALL", fields.value("wait-for-all")?.span, message, hint);
  }
}
