import { MAX_FRAME_BYTES } from "../../model/cluster/peer.ts";
import type { MessagingSettings } from "../../model/definition/definition.ts";
import { isMulticast, isReservedMulticast, parseIp } from "../../model/network/ip-literal.ts";
import { SETTINGS } from "../../model/settings/setting-table.ts";
import type { LoadContext } from "../values/load-context.ts";
import { MapFields } from "../values/map-fields.ts";
import { quote, readMap } from "../values/value-readers.ts";
import type { Span } from "../yaml/source-text.ts";
import type { YamlEntry } from "../yaml/yaml-tree.ts";
import type { NodeSource } from "./nodes-section.ts";

const { messaging: MESSAGING } = SETTINGS;

/** By default a node reads at most 80 advertisements a second per link. */
const INTERVAL_PER_PEER_MS = 12.5;

/** The default group for IPv6 clusters: transient (T flag) and site-local (RFC 4291). */
const GROUP_IPV6 = "ff15::77:1";

export interface MessagingSource {
  readonly settings: MessagingSettings;
  readonly groupFamily: 4 | 6;
}

export function readMessaging(
  context: LoadContext,
  entry: YamlEntry | undefined,
  nodes: readonly NodeSource[],
  hasWatchdogs: boolean,
): MessagingSource {
  const defaultGroup = groupFor(nodes);
  const defaultIntervalMs = defaultInterval(nodes.length, hasWatchdogs);
  const links = nodes.reduce((most, node) => Math.max(most, node.addresses.length), 1);
  const empty = { kind: "map", entries: [], span: { start: 0, end: 0 }, weight: 1 } as const;
  const map =
    (entry && readMap(context, entry.value, "messaging", "messaging: { port: 7700 }")) ?? empty;
  const fields = new MapFields(context, map, "messaging", entry?.keySpan ?? map.span);
  const transport = fields.setting(MESSAGING, "transport");
  const group = fields.setting(MESSAGING, "group", defaultGroup);
  const groupSpan = fields.entry("group")?.value.span ?? fields.span;
  const port = fields.setting(MESSAGING, "port");
  const advertIntervalMs = fields.setting(MESSAGING, "advert-interval", defaultIntervalMs);
  const keyFile = fields.setting(MESSAGING, "key-file");
  checkKeyFile(context, fields, keyFile);
  const maxDatagram = readMaxDatagram(context, fields);
  fields.finish();
  if (port + links - 1 > 65_535) {
    const message = `link ${links - 1} would use port ${port + links - 1}: each further link uses the next port`;
    const hint = `${65_535 - links + 1} or less`;
    context.report.error("BAD_NUMBER", fields.entry("port")?.value.span, message, hint);
  }
  const settings: MessagingSettings = {
    transport,
    group,
    port,
    advertIntervalMs,
    keyFile,
    maxDatagram,
  };
  return { settings, groupFamily: checkGroup(context, group, groupSpan) };
}

/**
 * Watchdog fencing keeps the interval of small clusters. Its timeout was validated against that
 * interval, and nodes of earlier releases rely on it (`model/cluster/watchdog-times.ts`).
 */
function defaultInterval(nodes: number, hasWatchdogs: boolean): number {
  const scaledMs = hasWatchdogs ? 0 : INTERVAL_PER_PEER_MS * (nodes - 1);
  return Math.max(MESSAGING["advert-interval"].default, scaledMs);
}

/**
 * Limits the size to `MAX_FRAME_BYTES`. Receivers drop larger frames, and networks would fragment
 * them.
 */
function readMaxDatagram({ report }: LoadContext, fields: MapFields): number {
  const written = fields.setting(MESSAGING, "max-datagram");
  if (written <= MAX_FRAME_BYTES) return written;
  const message = `max-datagram is larger than a node can receive: ${MAX_FRAME_BYTES} is used`;
  const hint = "a little less than the MTU of the network: 1400, or 8900 with jumbo frames";
  report.warning("BAD_NUMBER", fields.entry("max-datagram")?.keySpan, message, hint);
  return MAX_FRAME_BYTES;
}

function groupFor(nodes: readonly NodeSource[]): string {
  const addresses = nodes.flatMap((node) => node.addresses);
  const onlyIpv6 = addresses.length > 0 && addresses.every((each) => each.ip.family === 6);
  return onlyIpv6 ? GROUP_IPV6 : MESSAGING.group.default;
}

function checkGroup(context: LoadContext, group: string, span: Span): 4 | 6 {
  const ip = parseIp(group);
  if (ip === undefined || !isMulticast(ip)) {
    const message = `${quote(group)} is not a multicast group`;
    const hint = "an address of 239.255.0.0/16, such as 239.255.77.1, or of ff00::/8";
    context.report.error("BAD_GROUP", span, message, hint);
    return ip?.family ?? 4;
  }
  if (isReservedMulticast(ip)) {
    const message = `the multicast group ${group} belongs to routing protocols`;
    context.report.error(
      "BAD_GROUP",
      span,
      message,
      "use an address of 239.255.0.0/16 or ff05::/16",
    );
  }
  return ip.family;
}

function checkKeyFile(context: LoadContext, fields: MapFields, keyFile: string): void {
  if (keyFile.startsWith("/")) return;
  const span = fields.entry("key-file")?.value.span;
  const message = `${quote(keyFile)} is not an absolute path (messaging: key-file)`;
  context.report.error(
    "BAD_PATH",
    span,
    message,
    `write the whole path: ${MESSAGING["key-file"].default}`,
  );
}
