import { patchDefinition, readPlain } from "../../config/edit/patch-definition.ts";
import { isPlainMap, type PlainMap } from "../../config/write/flow-text.ts";
import { CliError } from "../common/cli-error.ts";
import type { ManagerName } from "./former-manager.ts";

/** This line identifies an unfinished hand-over, also on a host whose former manager has ended. */
const MARKER = /^# adopting-from: (keepalived|pacemaker)\r?\n/m;
const OPTION = "maintenance-mode";
const OBSERVE = "observe-only";

/** Returns undefined unless the definition is both marked and in maintenance mode. */
export function adoptingFrom(text: string): ManagerName | undefined {
  if (mainOptions(readPlain(text) ?? {})?.[OPTION] !== "true") return undefined;
  return MARKER.exec(text)?.[1] as ManagerName | undefined;
}

/** The definition while the former manager is in charge. With it, paceline only probes. */
export function observingText(text: string, manager: ManagerName): string {
  return `# adopting-from: ${manager}\n${withSwitches(text, [OPTION, OBSERVE])}`;
}

/** The definition once the former manager has ended. paceline unfences the nodes, but does not touch resources yet. */
export function fencingText(text: string, manager: ManagerName): string {
  return `# adopting-from: ${manager}\n${withSwitches(text, [OPTION])}`;
}

export function isObserving(text: string): boolean {
  return mainOptions(readPlain(text) ?? {})?.[OBSERVE] === "true";
}

/** The definition that ends a hand-over. */
export function managingText(text: string): string {
  return withSwitches(text, []);
}

function withSwitches(marked: string, on: readonly string[]): string {
  const text = marked.replace(MARKER, "");
  const plain = readPlain(text) ?? {};
  plain["properties"] ||= {};
  for (const { values } of optionSets(plain)) {
    if (isPlainMap(values)) for (const name of [OPTION, OBSERVE]) delete values[name];
  }
  const main = mainOptions(plain);
  if (main !== undefined) for (const name of on) main[name] = "true";
  const patched = main === undefined ? undefined : patchDefinition(text, plain);
  if (patched !== undefined) return patched;
  const hint = "write its properties as a plain map";
  throw new CliError("INVALID_DEFINITION", `${OPTION} cannot be changed in the definition`, hint);
}

function optionSets({ properties = {} }: PlainMap): PlainMap[] {
  return Array.isArray(properties) ? properties.filter(isPlainMap) : [{ values: properties }];
}

/** The first set of cluster options that applies at all times. */
function mainOptions(plain: PlainMap): PlainMap | undefined {
  const values = optionSets(plain).find((set) => !("rule" in set))?.["values"];
  return isPlainMap(values) ? values : undefined;
}
