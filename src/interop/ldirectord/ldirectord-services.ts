import { numberOf, SECONDS } from "../keepalived/keepalived-numbers.ts";
import {
  addressesIn,
  isAddress,
  isSameFamily,
  type Place,
  withPort,
} from "../keepalived/keepalived-places.ts";
import type { KeepalivedRemarks } from "../keepalived/keepalived-remarks.ts";
import {
  reasonNotToForward,
  schedulerOf,
  serversOf,
  weightScale,
} from "../keepalived/keepalived-services.ts";
import { uniqueId } from "../keepalived/keepalived-units.ts";
import { type RealServer, realCheckOf, type VirtualService } from "./ldirectord-checks.ts";
import { type Directive, PORTS, readDirectives, VirtualSettings } from "./ldirectord-text.ts";

type Plain = Record<string, unknown>;

const MODES: Readonly<Record<string, string>> = { gate: "direct", masq: "nat", ipip: "tunnel" };

/** Directives that concern only the ldirectord process, or that state paceline's behaviour. */
const WITHOUT_EFFECT =
  /^(autoreload|logfile|supervised|fork|comment)=|^((readd)?quiescent=no|ops=no|cleanstop=yes|httpmethod=GET|netmask=(255\.255\.255\.255|128))$/i;

const ALERT = "an alert with select: [attributes] reports changes of service-NAME";

const ADVICE: ReadonlyMap<string, string> = new Map([
  ["quiescent", "the connections of a server end when it is down"],
  ["emailalert", ALERT],
  ["fallbackcommand", ALERT],
  ["maintenancedir", "use paceline server drain"],
  ["callback", "the cluster distributes its definition itself"],
  ["execute", "import that file as well"],
  ["netmask", "persistence applies to each client address"],
  ["checkcount", "set `fall` in the check"],
]);

/** Converts an ldirectord.cf to the section `services`. Reports each directive that was not read. */
export function readLdirectord(file: string, text: string, remarks: KeepalivedRemarks): Plain {
  const top = readDirectives(file, text, remarks);
  const globals = top.filter(({ words }) => words[0] !== "virtual");
  const read = new Set<Directive>();
  const services: Plain = {};
  for (const directive of top.filter(({ words }) => words[0] === "virtual")) {
    const settings = new VirtualSettings([...globals, ...directive.inner], read);
    const place = placeOf(directive.words[1] ?? "", "0");
    const protocol =
      settings.value("protocol")?.toLowerCase() ?? (place.port === "53" ? "udp" : "tcp");
    const service = serviceOf({ ...place, directive, settings, protocol, remarks });
    read.add(directive);
    if (typeof service === "string") {
      remarks.leaveOutWhole(directive, service, directive.words.join("="));
      for (const each of directive.inner) read.add(each);
    } else {
      services[uniqueId(settings.value("servicename") ?? `service-${place.port}`, services)] =
        service;
    }
  }
  for (const each of top.flatMap((directive) => [directive, ...directive.inner])) {
    if (read.has(each) || WITHOUT_EFFECT.test(each.words.join("="))) continue;
    remarks.leaveOut(each, ADVICE.get(each.words[0]!) ?? "the imported service does not use it");
  }
  return services;
}

/** Returns the settings of the service, or the reason for leaving it out. */
function serviceOf(service: VirtualService): Plain | string {
  const { address, port, protocol, settings, remarks } = service;
  if (!isAddress(address) || !/^[1-9]\d*$/.test(port)) {
    return "a service needs an IP address and a port number, not a name or a firewall mark";
  }
  const servers = settings.all("real").flatMap((each) => serversIn(each, service));
  const mode = servers[0]?.mode;
  if (mode === undefined)
    return "it has no usable real server: write the IP addresses of the servers, not names or loopback";
  const fallback = settings.all("fallback").filter((each) => {
    return isSameFamily(placeOf(each.words[1]!.split(/\s/)[0]!, port).address, address);
  });
  const [sorry] = fallback.slice(-1).flatMap((each) => serversIn(each, service, mode));
  const written = (server: RealServer): string => {
    if (server.mode !== mode)
      remarks.say(server.directive, `uses mode ${mode}, like the first server`);
    return withPort(
      server.address,
      mode === "nat" && server.port !== port ? server.port : undefined,
    );
  };
  const checks = servers.map((server) => realCheckOf(service, server));
  const isShared = new Set(checks.map((check) => JSON.stringify(check))).size === 1;
  const isOff = settings.value("checktype") === "off";
  const persistence = numberOf(settings.all("persistent"), "persistent", SECONDS, remarks);
  const scheduler = settings.last("scheduler");
  const scale = weightScale(
    servers.map(({ weight }) => weight),
    service.directive,
    remarks,
  );
  const all = servers.map((server, i) => ({
    address: server.address,
    place: written(server),
    weight: isOff ? 0 : scale(server.weight),
    check: isShared ? undefined : checks[i],
  }));
  return {
    listen: withPort(address, port),
    ...(protocol !== "tcp" && { protocol }),
    servers: serversOf(all),
    ...(isShared && { check: checks[0] }),
    mode,
    ...(scheduler && schedulerOf(scheduler, remarks)),
    ...(persistence ? { persistence: `${persistence}s` } : {}),
    ...(sorry && !isOff && { sorry: written(sorry) }),
  };
}

const SERVER =
  /^(\S+)(?:\s+(gate|masq|ipip))?(?:\s+(\d+))?(?:\s+"([^"]*)"[\s,]+"(.*?)"(?=\s|$))?(.*)$/;

/** Reads `ADDRESS[->ADDRESS][:PORT] METHOD [WEIGHT] ["REQUEST", "RECEIVE"]`. */
function serversIn(
  directive: Directive,
  service: VirtualService,
  usualMode = "direct",
): RealServer[] {
  const [name, value = ""] = directive.words;
  const [, where = "", method = "", weight = "1", request, receive, rest] =
    SERVER.exec(value) ?? [];
  if (rest) service.remarks.leaveOut(directive, "servers have no such setting", rest.trim());
  const { address: range, port } = placeOf(where, service.port);
  const mode = MODES[method] ?? usualMode;
  const expanded = addressesIn(range.replace(/^((?:\d+\.){3})(\d+)->\1/, "$1$2-"));
  return (expanded.length === 0 ? [range] : expanded).flatMap((address) => {
    const target = { address, port: mode === "nat" ? port : service.port };
    const why = reasonNotToForward(service, target, name === "fallback");
    if (why !== undefined) service.remarks.lose(directive, why);
    return why ? [] : { address, port, directive, mode, weight: Number(weight), request, receive };
  });
}

function placeOf(text: string, usualPort: string): Place {
  const [, bracketed, bare = text, port = "0"] =
    /^(?:\[(.*)\]|([^:]*))(?::(\S+))?$/.exec(text) ?? [];
  return { address: bracketed ?? bare, port: port === "0" ? usualPort : (PORTS.get(port) ?? port) };
}
