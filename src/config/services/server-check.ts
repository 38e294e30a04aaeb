import { formatDuration } from "../../core/written-duration.ts";
import {
  DEFAULT_STATUS,
  DNS_TYPES,
  type HttpCheckOptions,
  type ServerCheck,
} from "../../model/definition/service-definition.ts";
import type { LoadContext } from "../values/load-context.ts";
import { MapFields } from "../values/map-fields.ts";
import { quote, readChoice, readMap, type Word } from "../values/value-readers.ts";
import type { YamlEntry, YamlMap } from "../yaml/yaml-tree.ts";

const KINDS = ["http", "https", "tcp", "command", "dns", "smtp", "ping"] as const;
type Kind = (typeof KINDS)[number];
/** The checks that have a one-word form: `check: tcp`. */
const WORDS = ["tcp", "http", "https", "smtp", "ping", "none"] as const;
const EXAMPLE = "check: { http: /health, interval: 2s }";

/** By default, a server goes down after 3 consecutive failures and up after 2 successes. */
const DEFAULTS = { intervalMs: 2_000, timeoutMs: 2_000, rise: 2, fall: 3 };

type Timing = Pick<ServerCheck, "intervalMs" | "retryMs" | "timeoutMs" | "rise" | "fall" | "port">;
type Question = ServerCheck extends infer Check
  ? Check extends ServerCheck
    ? Omit<Check, keyof Timing>
    : never
  : never;

/** The default check is a TCP connection, or a ping for UDP services. */
export function defaultCheck(protocol: "tcp" | "udp"): ServerCheck {
  return { ...DEFAULTS, kind: protocol === "tcp" ? "tcp" : "ping" };
}

/**
 * Reads the `check` of a service or server. Returns "none" if it is disabled, undefined if it is
 * invalid.
 */
export function readServerCheck(
  context: LoadContext,
  entry: YamlEntry,
  owner: string,
): ServerCheck | "none" | undefined {
  const label = `check of ${owner}`;
  const { value, keySpan } = entry;
  const isWord = value.kind === "scalar" && !value.isNull;
  if (isWord && value.text.startsWith("/")) {
    const message = `${label} does not say what to do with ${quote(value.text)}`;
    const hint = `check: { http: ${value.text} }, or for a program: check: { command: ${value.text} }`;
    context.report.error("CHECK_KIND", value.span, message, hint);
    return undefined;
  }
  const word = isWord ? readChoice(context, value, label, WORDS) : undefined;
  if (word === "none" || (isWord && word === undefined)) return word;
  const empty: YamlMap = { kind: "map", entries: [], span: value.span, weight: 1 };
  const map = isWord ? empty : readMap(context, value, label, EXAMPLE);
  if (map === undefined) return undefined;
  const fields = new MapFields(context, map, label, keySpan);
  const kinds = KINDS.filter((kind) => fields.has(kind));
  if (kinds.length > 1) {
    const message = `${label} can be only one of ${kinds.join(" and ")}`;
    context.report.error(
      "CHECK_KIND",
      keySpan,
      message,
      `keep one of them, for example ${EXAMPLE}`,
    );
    return undefined;
  }
  const kind = word ?? kinds[0] ?? "tcp";
  const pace = readTiming(context, fields);
  const question = readQuestion(context, fields, kind);
  fields.finish((key) => PLACES[key]);
  return question && { ...pace, ...question };
}

const LOGIN = 'write credentials: "USER:PASSWORD"';
const PATH = "write the path after http: check: { http: /health }";

/** Hints for settings that belong to another kind of check, or that use another tool's name. */
const PLACES: Readonly<Record<string, string>> = {
  host: "only http and https checks have a host",
  status: "only http and https checks have a status",
  body: "only http and https checks have a body",
  sni: "only https checks have sni",
  type: "only dns checks have a type",
  credentials: "only http and https checks have credentials",
  username: LOGIN,
  password: LOGIN,
  url: PATH,
  uri: PATH,
  path: PATH,
  script: "write the program after command: check: { command: /path/of/a/program }",
};

