/* Tells the calls of Pacemaker's tools that change a cluster from those that do not. */
import { crmOptions, isCrmQuery, isNavigation, resolveCrm } from "./crm-levels.ts";

export type ClusterShell = "pcs" | "crm";

/** Commands of pcs that only show something, or that leave the configuration as it is. */
const PCS_QUERIES = [
  /^(|[\w-]+|config (show|backup|export|diff|checkpoint$|checkpoint (view|diff))\b.*|(status|host|pcsd|client|help) .*)$/,
  /^cluster (auth|start|stop|kill|enable|disable|cib|cib-push|cib-upgrade|push|sync|verify|reload|report|corosync|pcsd-status|unstandby)\b/,
  /^\S+ ((location|order|colocation|ticket|level|group|defaults|op defaults|sbd|device) )?(show|config(?! update| uuid)|list|status|describe|ref|help)( |$)/,
  /^(resource|stonith) (cleanup|refresh|restart|clear|failcount|agents|standards|providers|relations|debug-\w+|fence|confirm|history|level verify)\b/,
  /^(constraint \w+|stonith level|(resource|resource op|property) defaults|node (attribute|utilization|un(standby|maintenance).*))$/,
];

/** The words are those after `pcs`, without options. */
export function isPcsQuery(words: readonly string[]): boolean {
  const line = words.join(" ");
  return PCS_QUERIES.some((pattern) => pattern.test(line));
}

const PCS_LEVELS =
  /^(resource|stonith|constraint|property|cluster|node|tag|alert|acl|quorum|qdevice|booth|config|dr|cib)$/;

/** A text with more is not examined, and counts as a call. */
const MENTIONS_MAX = 10;
const SHELL_NAME = /(?<![\w.-])(pcs|crm)(?:\}?["']?(?=[\s\\]|$))/g;
const OTHER_TOOL =
  /(?<![\w.-]|via )(crm_(?:attribute|resource|standby|ticket|shadow|master)|cibadmin|cibsecret|stonith_admin|attrd_updater)["']?[ \t]+(?=[-$"]|set|stash|delete)/g;
/** These options make one of the other tools only print, or only act on the status. */
const PRINTS =
  /^(-[qQ]?[GQ][ql]?|--(query.*|get-.*|list.*|locate|help|version|wait|cleanup|refresh|history))$/;
/** A sentence or a message may mention a command, such as "Use pcs resource commands for this". */
const IN_PROSE =
  /^(create|add|set|update|meta|defaults|order|location|colocation|clone|master|promotable|setup|delete|remove|disable|unset|enable|move|ban|standby|stop|primitive|property|group|configure)$/;

/** The words that follow a place in a text, up to the end of that command. */
function wordsAfter(text: string, at: number): string[] {
  const [own = ""] = text.slice(at, at + 400).split(/[;&|)\n]|\s\d?>|(?<!\s|=)`/);
  return own.replace(/["'\\]/g, "").match(/\S+/g) ?? [];
}

/** `isFed`: the call has a standard input, from which crm reads commands. */
export function isChange(shell: ClusterShell, all: readonly string[], isFed = false): boolean {
  if (all.some((word) => /^(-h|--help)$/.test(word))) return false;
  if (shell === "pcs") {
    const words = all.filter((word, at) => !word.startsWith("-") && all[at - 1] !== "-f");
    if (/^[$`{]/.test(words[0] ?? "")) return true;
    return PCS_LEVELS.test(words[0] ?? "") && !isPcsQuery(words);
  }
  const { words, file } = crmOptions(all);
  const call = resolveCrm(words, "");
  if (file !== undefined || /^[$`{]/.test(call.name ?? "")) return true;
  if (call.name === undefined) return isFed;
  const isIdle = isNavigation(call.name) || isCrmQuery(call, words.slice(call.length));
  return call.entered.length > 0 && !isIdle;
}

/** Returns the first tool with which a text may change a cluster, wherever the call stands in it. */
export function toolCalledIn(text: string, isFed = false): string | undefined {
  const isProse = /^\s*(echo |printf |[A-Z][a-z]*[\s,:]|[*-] |\d+\. )/.test(text);
  let count = 0;
  for (const { 0: whole, 1: shell, index } of text.matchAll(SHELL_NAME)) {
    if (++count > MENTIONS_MAX) return shell;
    const words = wordsAfter(text, index + whole.length);
    if (isProse && !words.some((word) => IN_PROSE.test(word))) continue;
    if (isChange(shell as ClusterShell, words, isFed)) return shell;
  }
  for (const { 0: whole, 1: tool, index } of text.matchAll(OTHER_TOOL)) {
    if (!wordsAfter(text, index + whole.length).some((word) => PRINTS.test(word))) return tool;
  }
  return undefined;
}
