import { fitsSocket, SOCKET_PATH_MAX } from "../../core/socket-path.ts";
import type { MonitoringSettings } from "../../model/definition/definition.ts";
import { isLoopback, parseIp } from "../../model/network/ip-literal.ts";
import { SETTINGS } from "../../model/settings/setting-table.ts";
import type { LoadContext } from "../values/load-context.ts";
import { MapFields } from "../values/map-fields.ts";
import { quote, readMap } from "../values/value-readers.ts";
import type { YamlEntry } from "../yaml/yaml-tree.ts";

const EXAMPLE = "monitoring: { listen: 127.0.0.1:9770 }";

const TOKEN_EXAMPLE = "token-file: /etc/paceline/page-token";

const TUNNEL =
  "listen on 127.0.0.1 and reach it by SSH (ssh -L 9770:127.0.0.1:9770 NODE) or a proxy with TLS";

/** A DNS name (RFC 1123, 2.1); underscores are common in names of containers. */
const HOST_NAME = /^[a-z0-9_]([a-z0-9_-]*[a-z0-9_])?(\.[a-z0-9_]([a-z0-9_-]*[a-z0-9_])?)*$/i;

/** Reads `monitoring`: where the daemons serve metrics and the status page. */
export function readMonitoring(
  context: LoadContext,
  entry: YamlEntry | undefined,
): MonitoringSettings | undefined {
  const map = entry && readMap(context, entry.value, "monitoring", EXAMPLE);
  if (entry === undefined || map === undefined) return undefined;
  const fields = new MapFields(context, map, "monitoring", entry.keySpan);
  const open = fields.setting(SETTINGS.monitoring, "open");
  const listen = readListen(context, fields, open);
  const hosts = fields.words("hosts")?.map(({ text, span }) => {
    if (!HOST_NAME.test(text)) {
      const message = `${quote(text)} is not the name of a host (monitoring: hosts)`;
      context.report.error("BAD_HOST_NAME", span, message, "hosts: [node1.example.org]");
    }
    return text.toLowerCase();
  });
  const control = readControl(context, fields, listen);
  fields.finish();
  if (listen === undefined) return undefined;
  return { listen, ...(open && { open }), ...(hosts && { hosts }), ...control };
}

/** Reads `control` and `token-file`, which let the status page change the cluster. */
function readControl(
  { report }: LoadContext,
  fields: MapFields,
  listen: string | undefined,
): Pick<MonitoringSettings, "control" | "tokenFile"> {
  const control = fields.setting(SETTINGS.monitoring, "control");
  const tokenFile = fields.text("token-file", TOKEN_EXAMPLE);
  const span = fields.entry("token-file")?.value.span;
  if (!control) {
    if (tokenFile === undefined) return {};
    const message = "monitoring: token-file has no effect without control: true";
    report.warning("TOKEN_UNUSED", span, message, "add control: true, or remove it");
    return {};
  }
  if (tokenFile === undefined) {
    if (!fields.has("token-file")) fields.missing("token-file", TOKEN_EXAMPLE);
    return {};
  }
  if (!tokenFile.startsWith("/")) {
    const message = `${quote(tokenFile)} is not an absolute path (monitoring: token-file)`;
    report.error("BAD_PATH", span, message, TOKEN_EXAMPLE);
    return {};
  }
  if (listen !== undefined && isRemote(listen)) {
    const message =
      "the page's token crosses the network unencrypted: anyone who reads it there can control the cluster";
    report.warning("CONTROL_UNENCRYPTED", fields.entry("control")?.keySpan, message, TUNNEL);
  }
  return { control, tokenFile };
}

/** Returns true if other hosts can reach the address that `readListen` returned. */
function isRemote(listen: string): boolean {
  const ip = parseIp(listen.replace(/:\d+$/, "").replace(/^\[|\]$/g, ""));
  return ip !== undefined && !isLoopback(ip);
}

function readListen(context: LoadContext, fields: MapFields, open: boolean): string | undefined {
  const text = fields.text("listen", EXAMPLE);
  if (text === undefined) {
    if (!fields.has("listen")) fields.missing("listen", EXAMPLE);
    return undefined;
  }
  const span = fields.value("listen")?.span;
  if (text.startsWith("/")) {
    if (fitsSocket(text)) return text;
    const message = `the path of the socket is longer than ${SOCKET_PATH_MAX} bytes`;
    context.report.error("BAD_PATH", span, message, "choose a shorter one, below /run");
    return undefined;
  }
  const [, six, four, port = ""] = /^(?:\[([^\]]+)\]|([^:]+)):(\d{1,5})$/.exec(text) ?? [];
  const address = four === "localhost" ? "127.0.0.1" : (six ?? four ?? "");
  const ip = parseIp(address);
  const isRight = ip?.family === (six === undefined ? 4 : 6);
  if (ip === undefined || !isRight || Number(port) < 1 || Number(port) > 65_535) {
    const message = `${quote(text)} is neither an address with a port nor the path of a socket`;
    context.report.error("BAD_ADDRESS", span, message, "listen: 127.0.0.1:9770");
    return undefined;
  }
  if (!open && !isLoopback(ip)) {
    const message = `${quote(text)} lets other hosts read the status of the cluster`;
    const hint = `if that is intended: monitoring: { listen: "${text}", open: true }; otherwise listen: 127.0.0.1:${port}`;
    context.report.error("MONITORING_OPEN", span, message, hint);
  }
  return six === undefined ? `${address}:${port}` : `[${address}]:${port}`;
}
