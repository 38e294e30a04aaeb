import { readableShellWord, shellWord } from "../../core/shell-word.ts";

/**
 * Returns one shell command that runs each host's own commands in order. If the hosts differ, it
 * fails on a node that is not among them.
 */
export function commandByNode(byHost: ReadonlyMap<string, readonly string[]>): string {
  const [first = [], ...others] = byHost.values();
  if (others.every((each) => sequence(each) === sequence(first))) {
    return first.length === 1 ? first[0]! : sequence(first);
  }
  const cases = [...byHost].map(([host, own]) => `${readableShellWord(host)}) ${sequence(own)};;`);
  return `case $PACELINE_NODE in ${cases.join(" ")} *) false;; esac`;
}

/** `eval` keeps the syntax of one command, such as a comment, from affecting the others. */
function sequence(commands: readonly string[]): string {
  const isSimple = (command: string) => /^([\w@%+=:,./ -]|"\$\d")+$/.test(command);
  const parts = commands.map((each) => (isSimple(each) ? each : `(eval ${shellWord(each)})`));
  return parts.join("; ") || "true";
}