function readTiming(context: LoadContext, fields: MapFields): Timing {
  const intervalMs = fields.duration("interval", { min: 100 }) ?? DEFAULTS.intervalMs;
  const timeoutMs = fields.duration("timeout", { min: 10 });
  const port = fields.integer("port", { min: 1, max: 65_535 });
  const retryMs = fields.duration("retry", { min: 100 });
  if (timeoutMs !== undefined && timeoutMs > intervalMs) {
    const message = `${fields.label} has a timeout longer than its interval`;
    const hint = `timeout: ${formatDuration(intervalMs)} or less, or a longer interval`;
    context.report.warning("CHECK_TIMEOUT", fields.value("timeout")?.span, message, hint);
  }
  return {
    intervalMs,
    ...(retryMs === undefined ? {} : { retryMs }),
    timeoutMs: timeoutMs ?? Math.min(DEFAULTS.timeoutMs, intervalMs),
    rise: fields.integer("rise", { min: 1, max: 1000 }) ?? DEFAULTS.rise,
    fall: fields.integer("fall", { min: 1, max: 1000 }) ?? DEFAULTS.fall,
    ...(port === undefined ? {} : { port }),
  };
}

function readQuestion(context: LoadContext, fields: MapFields, kind: Kind): Question | undefined {
  switch (kind) {
    case "http":
    case "https":
      return { kind: "http", ...readHttp(context, fields, kind) };
    case "command": {
      const command = fields.text(kind, "command: /path/of/a/program");
      return command === undefined ? undefined : { kind, command };
    }
    case "dns": {
      const name = fields.text(kind, "dns: www.example.org")?.trim();
      const type = fields.choice("type", DNS_TYPES) ?? "A";
      return name === undefined ? undefined : { kind, name, type };
    }
    case "smtp":
      return { kind, hello: subjectOf(fields, kind)?.text ?? "localhost" };
    case "tcp":
    case "ping": {
      const subject = subjectOf(fields, kind);
      if (subject === undefined) return { kind };
      const message = `${fields.label}: ${kind} takes no value, but has ${quote(subject.text)}`;
      context.report.error("CHECK_KIND", subject.span, message, `check: { ${kind}: , port: 8080 }`);
      return undefined;
    }
  }
}

/** Returns the value of the key `kind`. `tcp:` and `tcp: true` count as having no value. */
function subjectOf(fields: MapFields, kind: Kind): Word | undefined {
  const value = fields.value(kind);
  if (value?.kind === "scalar" && (value.isNull || value.text === "true")) return undefined;
  return fields.words(kind)?.[0];
}

function readHttp(
  context: LoadContext,
  fields: MapFields,
  kind: "http" | "https",
): HttpCheckOptions {
  const subject = subjectOf(fields, kind);
  const path = subject?.text ?? "/";
  if (!/^\/\S*$/.test(path)) {
    const [, site, rest = "/"] = /^https?:\/\/([^/\s]+)(\/\S*)?$/i.exec(path) ?? [];
    const hint = site === undefined ? `${kind}: /health` : `${kind}: ${rest}, host: ${site}`;
    const message = `${fields.label}: ${kind} is a path on the server, not ${quote(path)}`;
    context.report.error("CHECK_TARGET", subject?.span, message, hint);
  }
  const given = {
    host: fields.text("host")?.trim(),
    credentials: fields.text("credentials"),
    body: fields.text("body"),
    sni: kind === "https" ? fields.text("sni")?.trim() : undefined,
  };
  if (given.credentials?.includes(":") === false) {
    const message = `${fields.label}: credentials need a user and a password`;
    context.report.error("CHECK_TARGET", fields.value("credentials")?.span, message, LOGIN);
  }
  const status = (fields.words("status") ?? []).flatMap((word) => readStatus(context, word) ?? []);
  return {
    path,
    tls: kind === "https",
    status: status.length === 0 ? DEFAULT_STATUS : status,
    ...(given.host === undefined ? {} : { host: given.host }),
    ...(given.body === undefined ? {} : { body: given.body }),
    ...(given.credentials === undefined ? {} : { credentials: given.credentials }),
    ...(given.sni === undefined ? {} : { sni: given.sni }),
  };
}

/** `200`, `200-299` or `2xx`. */
function readStatus(
  context: LoadContext,
  { text, span }: Word,
): HttpCheckOptions["status"][number] | undefined {
  const hundred = /^([1-5])xx$/i.exec(text)?.[1];
  if (hundred !== undefined) return { from: Number(hundred) * 100, to: Number(hundred) * 100 + 99 };
  const [, from = "", to = from] = /^([1-5]\d\d)(?:\s*-\s*([1-5]\d\d))?$/.exec(text) ?? [];
  if (from !== "" && Number(from) <= Number(to)) return { from: Number(from), to: Number(to) };
  const message = `${quote(text)} is not an HTTP status`;
  context.report.error("BAD_NUMBER", span, message, "status: 200, 200-299, 2xx or [200, 301]");
  return undefined;
}
