import { addConstraints, deleteConstraints } from "./constraint-edits.ts";
import { KINDS } from "./constraint-words.ts";
import { addToGroup, cloneAs, unclone, ungroup } from "./container-edits.ts";
import { createDevice, deleteDevices, updateDevice } from "./device-edits.ts";
import type { EditCommand, EditTarget } from "./edit-target.ts";
import { addLevel, clearLevels, removeLevel } from "./level-edits.ts";
import { addOperations, removeOperations } from "./operation-edits.ts";
import { emptied, setDefaults, setNodeValues, setProperties } from "./option-edits.ts";
import type { PcsArguments } from "./pcs-arguments.ts";
import { createResource, setMeta, updateResource, withCloneOrChild } from "./resource-edits.ts";
import { deleteResources } from "./resource-removal.ts";
import { parentOf, withMembers } from "./written-resources.ts";

/** Runs a command with other words. */
function reworded(
  command: EditCommand,
  change: (words: readonly string[]) => string[],
): EditCommand {
  return (target, given) => command(target, { ...given, words: change(given.words) });
}

function afterId(keyword: string, command: EditCommand): EditCommand {
  return reworded(command, (words) => words.toSpliced(1, 0, keyword));
}

const COMMANDS: Readonly<Record<string, EditCommand>> = {
  "node attribute": setNodeValues("attributes"),
  "node utilization": setNodeValues("utilization"),
  "property set": setProperties,
  "property unset": reworded(setProperties, emptied),
  "resource create": createResource,
  "resource update": updateResource,
  "resource meta": afterId("meta", updateResource),
  "resource utilization": afterId("utilization", updateResource),
  "resource remove": (target, { words }) => deleteResources(target, words),
  "resource clone": cloneAs("clone"),
  "resource promotable": cloneAs("promotable"),
  "resource master": cloneAs("master"),
  "resource unclone": unclone,
  "resource group add": addToGroup,
  "resource group remove": ungroup,
  "resource ungroup": ungroup,
  "resource disable": setMeta("target-role", "Stopped", (_values, id) => [id]),
  "resource enable": setMeta("target-role", "", withCloneOrChild),
  "resource unmanage": setMeta("is-managed", "false", (_values, id) => [id]),
  "resource manage": setMeta("is-managed", "", (values, id) =>
    withMembers(values, parentOf(values, id, "clone") ?? id),
  ),
  "resource op add": addOperations,
  "resource op remove": removeOperations,
  "resource defaults": setDefaults("resource"),
  "resource op defaults": setDefaults("operation"),
  "stonith create": reworded(createResource, (words) =>
    words.map((word, i) => (i === 1 ? word.replace(/^(?:stonith:)?([^=]+)$/, "stonith:$1") : word)),
  ),
  "stonith level add": addLevel,
  "stonith level remove": removeLevel,
  "stonith level clear": clearLevels,
  "constraint remove": deleteConstraints,
  ...Object.fromEntries(
    KINDS.flatMap((kind) => [
      [`constraint ${kind}`, addConstraints(kind)],
      [`constraint add ${kind}`, addConstraints(kind)],
      [`constraint ${kind} remove`, reworded(deleteConstraints, (words) => [kind, ...words])],
    ]),
  ),
};

/** For a definition. In an import, the commands for resources also serve fence devices. */
const DEVICE_COMMANDS: Readonly<Record<string, EditCommand>> = {
  "stonith create": createDevice,
  "stonith update": updateDevice,
  "stonith meta": afterId("meta", updateDevice),
  "stonith remove": deleteDevices,
};

export interface FoundCommand {
  /** With `remove` for its synonym `delete`. */
  readonly name: string;
  /** The words after the name. */
  readonly words: readonly string[];
  run(): void;
}

/** The interpreter of pcs's editing commands, for `import pcs` and for the CLI. The words begin after `pcs`. */
export function findCommand(target: EditTarget, given: PcsArguments): FoundCommand | undefined {
  for (const length of [3, 2]) {
    const name = given.words
      .slice(0, length)
      .join(" ")
      .replace(/ delete$/, " remove");
    const words = given.words.slice(length);
    if (!name.includes(" ")) break;
    const command =
      target.original === undefined
        ? (COMMANDS[name] ?? COMMANDS[name.replace(/^stonith/, "resource")])
        : (DEVICE_COMMANDS[name] ?? COMMANDS[name]);
    if (command !== undefined)
      return { name, words, run: () => command(target, { ...given, words }) };
  }
  return undefined;
}
