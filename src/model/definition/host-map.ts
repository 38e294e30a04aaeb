/** One entry of a host map. */
export interface HostMapping {
  readonly node: string;
  readonly value: string;
  /** The words without a node that follow the value, usually because a space was not escaped. */
  readonly stray: readonly string[];
}

/**
 * Reads the syntax of Pacemaker's pcmk_host_map: `node1:1;node2=2,3 node3:db\ 3`. A backslash
 * escapes a delimiter or a backslash, and is literal elsewhere.
 */
export function parseHostMap(text: string): HostMapping[] {
  const entries: { node: string; value: string; stray: string[] }[] = [];
  for (const word of text.match(/(?:\\.|[^; \t\r\n])+/gs) ?? []) {
    const [, node, value = ""] = /^([^:=\\]+)[:=](.*)$/s.exec(word) ?? [];
    if (node === undefined) entries.at(-1)?.stray.push(word);
    else entries.push({ node, value: value.replace(/\\([\\;:=, \t])/g, "$1"), stray: [] });
  }
  return entries;
}

/** Pacemaker compares node names without regard to case. */
export function isSameName(a: string, b: string): boolean {
  return a.toLowerCase() === b.toLowerCase();
}

export function mappingsFor(text: string, node: string): HostMapping[] {
  return parseHostMap(text).filter((each) => isSameName(each.node, node));
}

/** Why the map does not give the node one clear value. */
export function hostMapProblem(text: string, node: string): string | undefined {
  const own = mappingsFor(text, node);
  if (new Set(own.map(({ value }) => value)).size > 1) return `names ${node} twice`;
  const [word] = own.flatMap(({ stray }) => stray);
  if (word !== undefined) return `has the stray word "${word}" after the plug of ${node}`;
  if (own.some(({ value }) => /^[^:=]*,[\w.-]+[:=]/.test(value))) {
    return `has a comma instead of a semicolon after the plug of ${node}`;
  }
  const names = text.replace(/[:=](?:\\.|[^\s;,])*/g, " ").split(/[\s;,]+/);
  const isMentioned = names.some((each) => isSameName(each, node));
  return own.length === 0 && isMentioned ? `names ${node} without a plug` : undefined;
}
