/* Reads `hba`, the lines of pg_hba.conf that apply on all nodes. Messages quote no option, which may be a secret. */
import { didYouMean } from "../../core/suggestion.ts";
import { parseIpWithPrefix } from "../../model/network/ip-literal.ts";
import type { LoadContext } from "../values/load-context.ts";
import { quote, readWords } from "../values/value-readers.ts";
import type { YamlValue } from "../yaml/yaml-tree.ts";

type Objection = readonly [message: string, hint: string];

const TYPES = ["local", "host", "hostssl", "hostnossl", "hostgssenc", "hostnogssenc"];
const METHODS = [
  ...["trust", "reject", "scram-sha-256", "md5", "password", "gss", "sspi", "ident", "peer"],
  ...["ldap", "radius", "cert", "pam", "bsd", "oauth"],
];
const LOCAL_FORM = "local DATABASE USER METHOD";
const HOST_FORM = "like: host all app 10.0.0.0/24 scram-sha-256";
/** A field ends at white space, except within quotes or after the comma of a list. */
const FIELD = /(?:"[^"]*"|,[ \t]*|[^ \t",])+/g;

/** Returns the lines as a JSON array. An item may be a block of several lines. */
export function readHba(context: LoadContext, value: YamlValue, what: string): string {
  const lines = readWords(context, value, `a line of ${what}`).flatMap(({ text, span }) =>
    (text.match(/\S.*/g) ?? []).map((line) => ({ text: line.trimEnd(), span })),
  );
  for (const { text, span } of lines) {
    const [message, hint = ""] = objectionTo(text) ?? [];
    if (message !== undefined)
      context.report.mistake("BAD_PARAM", span, `${what}: ${message}`, hint);
  }
  return JSON.stringify(lines.map(({ text }) => text));
}

function objectionTo(line: string): Objection | undefined {
  if (/\0|\\$/.test(line)) {
    return ["a rule must be one line without NUL", "join the continued lines"];
  }
  const rule = /^(?:"[^"]*"|[^"#])*/.exec(line)![0];
  if (line[rule.length] === '"') return ["a quote is not closed", 'add the missing "'];
  const [type, database, user, ...rest] = rule.match(FIELD) ?? [];
  if (type === undefined) return undefined;
  if (!TYPES.includes(type)) {
    const hint = didYouMean(type, TYPES, `begin with one of ${TYPES.join(", ")}`);
    return [`${quote(type)} is not a connection type`, hint];
  }
  const form = type === "local" ? LOCAL_FORM : HOST_FORM;
  const address = type === "local" ? 0 : addressFields(rest);
  if (typeof address !== "number") return address;
  const [method, ...options] = rest.slice(address);
  if (database === undefined || user === undefined || method === undefined || /=/.test(method)) {
    return ["a rule has too few fields", form];
  }
  if (!METHODS.includes(method.replaceAll('"', ""))) {
    return [`${quote(method)} is not an authentication method`, didYouMean(method, METHODS, form)];
  }
  if (options.every((option) => option.includes("="))) return undefined;
  return ["an option has no value", 'write NAME=VALUE, or NAME="VALUE" if it has spaces'];
}

/** An IP address without a prefix length takes a second field, its netmask. */
function addressFields([address = "", mask = ""]: readonly string[]): number | Objection {
  const parsed = parseIpWithPrefix(address);
  if (parsed === undefined) {
    const isMalformed = /^[\d.]+$|\//.test(address) && !/\/0$/.test(address);
    return isMalformed ? [`${quote(address)} is not a network`, HOST_FORM] : 1;
  }
  if (address.includes("/")) return 1;
  if (parseIpWithPrefix(mask) !== undefined) return 2;
  const hint = `for one host, write ${address}/${address.includes(":") ? 128 : 32}`;
  return [`${address} has no prefix length`, hint];
}
