import { writeFile } from "node:fs/promises";
import { initTemplate, SPLIT_CHOICES, type SplitChoice } from "../../config/write/init-template.ts";
import { hasSecrets } from "../../config/yaml/definition-secrets.ts";
import type { CliContext } from "../common/cli-context.ts";
import { CliError, usageError } from "../common/cli-error.ts";
import { EXIT, type ExitCode } from "../common/cli-exit-codes.ts";
import { checkBytes } from "../common/definition-source.ts";
import { joinCluster, writeCluster } from "./join-file.ts";

export interface InitOptions {
  readonly twoNode?: boolean;
  readonly cluster?: string;
  readonly node?: readonly string[];
  readonly vip?: string;
  readonly split?: string;
  readonly witness?: string;
  readonly tieBreaker?: string;
  readonly output?: string;
  readonly write?: boolean;
  readonly join?: string;
  readonly directory?: string;
}

/**
 * `paceline init`: writes a first definition, and prompts for values that the options do not give.
 */
export async function initCommand(context: CliContext, options: InitOptions): Promise<ExitCode> {
  const { directory = "/etc/paceline" } = options;
  if (options.join !== undefined) {
    joinCluster(context, options.join, directory);
    return EXIT.ok;
  }
  const cluster = options.cluster ?? (await askFor(context, "--cluster", "Name of the cluster"));
  const nodes = await readNodes(context, options);
  const split = nodes.length === 2 ? await readSplit(context, options) : undefined;
  const decider = await readDecider(context, options, split);
  const vip =
    options.vip ?? (await askOptional(context, "Virtual IP (10.0.0.100/24; empty: none)"));
  const text = initTemplate({
    cluster,
    nodes,
    ...(vip === undefined || vip === "" ? {} : { vip }),
    ...(split === undefined ? {} : { split }),
    ...decider,
  });
  const errors = checkBytes(Buffer.from(text), "template").diagnostics.filter(
    (each) => each.severity === "error",
  );
  if (options.write === true && errors.length === 0) {
    writeCluster(context, cluster, text, directory);
    return EXIT.ok;
  }
  if (options.output === undefined) context.out(text);
  else await writeNewFile(context, options.output, text);
  if (errors.length > 0) {
    context.err("fill in what is missing, then: paceline config check FILE\n");
    for (const each of errors) context.err(`  line ${each.at?.line ?? "?"}: ${each.message}\n`);
  }
  return options.write === true ? EXIT.invalidDefinition : EXIT.ok;
}

async function readNodes(context: CliContext, options: InitOptions): Promise<NamedAddress[]> {
  const given = [...(options.node ?? [])];
  const least = options.twoNode === true ? 2 : 1;
  while (given.length < least) {
    given.push(await askFor(context, "--node", `Node ${given.length + 1} as name=address`));
  }
  // Without any --node option, prompt for all nodes.
  while (context.interactive && options.twoNode !== true && options.node === undefined) {
    const question = `Node ${given.length + 1} as name=address (empty: these are all)`;
    const answer = await askOptional(context, question);
    if (!answer) break;
    given.push(answer);
  }
  if (options.twoNode === true && given.length > 2) {
    throw usageError("--two-node is for exactly two nodes", "omit --two-node for more");
  }
  return given.map(readNode);
}

interface NamedAddress {
  readonly name: string;
  readonly address: string;
}

function readNode(text: string): NamedAddress {
  const [name, address, more] = text.split("=");
  if (!name || !address || more !== undefined) {
    throw usageError(`${text} is not a node`, "write --node node1=10.0.0.1");
  }
  return { name, address };
}

const TIE_BREAKER_QUESTION = {
  arbiter: "Address of the arbiter (10.0.0.9, with :PORT if not 7799)",
  disk: "Path of the shared device or file",
  ping: "Addresses to ping, separated by commas (the gateway's)",
} as const;

/**
 * Reads the witness or tie-breaker that the choice needs. Without a terminal, the template marks
 * the value to fill in.
 */
async function readDecider(
  context: CliContext,
  options: InitOptions,
  split: SplitChoice | undefined,
): Promise<{ witness?: NamedAddress; tieBreaker?: string }> {
  if (split === "arbiter" || split === "disk" || split === "ping") {
    const question = TIE_BREAKER_QUESTION[split];
    const tieBreaker = options.tieBreaker ?? (await askIfPossible(context, question));
    return tieBreaker ? { tieBreaker } : {};
  }
  if (split !== "witness") return {};
  const witness = options.witness ?? (await askIfPossible(context, "Witness as name=address"));
  return witness ? { witness: readNode(witness) } : {};
}

async function readSplit(context: CliContext, options: InitOptions): Promise<SplitChoice> {
  const choices = SPLIT_CHOICES.map(({ choice, text }) => `  ${choice}: ${text}\n`);
  if (options.split === undefined && context.interactive) {
    context.err(`If the two nodes lose each other, which one continues?\n${choices.join("")}`);
  }
  const given = options.split ?? (await askFor(context, "--split", "What decides a split"));
  const known = SPLIT_CHOICES.find(({ choice }) => choice === given);
  if (known !== undefined) return known.choice;
  throw usageError(`${given} is not a way to decide a split`, `one of:\n${choices.join("")}`);
}

async function askFor(context: CliContext, option: string, question: string): Promise<string> {
  if (!context.interactive) {
    const explain =
      option === "--split" ? `: ${SPLIT_CHOICES.map(({ choice }) => choice).join(", ")}` : "";
    throw usageError(`${option} is missing${explain}`, "on a terminal, init asks for it");
  }
  const answer = (await context.ask(`${question}: `)).trim();
  return answer === "" ? await askFor(context, option, question) : answer;
}

async function askOptional(context: CliContext, question: string): Promise<string | undefined> {
  return context.interactive ? (await context.ask(`${question}: `)).trim() : undefined;
}

/**
 * Repeats the prompt until it is answered, because the definition would not load without the value.
 */
async function askIfPossible(context: CliContext, question: string): Promise<string | undefined> {
  return context.interactive ? await askFor(context, "", question) : undefined;
}

/** Writes a generated definition. Never overwrites an existing file. */
async function writeNewFile(context: CliContext, file: string, text: string): Promise<void> {
  try {
    await writeFile(file, text, { flag: "wx", mode: hasSecrets(text) ? 0o600 : 0o644 });
  } catch (error) {
    if ((error as { code?: unknown }).code !== "EEXIST") throw error;
    throw new CliError("FILE_EXISTS", `${file} already exists: nothing was written`);
  }
  context.out(`wrote ${file}; check it with: paceline config check ${file}\n`);
}
