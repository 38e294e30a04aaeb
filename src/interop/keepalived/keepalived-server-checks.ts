import { BODY_ADVICE, SERVER_CHECKS } from "./keepalived-keywords.ts";
import { COUNT, type NumberRange, numberOf, SECONDS, timeoutIn } from "./keepalived-numbers.ts";
import type { KeepalivedRemarks } from "./keepalived-remarks.ts";
import { has, type KeepalivedBlock, settingOf } from "./keepalived-text.ts";

type Plain = Record<string, unknown>;

/** Whether a statement of a `real_server` is one of its checks. */
function isServerCheck({ words: [word = ""] }: KeepalivedBlock): boolean {
  return SERVER_CHECKS.includes(word);
}

/** Converts a server's first check, because paceline supports one check per server. */
export function serverCheckOf(
  server: KeepalivedBlock,
  service: KeepalivedBlock,
  remarks: KeepalivedRemarks,
): Plain | "none" {
  const [first, ...others] = server.inner.filter(isServerCheck);
  for (const each of others) {
    remarks.leaveOut(each, "a server has one check; a command may try several");
  }
  if (first === undefined) return "none";
  const levels = [first, server, service].map(({ inner }) => inner);
  const virtualhost = levels
    .map((inner) => settingOf(inner, "virtualhost"))
    .find((value) => value !== undefined);
  const question = questionOf(first, virtualhost);
  remarkLost(first, server.words[1], question, remarks);
  if (question === undefined) {
    remarks.leaveOut(first, "a TCP check is used instead");
  }
  return { ...question, ...timingOf(first, levels, remarks) };
}

function remarkLost(
  check: KeepalivedBlock,
  address: string | undefined,
  question: Plain | undefined,
  remarks: KeepalivedRemarks,
): void {
  const { inner } = check;
  // keepalived accepts an empty answer (check_dns.c), which most names return for SOA.
  if (check.words[0] === "DNS_CHECK" && has(inner, "name") && !has(inner, "type")) {
    remarks.say(check, "asks for an SOA record, which must exist; for a host: type: A");
  }
  if (check.words[0] === "UDP_CHECK") remarks.leaveOut(check, "a ping check is used instead");
  const [, ...urls] = inner.filter(({ words }) => words[0] === "url");
  for (const each of urls) {
    remarks.leaveOut(each, "a check requests one URL; a command may try several");
  }
  for (const each of inner.flatMap((one) => (urls.includes(one) ? [] : [one, ...one.inner]))) {
    const [word = "", value] = each.words;
    if (word === "regex" && question?.["body"] === undefined) remarks.leaveOut(each, BODY_ADVICE);
    if (word === "misc_path" && each.words.length > 2) {
      remarks.say(each, "runs without its unquoted arguments, as in keepalived 2");
    }
    if (word === "connect_ip" && value !== address) {
      remarks.leaveOut(
        each,
        "checks connect to the server's own address; use a command check for another one",
      );
    }
  }
}

/** Returns undefined for an unsupported check. An empty result means a TCP check. */
function questionOf(
  { words: [kind], inner }: KeepalivedBlock,
  virtualhost: string | undefined,
): Plain | undefined {
  switch (kind) {
    case "TCP_CHECK":
      return {};
    case "HTTP_GET":
    case "SSL_GET":
      return pageOf(kind, inner, virtualhost);
    case "SMTP_CHECK":
      return { smtp: settingOf(inner, "helo_name") ?? "localhost" };
    case "DNS_CHECK": {
      const type = settingOf(inner, "type") ?? "SOA";
      return { dns: settingOf(inner, "name") ?? ".", type };
    }
    case "MISC_CHECK":
      return { command: settingOf(inner, "misc_path") ?? "true" };
    case "PING_CHECK":
    case "UDP_CHECK":
      return { ping: "true" };
    default:
      return undefined;
  }
}

