import type { Site } from "./site.ts";

/** The services of the operator's clusters. Each has one writer while it serves. */
export const SERVICES = ["db", "job", "replica"] as const;

type Claim = readonly [RegExp, (site: Site, ...names: string[]) => boolean];

const writersOf = (site: Site, name: string): string =>
  site.writersOf(name.replace(/s$/, "")).join();

/** Every sentence with which a waiting command may end, and its meaning for the machines. */
const CLAIMS: readonly Claim[] = [
  [
    /^(?!nothing)(\w+) (?:is|runs) on (\w+)$/,
    (site, name, node) => writersOf(site, name!) === node,
  ],
  [/^(\w+) is stopped$/, (site, name) => writersOf(site, name!) === ""],
  [/^(\w+) is fine$/, (site, name) => writersOf(site, name!) !== ""],
  [/^(\w+) is online$/, (site, node) => site.hasDaemon(node!)],
  [
    /^nothing runs on (\w+)$/,
    (site, node) => SERVICES.every((each) => !site.writersOf(each).includes(node!)),
  ],
  [
    /^the cluster has all the redundancy/,
    (site) => site.names.every((node) => site.hasDaemon(node)) && site.writersOf("db").length === 1,
  ],
  [/all is well/, (site) => site.writersOf("db").length === 1],
  [/^nothing is left to do$/, () => true],
];

/** Whether the closing sentence of a command that has succeeded is true. Throws for an unknown sentence. */
export function isClaimTrue(site: Site, out: string): boolean {
  const sentence = /^settled[^:]*: (.*)$/m.exec(out)?.[1];
  if (sentence === undefined) throw new Error(`the command ends without a claim:\n${out}`);
  for (const [pattern, holds] of CLAIMS) {
    const match = pattern.exec(sentence);
    if (match !== null) return holds(site, ...match.slice(1));
  }
  throw new Error(`no meaning is known for the sentence: ${sentence}`);
}

/** Where each service writes. */
export function placesOf(site: Site): Readonly<Record<string, string>> {
  return Object.fromEntries(SERVICES.map((each) => [each, site.writersOf(each).join()]));
}
