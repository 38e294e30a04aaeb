/* The levels of crmsh and their commands (`crm help`). The root level is "". */

const NAVIGATION = "cd up end back quit bye exit";
const EVERYWHERE = "help ls ? -h --help";

/** The commands that create an object. */
export const CRM_DEFINITIONS: readonly string[] = `node primitive group clone ms master rsc_template
bundle location colocation collocation order rsc_ticket property rsc_defaults op_defaults
fencing_topology fencing-topology tag alert user role acl_target acl_group xml`.split(/\s/);

interface Level {
  readonly levels?: string;
  /** The commands that leave the configuration as it is; `*` stands for all. */
  readonly queries: string;
  readonly changes?: string;
}

const LEVELS: Readonly<Record<string, Level>> = {
  "": {
    levels:
      "cib cibstatus cluster configure corosync history maintenance node options ra resource script site",
    queries: "status verify report",
  },
  configure: {
    levels: "cib cibstatus ra template history assist",
    queries:
      "show verify commit get_property get-property validate-all validate_all save graph ptest simulate upgrade schema rsctest",
    changes: `${CRM_DEFINITIONS.join(" ")} monitor modgroup delete rm rename erase set edit filter load refresh default-timeouts default_timeouts`,
  },
  resource: {
    queries:
      "status show list scores locate cleanup refresh reprobe operations constraints failcount",
    changes:
      "start stop restart promote demote manage unmanage maintenance move migrate ban clear unmove unmigrate unban param meta utilization secret trace untrace",
  },
  node: {
    queries: "status show list server fence clearstate",
    changes: "standby online maintenance ready delete attribute utilization status-attr",
  },
  cib: { levels: "cibstatus", queries: "list diff", changes: "new use commit import delete reset" },
  cluster: { queries: "start stop restart enable disable status health wait_for_startup diff" },
  corosync: { queries: "status show log diff get reload push pull" },
  script: { queries: "list show verify" },
  template: { queries: "list show" },
  cibstatus: { queries: "*" },
  history: { queries: "*" },
  options: { queries: "*" },
  ra: { queries: "*" },
};

/** Every word that a level knows. */
const NAMES = new Map(
  Object.entries(LEVELS).map(([level, { levels, queries, changes }]) => [
    level,
    wordsOf(`${levels ?? ""} ${queries} ${changes ?? ""} ${NAVIGATION} ${EVERYWHERE}`),
  ]),
);

function wordsOf(list = ""): string[] {
  return list.split(" ").filter((word) => word !== "");
}

export function knowsWord(level: string, word: string): boolean {
  return NAMES.get(level)?.includes(word) === true;
}

export function isNavigation(name: string): boolean {
  return wordsOf(NAVIGATION).includes(name);
}

export interface CrmCall {
  /** The levels that the words enter. */
  readonly entered: readonly string[];
  readonly level: string;
  /** The full name of the command, or undefined if the words only enter levels. */
  readonly name: string | undefined;
  /** The number of words before the arguments. */
  readonly length: number;
}

/** Finds the command that words name at a level. Like crmsh, it completes a unique prefix. */
export function resolveCrm(words: readonly string[], from: string): CrmCall {
  const entered: string[] = [];
  let level = from;
  for (const [at, written] of words.entries()) {
    const word = written.toLowerCase();
    const longer = NAMES.get(level)?.filter((each) => each.startsWith(word)) ?? [];
    const name = longer.length === 1 ? longer[0]! : word;
    if (!wordsOf(LEVELS[level]?.levels).includes(name))
      return { entered, level, name, length: at + 1 };
    level = name;
    entered.push(name);
  }
  return { entered, level, name: undefined, length: words.length };
}

export function isCrmQuery({ level, name = "" }: CrmCall, args: readonly string[]): boolean {
  const queries = wordsOf(`${LEVELS[level]?.queries ?? ""} ${EVERYWHERE}`);
  if (queries.includes("*") || queries.includes(name)) return true;
  if (level === "site") return /^(show|time)$/.test(args[0] ?? "");
  const hasValues = /^(param|meta|utilization|secret|attribute|status-attr)$/.test(name);
  return hasValues && /^(show|get|check)$/.test(args[1] ?? "");
}

/** Separates the options of crm itself from its command. `file` holds further commands. */
export function crmOptions(all: readonly string[]): {
  readonly words: readonly string[];
  readonly file: string | undefined;
  readonly shadow: string | undefined;
} {
  const values = new Map<string, string | undefined>();
  let at = 0;
  for (; /^-(?!h$|-help$|-version$)./.test(all[at] ?? ""); at++) {
    const [, name, glued] =
      /^(?:-[FnwdR]*([fcDHXo])|--(?=file|cib|display|history|opt|scriptdir))(.*)$/s.exec(
        all[at]!,
      ) ?? [];
    if (glued === undefined) continue;
    values.set(name ?? glued[0]!, (name ? glued : glued.split("=")[1]) || all[++at]);
  }
  const words = all[at] === "--version" ? ["help"] : all.slice(at);
  return { words, file: values.get("f"), shadow: values.get("c") };
}