function pageOf(
  kind: "HTTP_GET" | "SSL_GET",
  inner: readonly KeepalivedBlock[],
  virtualhost: string | undefined,
): Plain {
  const url = inner.find(({ words }) => words[0] === "url")?.inner ?? [];
  const host = settingOf(url, "virtualhost") ?? virtualhost;
  const sni = kind === "SSL_GET" ? settingOf(inner, "sni_name") : undefined;
  const status = url.find(({ words }) => words[0] === "status_code")?.words.slice(1);
  const body = plainRegex(url);
  return {
    [kind === "HTTP_GET" ? "http" : "https"]: settingOf(url, "path") ?? "/",
    ...(host === undefined ? {} : { host }),
    ...(sni === undefined || sni === host ? {} : { sni }),
    status: status === undefined ? "200-299" : status.length === 1 ? status[0] : status,
    ...(body === undefined ? {} : { body }),
  };
}

/** Returns the regular expression if it is a literal string without options. */
function plainRegex(url: readonly KeepalivedBlock[]): string | undefined {
  const regex = settingOf(url, "regex");
  const isPlain = regex !== undefined && /^[^\\^$.|?*+()[\]{}]+$/.test(regex);
  const hasOptions = url.some(({ words: [word = ""] }) => /^regex_(?!stack)/.test(word));
  return isPlain && !hasOptions ? regex : undefined;
}

/**
 * How often a failed check is repeated before it counts, and after how many seconds (keepalived.conf(5), retry and
 * delay_before_retry). One success is enough to bring a server back.
 */
const RETRIES: Readonly<Record<string, readonly [retry: number, delay: number | undefined]>> = {
  MISC_CHECK: [0, 1],
  DNS_CHECK: [3, undefined],
  HTTP_GET: [1, 3],
  SSL_GET: [1, 3],
};
const RETRY = [1, 1] as const;
/** keepalived's default `connect_timeout`, in seconds. */
const TIMEOUT = 5;

function timingOf(
  check: KeepalivedBlock,
  levels: readonly (readonly KeepalivedBlock[])[],
  remarks: KeepalivedRemarks,
): Plain {
  const inherited = (name: string, range: NumberRange): number | undefined => {
    return levels
      .map((inner) => numberOf(inner, name, range, remarks))
      .find((value) => value !== undefined);
  };
  const [kind = ""] = check.words;
  // Older SMTP_CHECK blocks have the port in a nested `host` block.
  const host = check.inner.find(({ words }) => words[0] === "host")?.inner ?? [];
  const port = numberOf([...host, ...check.inner], "connect_port", [1, 65_535], remarks);
  const [usualRetry, usualDelay] = RETRIES[kind] ?? RETRY;
  // `nb_get_retry` is the former name of `retry`.
  const retry = inherited("retry", COUNT) ?? inherited("nb_get_retry", COUNT) ?? usualRetry;
  // Without `delay_loop`, check more often than keepalived's 60 s, but leave time for the timeout.
  const slow = Math.max(2, inherited("connect_timeout", SECONDS) ?? 0);
  const interval = inherited("delay_loop", SECONDS) || (slow > 2 ? slow : undefined);
  const delay = inherited("delay_before_retry", SECONDS) ?? usualDelay ?? interval;
  return {
    ...(port === undefined ? {} : { port: String(port) }),
    ...(interval === undefined ? {} : { interval: `${interval}s` }),
    ...timeoutOf(check, levels, interval, remarks),
    // keepalived does not count the first failure as a retry.
    fall: String(retry + 1),
    rise: "1",
    ...(retry === 0 || !delay || delay === (interval ?? 2) ? {} : { retry: `${delay}s` }),
  };
}

function timeoutOf(
  { words: [kind], inner }: KeepalivedBlock,
  levels: readonly (readonly KeepalivedBlock[])[],
  interval: number | undefined,
  remarks: KeepalivedRemarks,
): Plain {
  // A script's timeout defaults to the interval (check_misc.c).
  if (kind === "MISC_CHECK") {
    const usual = { interval: interval ?? 2, timeout: interval ?? 2 };
    return timeoutIn(inner, "misc_timeout", usual, remarks);
  }
  const name = "connect_timeout";
  const own = levels.find((each) => has(each, name)) ?? [];
  return interval === undefined && own.length === 0
    ? {}
    : timeoutIn(own, name, { interval: interval ?? 2, timeout: TIMEOUT }, remarks);
}
