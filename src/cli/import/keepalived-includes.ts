import { existsSync, readdirSync, statSync } from "node:fs";
import { hostname } from "node:os";
import { basename, dirname, isAbsolute, join, relative, resolve } from "node:path";
import type { KeepalivedSource } from "../../interop/keepalived/keepalived-text.ts";
import { MIB, tooLarge } from "../../io/storage/bounded-file.ts";
import type { CliContext } from "../common/cli-context.ts";
import { readForeignText } from "../simulate/cib-text.ts";

const HOME = "/etc/keepalived";
/** One wildcard may match any number of files. */
const TOTAL_MAX = 16 * MIB;

/** A host, and the file that was given for it. */
interface Owner {
  readonly host: string;
  readonly file: string;
}

/** Reads the hosts' files and their includes, and notices an include that may be another host's. */
export class KeepalivedFiles {
  readonly doubts = new Set<string>();
  readonly #owners = new Map<string, Owner>();
  readonly #err: CliContext["err"];
  #total = 0;

  constructor(err: CliContext["err"]) {
    this.#err = err;
  }

  read(file: string, directory = hostDirectory(file)): KeepalivedSource {
    const text = readForeignText(file, this.#err);
    this.#total += text.length;
    if (this.#total > TOTAL_MAX) throw tooLarge(`the input up to ${file}`, TOTAL_MAX);
    return { file, text, directory };
  }

  /**
   * Resolves an include relative to the including file. The last component may contain `*` and `?` as
   * in glob(7). An absolute path is looked up next to the copied file first, then on this host.
   */
  include(pattern: string, from: KeepalivedSource, owner: Owner): readonly KeepalivedSource[] {
    const onHost = resolve(from.directory, pattern);
    const beside = resolve(dirname(from.file), relative(from.directory, onHost));
    const places = isAbsolute(pattern) ? [beside, onHost] : [beside];
    const found = places.map(filesOf).find((files) => files.length > 0) ?? [];
    if (!places.some((place) => existsSync(dirname(place))))
      this.doubts.add(
        `the include ${pattern} of ${owner.host} is left out: copy its directory beside ${from.file}`,
      );
    for (const file of found) {
      const first = this.#owners.get(file) ?? owner;
      this.#owners.set(file, first);
      const isLocal = dirname(file) === dirname(onHost);
      if (first.file !== owner.file || (isLocal && !isThisHost(owner))) {
        const whose = first.file === owner.file ? "on this host" : `also used for ${first.host}`;
        this.doubts.add(
          `the include ${pattern} of ${owner.host} was read from ${dirname(file)}, which is ${whose}: copy all of ${owner.host}'s ${HOME} into a directory of its own, and import from there`,
        );
      }
    }
    return found.map((file) => this.read(file, dirname(onHost)));
  }
}

/** The file's directory on its original host. A copy outside /etc is assumed to come from /etc/keepalived. */
function hostDirectory(file: string): string {
  const directory = dirname(resolve(file));
  return directory.startsWith("/etc/") ? directory : HOME;
}

/** The names of nodes need not be host names. */
function isThisHost({ host, file }: Owner): boolean {
  return host === hostname().split(".")[0] || resolve(file) === `${HOME}/keepalived.conf`;
}

function filesOf(path: string): readonly string[] {
  const wanted = basename(path);
  const directory = dirname(path);
  if (!/[*?]/.test(wanted)) {
    return statSync(path, { throwIfNoEntry: false })?.isFile() ? [path] : [];
  }
  const escaped = wanted.replace(/[.+^${}()|[\]\\]/g, "\\$&");
  const matches = new RegExp(`^${escaped.replaceAll("*", ".*").replaceAll("?", ".")}$`);
  if (statSync(directory, { throwIfNoEntry: false }) === undefined) return [];
  return readdirSync(directory)
    .filter((name) => matches.test(name) && !name.startsWith("."))
    .sort()
    .map((name) => join(directory, name));
}
