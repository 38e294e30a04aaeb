import { expect } from "vitest";
import { until } from "../../src/tools/lab/lab-commands.ts";
import { manualPage } from "./manual-blocks.ts";

/** The machines on which a reader follows a page. */
export interface Terminals {
  readonly names: readonly string[];
  /** Runs a shell block, and returns all its output. Throws if a command fails. */
  run(machine: string, script: string): Promise<string>;
  /** Stores the page's definition as cluster.yaml on the first machine. */
  save?(definition: string): void;
}

interface Block {
  readonly heading: string;
  readonly language: string;
  readonly text: string;
}

/** These commands change nothing, so they are repeated until they succeed and print the sample. */
export const READS = /^(#.*\n)?(paceline (status|history|fence history).*\n)+$/;
const PATIENCE_MS = 90_000;

/**
 * Runs the shell blocks of a page of the manual, and compares their output with the sample that follows each. A sample
 * that follows no command is the output of `paceline status`. The first line of a block may name its machines.
 */
export class FollowedPage {
  readonly #name: string;
  readonly #terminals: Terminals;
  readonly #left: Block[];
  readonly #alike: readonly string[];

  /** Any of the nodes `alike` may stand for another in the output. */
  constructor(name: string, terminals: Terminals, alike: readonly string[] = []) {
    this.#name = name;
    this.#terminals = terminals;
    this.#alike = alike;
    let heading = "";
    const parts = [...manualPage(name).matchAll(/^##+ (.+)$|^```(\w+)\n([\s\S]*?)^```/gm)];
    this.#left = parts.flatMap(([, title, language = "", text = ""]) => {
      heading = title ?? heading;
      return title === undefined ? [{ heading, language, text }] : [];
    });
  }

  /** The headings of the sections that have blocks which have not been followed. */
  get sectionsLeft(): string[] {
    return [...new Set(this.#left.map(({ heading }) => heading))];
  }

  /** Follows the next `steps` commands or samples of the section whose heading begins with `heading`. */
  async follow(heading: string, at = this.#terminals.names[0]!, steps = Infinity): Promise<void> {
    const take = (language?: string): Block | undefined => {
      const index = this.#left.findIndex((each) => each.heading.startsWith(heading));
      const isWanted =
        index >= 0 && (language ?? this.#left[index]!.language) === this.#left[index]!.language;
      return isWanted ? this.#left.splice(index, 1)[0] : undefined;
    };
    for (let done = 0; done < steps; done++) {
      const block = take();
      if (block === undefined && done === 0)
        throw new Error(`${this.#name} has no section "${heading}"`);
      if (block === undefined) return;
      if (block.language === "yaml") this.#terminals.save!(block.text);
      else if (block.language === "text") await this.#run("paceline status\n", at, block.text);
      else await this.#run(block.text, at, take("text")?.text);
    }
  }

  async #run(script: string, at: string, sample: string | undefined): Promise<void> {
    const { names } = this.#terminals;
    const place = /^# on (.*)/.exec(script)?.[1] ?? at;
    const machines = /^(every|both) /.test(place) ? names : place.split(" and ");
    for (const machine of machines) {
      const output = READS.test(script)
        ? await this.#poll(machine, script, sample)
        : await this.#terminals.run(machine, script);
      if (sample === undefined) continue;
      const message = `${this.#name}, on ${machine}:\n${script}${output}`;
      expect(differences(sample, output, this.#alike), message).toEqual([]);
    }
  }

  /** Returns the first output that matches the sample, or the last one when the time is up. */
  async #poll(machine: string, script: string, sample = "…"): Promise<string> {
    let output: string | Error = "";
    const matches = async (): Promise<boolean> => {
      output = await this.#terminals.run(machine, script).catch((error: Error) => error);
      return typeof output === "string" && differences(sample, output, this.#alike).length === 0;
    };
    await until("the output matches", matches, PATIENCE_MS).catch(() => undefined);
    if (typeof output !== "string") throw output;
    return output;
  }
}

/**
 * The lines that only the sample or only the output has. Times, counters, spacing, the order of lines and the choice of the DC
 * may differ. If the sample has a line with `…`, the output may have further lines.
 */
export function differences(
  sample: string,
  output: string,
  alike: readonly string[] = [],
): string[] {
  const linesOf = (text: string): string[] =>
    text
      .split("\n")
      .map((line) => normalized(line, alike))
      .filter((line) => line !== "");
  const [wanted, left] = [linesOf(sample), linesOf(output)];
  const missing = wanted.filter((line) => {
    const index = left.indexOf(line);
    if (index >= 0) left.splice(index, 1);
    return index < 0 && line !== "…";
  });
  const surplus = wanted.includes("…") ? [] : left;
  return [...missing.map((line) => `- ${line}`), ...surplus.map((line) => `+ ${line}`)];
}

function normalized(line: string, alike: readonly string[]): string {
  return line
    .replace(/\bDC node\d| DC$/g, "")
    .replace(/\bnode\d\b/g, (name) => (alike.includes(name) ? "NODE" : name))
    .replace(/\bincident \S+|[\d-]+T[\d:]+Z|\d\d:\d\d:\d\d/g, "TIME")
    .replace(/\b(\d+ min )?[\d.]+ (ms|s|min)\b/g, "SPAN")
    .replace(/\b(term|transition) \d+|(?<=-server|disk):\d| \d+ times| \d+ warnings?/g, "$1")
    .replace(/\s+/g, " ")
    .trim();
}
