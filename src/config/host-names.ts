import type { Diagnostic } from "../model/definition/diagnostic.ts";
import { isLinkLocal } from "../model/definition/vip-addresses.ts";
import { isLoopback, parseIp } from "../model/network/ip-literal.ts";
import { type LoadOptions, type LoadResult, loadDefinition } from "./load-definition.ts";
import { isHostName, UNRESOLVED_HOST } from "./sections/nodes-section.ts";
import { readItems } from "./values/value-readers.ts";
import { DefinitionReport, inOrder } from "./yaml/definition-report.ts";
import { SourceText } from "./yaml/source-text.ts";
import { entryOf } from "./yaml/tree-building.ts";
import { readYamlTree, type YamlScalar } from "./yaml/yaml-tree.ts";

/*
 * A committed definition has no host names as node addresses. They are replaced by IP addresses beforehand, and a
 * comment records each result. The cluster therefore never needs a name service, and every release can read the text.
 */

/** Returns all addresses of a name; none if it cannot be resolved. */
export type HostLookup = (name: string) => readonly string[];

const RECORD = /^# Resolved host name: (\S+) is ([\da-f:.]+)\r?\n/gm;

/** Loads a text whose node addresses may be host names. The result's `text` is the one to commit. */
export function loadWithHostNames(
  written: string,
  options: LoadOptions,
  lookUp: HostLookup,
): LoadResult & { readonly text: string } {
  const loaded = loadDefinition(written, options);
  const others = loaded.diagnostics.filter(({ code }) => code !== UNRESOLVED_HOST);
  if (others.length === loaded.diagnostics.length) return { ...loaded, text: written };
  const { text, errors } = resolve(written, lookUp, options.file);
  if (errors.length > 0) return { text, diagnostics: inOrder([...errors, ...others]) };
  return { ...loadDefinition(text, options), text };
}

/** Resolves names as the `resolved` texts did; later ones take precedence. If one is unknown, nothing is replaced. */
export function withRecordedHosts(
  written: string,
  resolved: readonly (string | undefined)[],
): string {
  const records = resolved.flatMap((text) => [...(text ?? "").matchAll(RECORD)]);
  const known = new Map(records.map(([, name, address]) => [name, [address!]]));
  return known.size === 0 ? written : resolve(written, (name) => known.get(name) ?? []).text;
}

function resolve(
  written: string,
  lookUp: HostLookup,
  file?: string,
): { readonly text: string; readonly errors: readonly Diagnostic[] } {
  const source = new SourceText(written, file);
  const report = new DefinitionReport(source);
  const chosen = new Map<YamlScalar, string>();
  for (const link of addressesByLink(written, source)) {
    const found = link.map(({ text }) => (isHostName(text) ? lookUp(text) : [text]));
    const usable = found.map((addresses) => [...new Set(addresses)].filter(isReachable));
    const isV6Only = (all: readonly string[]) =>
      all.length > 0 && all.every((each) => each.includes(":"));
    const family = usable.some(isV6Only) ? 6 : 4;
    for (const [index, word] of link.entries()) {
      if (!isHostName(word.text)) continue;
      const candidates = usable[index]!.filter((each) => parseIp(each)?.family === family);
      const problem =
        formProblem(written, word) ?? answerProblem(found[index]!, candidates, family);
      if (problem === undefined) chosen.set(word, candidates[0]!);
      else
        report.error(
          UNRESOLVED_HOST,
          word.span,
          `the host name ${word.text} ${problem[0]}`,
          problem[1],
        );
    }
  }
  const text = report.hasErrors || chosen.size === 0 ? written : rewritten(written, chosen);
  return { text, errors: report.diagnostics() };
}

function addressesByLink(text: string, source: SourceText): YamlScalar[][] {
  const root = readYamlTree(text, new DefinitionReport(source, true));
  const nodes = root?.kind === "map" ? entryOf(root, "nodes")?.value : undefined;
  const links: YamlScalar[][] = [];
  for (const { value } of nodes?.kind === "map" ? nodes.entries : []) {
    const given = value.kind === "map" ? entryOf(value, "addresses")?.value : value;
    const words = (given ? readItems(given) : []).filter((item) => item.kind === "scalar");
    for (const [link, word] of words.entries()) links[link] = [...(links[link] ?? []), word];
  }
  return links;
}

function isReachable(address: string): boolean {
  const ip = parseIp(address);
  return ip !== undefined && !isLoopback(ip) && !isLinkLocal(address);
}

type Problem = readonly [message: string, hint: string];

/** Replacing an anchored value would also change its aliases. */
function formProblem(written: string, { text, span }: YamlScalar): Problem | undefined {
  const isPlain = written.slice(span.start, span.end).replace(/["']/g, "") === text;
  if (isPlain && !/&\S+\s+$/.test(written.slice(0, span.start))) return undefined;
  return ["cannot be replaced by its address", "write it on one line, without an anchor or alias"];
}

function answerProblem(
  found: readonly string[],
  candidates: readonly string[],
  family: number,
): Problem | undefined {
  if (candidates.length === 1) return undefined;
  if (candidates.length > 1)
    return [`has several addresses: ${candidates.join(", ")}`, "write the IP address to use"];
  const hint = "correct the name, /etc/hosts or DNS, or write the IP address";
  if (found.length === 0) return ["cannot be resolved on this host", hint];
  return [`has no IPv${family} address that other nodes can reach, only ${found[0]}`, hint];
}

function rewritten(written: string, chosen: ReadonlyMap<YamlScalar, string>): string {
  let text = written;
  const lastFirst = [...chosen].sort(([a], [b]) => b.span.start - a.span.start);
  for (const [{ span }, address] of lastFirst) {
    const value = address.includes(":") ? `"${address}"` : address;
    text = text.slice(0, span.start) + value + text.slice(span.end);
  }
  const names = new Map([...chosen].map(([word, address]) => [word.text, address]));
  const newline = written.includes("\r\n") ? "\r\n" : "\n";
  const records = [...names].map(
    ([name, ip]) => `# Resolved host name: ${name} is ${ip}${newline}`,
  );
  const kept = text.replace(RECORD, (line, name: string) => (names.has(name) ? "" : line));
  return [kept, kept.endsWith("\n") ? "" : newline, ...records].join("");
}
