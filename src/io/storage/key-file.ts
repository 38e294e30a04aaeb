import {
  closeSync,
  fstatSync,
  fsyncSync,
  openSync,
  readFileSync,
  type Stats,
  writeFileSync,
} from "node:fs";
import { firstLookAlike } from "../../core/look-alikes.ts";
import { decodeWritten } from "../../core/written-text.ts";
import { type ClusterKey, MAX_KEY_ID, MIN_SECRET_BYTES } from "../../wire/cluster-key.ts";
import { generateSecret } from "../../wire/seal.ts";

/** An error in a key file. It never contains a secret. */
export interface KeyFileProblem {
  readonly message: string;
  readonly hint: string;
}

export type KeyFileResult =
  { readonly keys: readonly ClusterKey[] } | { readonly problem: KeyFileProblem };

/** More keys than a rotation needs would only slow down the rejection of forged frames. */
const MAX_KEYS = 8;

/** Only the owner may read or change the file. */
const FORBIDDEN_MODE = 0o177;

export type KeyPurpose = keyof typeof TITLES;

const TITLES = {
  cluster: "The secret of this paceline cluster: the same file on every node, mode 0600.",
  arbiter: "The key for a paceline arbiter: the same file there and on every node, mode 0600.",
};

const HEADER = `# One key per line, as id:secret. The first one encrypts, and all are accepted.
# To change the key without an outage, see: paceline help security
`;

/**
 * Reads the cluster's keys: one `id:secret` per line, the secret in hexadecimal or base64, the first
 * for sending. Blank lines and lines that begin with `#` are skipped. The file must belong to the
 * user of this process (or to root) and be readable by its owner alone.
 */
export function readKeyFile(path: string): KeyFileResult {
  let text: string;
  try {
    const file = openSync(path, "r");
    try {
      // Check the open file, because the path could be replaced meanwhile.
      const problem = checkStats(path, fstatSync(file));
      if (problem !== undefined) return { problem };
      const bytes = readFileSync(file);
      // The keys are ASCII, but the comments may be in any encoding.
      text = decodeWritten(bytes) ?? new TextDecoder("windows-1252").decode(bytes);
    } finally {
      closeSync(file);
    }
  } catch (error) {
    return { problem: unreadable(path, error as NodeJS.ErrnoException) };
  }
  return parseKeys(path, text);
}

/** Creates a key file with one new key. Never replaces a file. */
export function createKeyFile(path: string, purpose: KeyPurpose = "cluster"): KeyFileResult {
  const key = { id: 1, secret: generateSecret() };
  try {
    const file = openSync(path, "wx", 0o600);
    try {
      const line = `${key.id}:${Buffer.from(key.secret).toString("hex")}`;
      writeFileSync(file, `# ${TITLES[purpose]}\n${HEADER}${line}\n`);
      fsyncSync(file);
    } finally {
      closeSync(file);
    }
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code !== "EEXIST")
      return failed(`the key file ${path} cannot be written: ${message}`, "Check the directory.");
    return failed(
      `the key file ${path} already exists`,
      "Keep it, or remove it on every node before you make a new one: nodes with different keys ignore each other.",
    );
  }
  return { keys: [key] };
}

function checkStats(path: string, stats: Stats): KeyFileProblem | undefined {
  if (!stats.isFile()) {
    return {
      message: `the key file ${path} is not a regular file`,
      hint: "Give the path of a file.",
    };
  }
  const user = process.geteuid?.() ?? 0;
  if (stats.uid !== user && stats.uid !== 0) {
    return {
      message: `the key file ${path} belongs to user ${stats.uid}, not to root or the user of the daemon (${user})`,
      hint: `chown ${user} ${path}`,
    };
  }
  if ((stats.mode & FORBIDDEN_MODE) !== 0) {
    const mode = (stats.mode & 0o7777).toString(8).padStart(4, "0");
    return {
      message: `the key file ${path} has mode ${mode}: others could read or change the secret of the cluster`,
      hint: `chmod 0600 ${path}`,
    };
  }
  return undefined;
}

