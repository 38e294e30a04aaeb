import { isInNetwork } from "../model/network/ip-literal.ts";

/** The values that a packet can have, by nft selector. An absent selector is unknown; an empty list never matches. */
export type Packet = Readonly<Record<string, readonly string[] | undefined>>;

/** Another program's rule, as far as it is understood. */
export interface FirewallRule {
  readonly text: string;
  /** `accept`, `drop`, `reject`, `return`, `jump` or `goto`. */
  readonly verdict: string;
  readonly target: string | undefined;
  /** Returns undefined if the rule may or may not match. */
  readonly matches: (packet: Packet) => boolean | undefined;
}

const SELECTOR =
  "[io]if(?:name)?|ct stat(?:e|us)|meta (?:l4|nf)proto|ip protocol|ip6? [sd]addr|(?:tcp|udp|th) [sd]port|icmp(?:v6)? type";
const MATCH = new RegExp(`^(${SELECTOR}) (!= )?(\\{[^}]*\\}|[^\\s!<>&.]\\S*)(?: (?![/&.])|$)`);
const VERDICT = /(?:^| )(?:(accept|drop|return)|(reject)(?: with .*)?|(jump|goto) (\S+))$/;
const WITHOUT_EFFECT = /\b(?:comment "[^"]*"|counter(?= |$)|log(?: prefix "[^"]*")?(?= |$))/g;

/** Parses a line of `nft -s list`. A verdict map yields one rule per entry, and a line without a verdict none. */
export function readFirewallRule(line: string, text = line): FirewallRule[] {
  const plain = line.replace(WITHOUT_EFFECT, "").replace(/ +/g, " ").trim();
  const [, key, entries] = /^(.*) vmap \{ (.*) \}$/.exec(plain) ?? [];
  if (entries !== undefined) {
    return entries
      .split(", ")
      .flatMap((entry) => readFirewallRule(`${key} ${entry.replace(" : ", " ")}`, text));
  }
  const found = VERDICT.exec(plain);
  if (found === null) {
    const mayAccept = /\b(?:vmap|queue|jump|goto)\b|NFQUEUE/.test(plain);
    return mayAccept
      ? [{ text, verdict: "accept", target: undefined, matches: () => undefined }]
      : [];
  }
  const tests: FirewallRule["matches"][] = [];
  let rest = plain.slice(0, found.index);
  for (let match = MATCH.exec(rest); match !== null; match = MATCH.exec(rest)) {
    tests.push(matcher(match[1]!, match[2] !== undefined, match[3]!));
    rest = rest.slice(match[0].length);
  }
  const matches = (packet: Packet) => {
    const results = tests.map((test) => test(packet));
    if (results.includes(false)) return false;
    return rest !== "" || results.includes(undefined) ? undefined : true;
  };
  return [{ text, verdict: (found[1] ?? found[2] ?? found[3])!, target: found[4], matches }];
}

function matcher(selector: string, isNegated: boolean, list: string): FirewallRule["matches"] {
  const patterns = list.replace(/[{}" ]/g, "").split(",");
  return (packet) => {
    const results = packet[selector.replace(/name$/, "")]?.map((value) => {
      const fits = patterns.map((pattern) => isMatch(selector, pattern, value));
      if (fits.includes(true)) return !isNegated;
      return fits.includes(undefined) ? undefined : isNegated;
    });
    if (results === undefined || new Set(results).size > 1) return undefined;
    return results.length === 0 ? false : results[0];
  };
}

function isMatch(selector: string, pattern: string, value: string): boolean | undefined {
  if (pattern === value) return true;
  if (pattern.startsWith("@") || selector === "ct status") return undefined;
  if (selector.endsWith("addr")) return isInNetwork(value, pattern);
  if (selector.endsWith("port")) {
    const [, from, to = from] = /^(\d+)(?:-(\d+))?$/.exec(pattern) ?? [];
    return from === undefined
      ? undefined
      : Number(value) >= Number(from) && Number(value) <= Number(to);
  }
  // Without /etc/protocols, nft prints numbers.
  if (/^\d/.test(pattern)) return undefined;
  return pattern.endsWith("*") && value.startsWith(pattern.slice(0, -1));
}
