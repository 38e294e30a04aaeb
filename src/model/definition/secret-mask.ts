/** Common names of secrets in parameters, settings, commands and data. */
const NAMES =
  "password|passwd|passphrase|passcode|passwort|kennwort|pwd|secret|token|credentials?|community|psk|(?:private|api|access|secret|auth|encryption|signing|master|shared)[_-]?key";

/** Parameters whose values are never shown. A digit may follow: `password2`. */
const SECRET_NAME = new RegExp(`(?:pass|${NAMES})\\d?$`, "i");

/** Masking shorter values would garble agent output and protect nothing. */
const SECRET_LENGTH_MIN = 4;

export function isSecretName(name: string): boolean {
  return SECRET_NAME.test(name);
}

const HIDDEN = "******";

const WORD = `(?:${NAMES}|pass)`;

/** A string in double quotes, as it appears within a JSON string. */
const ESCAPED = String.raw`\\"(?:[^"\\\n]|\\[^"])*\\"`;

/** A quoted string or a single word. */
const VALUE = `${ESCAPED}|"[^"\\n]*"|'[^'\\n]*'|[^\\s;&,'"]+`;

/** Each pattern captures a prefix and then the secret. */
const FORMS: readonly RegExp[] = [
  // The password in a URL (`pgsql://user:PASSWORD@host`; RFC 3986, 3.2.1). In practice it may contain
  // `@` and `/`. Digits after a host are a port.
  /(\b[a-z][\w+.-]{0,20}:\/\/[^\s:/?#@]{0,64}:)(?!\d+(?:[/?#\s]|$))([^\s"']{1,256})(?=@)/gi,
  // A token in place of the user name, recognized by its length.
  /(\b[a-z][\w+.-]{0,20}:\/\/)([\w-]{20,256})(?=@)/gi,
  // pg_hba.conf, in which only white space ends a value, and quoted parts may follow one another.
  new RegExp(`((?:ldapbindpasswd|radiussecrets)=)((?:${ESCAPED}|"[^"\\n]*")+|[^\\s"]+)`, "gi"),
  // `host=db password=PASSWORD`, `Server=db;Pwd=PASSWORD`, `PGPASSWORD=… psql`.
  new RegExp(`(${WORD}\\s?=\\s?)(${VALUE})`, "gi"),
  // `{"password":"…"}`, also within a string.
  new RegExp(`(${WORD}\\\\?["']\\s?:\\s?\\\\?["'])([^"'\\\\\\n]+)`, "gi"),
  // `--password PASSWORD`, `curl --user name:PASSWORD`, `Authorization: Bearer TOKEN`.
  new RegExp(`((?:^|\\s)--?[\\w-]{0,20}${WORD}\\s+)(?!-)(${VALUE})`, "gi"),
  /((?:^|\s)(?:-u|--user)[\s=]["']?[^\s:"']{0,64}:)([^\s"']+)/g,
  /(\b(?:Bearer|Basic|Authorization:\s*\w+)\s+)([\w+/=.~-]{8,})/g,
  // A shorter token needs more context to be distinguished from prose.
  /(\bauthorization["']?:[ \t"']{0,9}(?:bearer|basic|token|\w{0,9}key) +)([\w+/=.~-]+)/gi,
  /(["']authorization: *(?:\w+ +)?)([\w+/=.~-]+)(?=["'])/gi,
  // `app:PASSWORD@tcp(db:3306)/x`, the form of Go programs.
  /(\b[\w.-]{1,64}:)([^\s"':]{1,256})(?=@[a-z]{0,8}\()/gi,
  // Single-letter options of mysql(1), sshpass(1), redis-cli(1) and ipmitool(1).
  /(\b(?:mysql|mariadb)[\w-]{0,20}\s[^\n]{0,99}?(?<=\s)-p)([^\s"']+)/g,
  /(\b(?:sshpass\s+-p|redis-cli\s[^\n]{0,99}?(?<=\s)-a|ipmitool\s[^\n]{0,99}?(?<=\s)-P)\s*)([^\s"']+)/g,
  new RegExp(`(\\b(?:identified\\s+by|requirepass|masterauth)\\s+)(${VALUE})`, "gi"),
];

/** Matches `password: VALUE` in a definition, but not `password-file`. */
const IN_DEFINITION = new RegExp(
  `(${WORD}["']?\\s*:\\s+)("[^"]*"|'[^']*'|[^\\s,}#](?:[^,}]*[^\\s,}])?)`,
  "gi",
);

/** Masks secrets that are recognizable by their syntax. */
export function maskByForm(text: string): string {
  return FORMS.reduce((masked, form) => masked.replace(form, `$1${HIDDEN}`), text);
}

/** Masks the secrets in a line of a definition, preserving columns. */
export function maskLine(line: string): string {
  const hide = (_: string, before: string, secret: string) => before + "*".repeat(secret.length);
  return [...FORMS, IN_DEFINITION].reduce((masked, form) => masked.replace(form, hide), line);
}

/** Names that `isSecretName` lacks. That list is fixed, because stored digests depend on it. */
const OTHER_SECRET_NAME =
  /(?:authorization|(?:routing|integration|service|license)[_-]?key|_kg|password[_-]?hash|secret[_-]?id)$/i;

/** The user and the path of a webhook's URL: either may be its token. */
const WEBHOOK = /:\/\/(?:([^\s/"']{1,512})@)?[^\s/?#@"']+[/?#]?([^\s"']*)/g;

/** An HTTP header or a line of YAML inside a value. In messages, this form would match plain prose. */
const EMBEDDED = new RegExp(
  `((?:^|["'])[ \\t]{0,40}[\\w-]{0,40}(?:${NAMES}):[ \\t]*)(${VALUE})`,
  "gim",
);

const SECRET_WORD = new RegExp(
  `${WORD}|pasw|authorization|key\\b(?!-)|_kg|\\B--?u|url|://|\\\\`,
  "i",
);

/** A quick test: false if a definition certainly has no secret. */
export function mayHaveSecrets(text: string): boolean {
  return SECRET_WORD.test(text) || maskByForm(text) !== text;
}

/** The secret parts of a setting's value. `isReceiver`: it belongs to an alert or a notify command. */
export function secretsIn(name: string, value: string, isReceiver = false): string[] {
  const isKey = isReceiver && /key$/i.test(name);
  if (isSecretName(name) || OTHER_SECRET_NAME.test(name) || isKey)
    return value === "" ? [] : [value];
  const found = [...FORMS, EMBEDDED].flatMap((form) =>
    [...value.matchAll(form)].map(([, , secret]) => secret),
  );
  if (isReceiver && name === "url" && !value.includes("://")) found.push(value);
  if (isReceiver || /hook/i.test(name)) {
    for (const [, user, path] of value.matchAll(WEBHOOK)) found.push(user, path);
  }
  return found.flatMap((secret) => secret?.replace(/^(\\?["'])(.*)\1$/, "$2") || []);
}

/** A setting's value as it may be shown. */
export function maskValue(name: string, value: string, isReceiver = false): string {
  return withoutValues(value, longestFirst(secretsIn(name, value, isReceiver)));
}

/** The strings to look for in other texts: each line of each secret. */
export function searchedValues(secrets: readonly string[]): string[] {
  const lines = secrets.flatMap((secret) => secret.split("\n").map((line) => line.trim()));
  return longestFirst(lines.filter((line) => line.length >= SECRET_LENGTH_MIN));
}

/** An ordinary word or number, a code of the status, or the name of a shell variable. */
const ORDINARY = /^(?:[A-Za-z][a-z]{0,10}|\d{1,6}|\$.*)$/;

/** Whether masking this secret everywhere would garble other text. */
export function isOrdinaryWord(secret: string): boolean {
  return ORDINARY.test(secret);
}

/** One secret may be a part of another. */
function longestFirst(values: readonly string[]): string[] {
  return [...new Set(values)].sort((a, b) => b.length - a.length);
}

export function withoutValues(text: string, values: readonly string[]): string {
  return values.reduce((masked, value) => masked.replaceAll(value, HIDDEN), text);
}

/** Masks every occurrence of these parameters' secrets in a text. */
export function maskSecrets(text: string, params: Readonly<Record<string, string>>): string {
  if (text === "") return text;
  const secrets = Object.entries(params).flatMap(([name, value]) => secretsIn(name, value));
  // By value first: a form may cover only the first word of a secret.
  return maskByForm(withoutValues(text, searchedValues(secrets)));
}