function unreadable(path: string, error: NodeJS.ErrnoException): KeyFileProblem {
  if (error.code === "ENOENT") {
    return {
      message: `there is no key file ${path}`,
      hint: "Copy it from another node of the cluster; on the first node `paceline install` creates it.",
    };
  }
  return {
    message: `the key file ${path} cannot be read: ${error.message}`,
    hint: "Run the daemon as root, or make its user the owner of the file.",
  };
}

/** The keys in the text of a key file; `path` is for the messages. */
export function parseKeys(path: string, text: string): KeyFileResult {
  const keys: ClusterKey[] = [];
  for (const [index, line] of text.split(/\r\n?|\n/).entries()) {
    const entry = line.trim();
    if (entry === "" || entry.startsWith("#")) continue;
    const key = parseKey(entry);
    const where = `line ${index + 1} of the key file ${path}`;
    if (typeof key === "string") return failed(`in ${where}, ${key}`, FORM_HINT);
    if (keys.some(({ id }) => id === key.id)) {
      return failed(`in ${where}, the key id ${key.id} appears again`, "Give each key its own id.");
    }
    keys.push(key);
  }
  if (keys.length === 0) return failed(`the key file ${path} holds no key`, FORM_HINT);
  if (keys.length > MAX_KEYS) {
    return failed(
      `the key file ${path} holds more than ${MAX_KEYS} keys`,
      "Remove those that no node uses.",
    );
  }
  return { keys };
}

const FORM_HINT = `Write one key per line as id:secret, id from 1 to ${MAX_KEY_ID}, secret of at least ${MIN_SECRET_BYTES} bytes in hexadecimal or base64.`;

/** Returns the key, or an error message that does not quote the line. */
function parseKey(entry: string): ClusterKey | string {
  const strange = firstLookAlike(entry);
  if (strange !== undefined) return `character ${strange.place} is ${strange.name}`;
  const [, idText, secretText] = /^(\d{1,3})\s*:\s*(\S+)$/.exec(entry) ?? [];
  if (idText === undefined || secretText === undefined) return "there is no id:secret";
  const id = Number(idText);
  if (id < 1 || id > MAX_KEY_ID) return `the key id ${id} is not from 1 to ${MAX_KEY_ID}`;
  const slip = misprintIn(secretText);
  if (slip !== undefined) return slip;
  const secret = decodeSecret(secretText);
  if (secret === undefined) return "the secret is neither hexadecimal nor base64";
  if (secret.length < MIN_SECRET_BYTES) {
    return `the secret has ${secret.length} bytes, fewer than ${MIN_SECRET_BYTES}`;
  }
  return { id, secret };
}

/** Characters that are easily mistaken for digits. */
const MISREAD = /[OoQlIi|SsZz]/g;

/**
 * Typing O for 0 turns a hexadecimal secret into valid base64, and so into a different key. In real
 * base64, about one character in three is a hexadecimal digit, not nine in ten.
 */
function misprintIn(text: string): string | undefined {
  const others = [...text.matchAll(/[^0-9a-f]/gi)];
  const isHexadecimal = text.length >= 32 && /^[0-9a-f]+$/i.test(text.replace(MISREAD, "0"));
  if (others.length === 0 || (others.length > text.length / 10 && !isHexadecimal)) return undefined;
  return `character ${others[0]!.index + 1} of the secret is not a hexadecimal digit, as nearly all others are (a letter O for a 0?)`;
}

function decodeSecret(text: string): Uint8Array | undefined {
  if (/^([0-9a-fA-F]{2})+$/.test(text)) return Buffer.from(text, "hex");
  if (/^[A-Za-z0-9+/]+={0,2}$/.test(text) && text.length % 4 === 0)
    return Buffer.from(text, "base64");
  return undefined;
}

function failed(message: string, hint: string): KeyFileResult {
  return { problem: { message, hint } };
}
