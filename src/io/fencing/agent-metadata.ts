import type { FenceAgentFacts } from "../../fencing/fence-types.ts";
import type { DeclaredParameters } from "../../model/definition/definition.ts";

/** Facts from an agent's metadata. The sets are empty if the agent provides none. */
export interface AgentKnowledge extends FenceAgentFacts {
  readonly parameters: ReadonlySet<string>;
  readonly actions: ReadonlySet<string>;
}

interface Parameter {
  readonly name: string;
  readonly obsoletes: string | undefined;
  /** The command-line option. */
  readonly getopt: string | undefined;
  readonly defaultValue: string | undefined;
}

/** Scans a fence agent's metadata without parsing it, so that malformed XML cannot prevent a fencing. */
export function readMetadata(metadata: string): AgentKnowledge {
  const actions = metadata.match(/<action\s[^>]*>/g) ?? [];
  const on = actions.find((each) => attribute(each, "action", "name") === "on") ?? "";
  const isSet = (name: string): boolean => attribute(on, "action", name) === "1";
  const parameters = metadata.split(/(?=<parameter\s)/).flatMap(readParameter);
  const powerTimeout = parameters.find(({ name }) => name === "power_timeout")?.defaultValue;
  return {
    parameters: new Set(parameters.map(({ name }) => name)),
    actions: new Set(actions.flatMap((each) => attribute(each, "action", "name") ?? [])),
    // `required` is the former name of `automatic`.
    unfences: isSet("automatic") || isSet("required"),
    onTarget: isSet("on_target"),
    ...(powerTimeout === undefined ? {} : { powerTimeout }),
    ...(parameters.length === 0 ? {} : { declared: declarationOf(parameters) }),
  };
}

function readParameter(text: string): Parameter | [] {
  const name = attribute(text, "parameter", "name");
  if (name === undefined) return [];
  return {
    name,
    obsoletes: attribute(text, "parameter", "obsoletes"),
    getopt: attribute(text, "getopt", "mixed"),
    defaultValue: attribute(text, "content", "default"),
  };
}

/** An empty attribute counts as absent. */
function attribute(text: string, element: string, name: string): string | undefined {
  const pattern = new RegExp(`<${element}\\s(?:[^>]*\\s)?${name}\\s*=\\s*(["'])(.*?)\\1`);
  return pattern.exec(text)?.[2] || undefined;
}

/** Parameters are synonyms if one obsoletes the other, or if they stand for the same option. */
function declarationOf(parameters: readonly Parameter[]): DeclaredParameters {
  let synonyms: string[][] = [];
  for (const { name, obsoletes = name, getopt } of parameters) {
    const twins = parameters.filter((each) => getopt !== undefined && each.getopt === getopt);
    const names = [name, obsoletes, ...twins.map((each) => each.name)];
    const linked = synonyms.filter((group) => group.some((each) => names.includes(each)));
    synonyms = synonyms.filter((group) => !linked.includes(group));
    synonyms.push([...new Set([...linked.flat(), ...names])]);
  }
  const port = parameters.find(({ name }) => name === "port");
  const isApart = synonyms.some((group) => group.includes("plug") && !group.includes("port"));
  return { synonyms, hasOtherPort: isApart && (port?.getopt ?? port?.defaultValue) !== undefined };
}
