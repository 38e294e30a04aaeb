/* The recovery settings that an operator or a backup tool has written, and that the agent's own would override. */
import { existsSync, rmSync } from "node:fs";
import { dirname } from "node:path";
import type { PostgresqlHost } from "./postgresql-host.ts";

const TARGETS = ["", "_lsn", "_name", "_time", "_xid"].map((each) => `recovery_target${each}`);
const AGENTS_LINE = /# managed by paceline$|^\s*include\w*[\s=]+'[^']*paceline[\w-]*\.conf'/;
const TARGET_LINE = /^\s*recovery_target\w*[\s=]/i;

export class RecoverySettings {
  /** The user's configuration without the agent's lines. It is beside the original, for relative includes. */
  readonly file: string;
  /** That of postgresql.auto.conf, which belongs to this restore; else of the definition; else of the other files. */
  command: string | undefined;
  /** `NAME = VALUE`, for messages. */
  target: string | undefined;
  timeline = "latest";
  readonly #host: PostgresqlHost;

  private constructor(host: PostgresqlHost) {
    this.#host = host;
    this.file = `${dirname(host.config)}/paceline-recovery.conf`;
  }

  static async read(host: PostgresqlHost): Promise<RecoverySettings> {
    const settings = new RecoverySettings(host);
    await settings.#load();
    return settings;
  }

  async #load(): Promise<void> {
    const host = this.#host;
    const own = linesOf(host, host.config).filter((line) => !AGENTS_LINE.test(line));
    const defined = host.parameter("restore_command")?.replace(/['\\]/g, "\\$&");
    // The file is written with one byte per character.
    const line = Buffer.from(`restore_command = '${defined?.replaceAll("\n", "\\n")}'`);
    host.owner.store(this.file, [...own, ...(defined ? [line.toString("latin1")] : [])].join("\n"));
    const command = await this.#value("restore_command");
    this.command = command && !command.includes("/archive-catch-up ") ? command : undefined;
    this.timeline = await this.#value("recovery_target_timeline");
    for (const name of TARGETS) {
      const value = await this.#value(name);
      if (value !== "") this.target = `${name} = ${value}`;
    }
  }

  #value(name: string): Promise<string> {
    const { owner, bin, data } = this.#host;
    const options = ["-C", name, "-D", data, "-c", `config_file=${this.file}`];
    return owner
      .run([`${bin}/postgres`, ...options, "-c", "lc_messages=C"])
      .catch(({ message }: Error) => {
        const lines = message.split("\n").map((each) => each.replace(/^.*?[A-Z]{3,}: +/, ""));
        throw new Error(
          `the restore cannot begin: ${lines.join(", ").replaceAll(this.file, this.#host.config)} | correct the setting`,
        );
      });
  }

  /** A target that stayed in the files would end the next restore early. */
  remove(): void {
    const host = this.#host;
    for (const path of [host.config, `${host.data}/postgresql.auto.conf`].filter(existsSync)) {
      const lines = linesOf(host, path).map((line) => (TARGET_LINE.test(line) ? `#${line}` : line));
      host.owner.store(path, lines.join("\n"));
    }
    host.owner.act(() => rmSync(this.file, { force: true }));
  }
}

function linesOf({ owner }: PostgresqlHost, path: string): string[] {
  return existsSync(path) ? owner.read(path).split("\n") : [];
}
