import { readableShellWord } from "../../core/shell-word.ts";
import { COUNT, numberOf, SECONDS, timeoutIn } from "../keepalived/keepalived-numbers.ts";
import type { Place } from "../keepalived/keepalived-places.ts";
import type { KeepalivedRemarks } from "../keepalived/keepalived-remarks.ts";
import { type Directive, PORTS, type VirtualSettings } from "./ldirectord-text.ts";

type Plain = Record<string, unknown>;

export interface VirtualService extends Place {
  readonly directive: Directive;
  readonly settings: VirtualSettings;
  readonly protocol: string;
  readonly remarks: KeepalivedRemarks;
}

export interface RealServer extends Place {
  readonly directive: Directive;
  readonly mode: string;
  readonly weight: number;
  /** These override the settings of the service. */
  readonly request: string | undefined;
  readonly receive: string | undefined;
}

/** Converts the check of a real server (ldirectord(8), checktype and service). */
export function realCheckOf(service: VirtualService, server: RealServer): unknown {
  const { settings, remarks } = service;
  const type = settings.value("checktype")?.toLowerCase() ?? "negotiate";
  const question = questionOf(service, server, type);
  if (question === undefined) return "none";
  const number = (name: string, range = SECONDS) =>
    numberOf(settings.all(name), name, range, remarks);
  const interval = number("checkinterval") || 10;
  const isNegotiated = /^(negotiate|\d+)$/.test(type);
  const timeouts = ["checktimeout", "negotiatetimeout"].filter((name) => settings.last(name));
  const name = timeouts.at(isNegotiated ? -1 : 0) ?? "";
  const timeout = isNegotiated ? 30 : 5;
  if (name === "" && timeout > interval) {
    const why = `is ${interval}s here: a check must end before the next one begins`;
    remarks.say(service.directive, why, `the default timeout of ${timeout}s`);
  }
  const isPortKept = server.mode !== "nat" && server.port !== service.port;
  const port = settings.value("checkport") ?? (isPortKept ? server.port : undefined);
  return {
    ...question,
    ...(port !== undefined && { port }),
    interval: `${interval}s`,
    ...timeoutIn(settings.all(name), name, { interval, timeout }, remarks),
    fall: String(number("failurecount", COUNT) || 1),
    rise: "1",
  };
}

/** Returns undefined if the server is not checked. An empty result means a TCP check. */
function questionOf(service: VirtualService, server: RealServer, type: string): Plain | undefined {
  const { settings, remarks, directive, address, port } = service;
  const connect = service.protocol === "udp" ? { ping: "true" } : {};
  const usual = [...PORTS].find(([name, each]) => each === port && !/^(ssh|telnet)$/.test(name));
  const kind = settings.value("service")?.toLowerCase() ?? usual?.[0] ?? "none";
  if (type === "on" || type === "off") return undefined;
  if (type === "connect") return connect;
  if (type === "ping") return { ping: "true" };
  if (type.startsWith("external")) {
    const program = readableShellWord(settings.value("checkcommand") ?? "/bin/true");
    const prefix = type === "external-perl" ? "perl " : "";
    const real = `"$SERVER_ADDRESS" ${readableShellWord(server.port)}`;
    return { command: `${prefix}${program} ${address} ${port} ${real}` };
  }
  if (type !== "negotiate") remarks.say(settings.last("checktype")!, "is treated as negotiate");
  if (kind === "none") return undefined;
  if (kind === "http" || kind === "https") return pageOf(service, server, kind);
  if (kind === "smtp" || kind === "submission") return { smtp: "localhost" };
  const name = kind === "dns" ? (server.request ?? settings.value("request")) : undefined;
  if (name !== undefined && /[a-z]/i.test(name)) {
    remarks.say(directive, "accepts any A record as the answer", "the dns check");
    return { dns: name.replace(/^\//, ""), type: "A" };
  }
  const instead = `a ${service.protocol === "udp" ? "ping" : "TCP"} check is used; a command check can do more`;
  remarks.leaveOut(settings.last("service") ?? directive, instead, `the ${kind} check`);
  return connect;
}

function pageOf({ settings, remarks }: VirtualService, server: RealServer, kind: string): Plain {
  const request = server.request ?? settings.value("request") ?? "/";
  const path = request.replace(/^\w+:\/\/[^/]*/, "");
  if (path !== request)
    remarks.say(server.directive, "is checked at its own address, not at that of the URL");
  const receive = server.receive ?? settings.value("receive") ?? "";
  const isLiteral = /^([^\\^$|?*+()[\]{}]|\\\W)*$/.test(receive);
  const place = server.receive === undefined ? settings.last("receive") : server.directive;
  if (!isLiteral)
    remarks.leaveOut(place!, "`body` takes a text, not a regular expression", "receive");
  else if (/(?<!\\)\./.test(receive))
    remarks.say(place!, "is a text here: a dot matches only a dot", "receive");
  const host = settings.value("virtualhost");
  const hasBody = isLiteral && receive !== "";
  if (hasBody)
    remarks.say(place!, "must be in the first response: checks do not follow redirects", "receive");
  return {
    [kind]: path.replace(/^\/?/, "/"),
    ...(host !== undefined && { host }),
    ...(hasBody && { body: receive.replace(/\\(.)/g, "$1") }),
  };
}
