import { readableShellWord } from "../../core/shell-word.ts";
import { commandByNode } from "./keepalived-commands.ts";
import type { Unit } from "./keepalived-model.ts";

type Plain = Record<string, unknown>;

const STATES = ["master", "backup", "fault", "stop"] as const;

/** Converts the notify scripts of a sync group and all its instances. Each host keeps its own. */
export function notifySetting(unit: Unit): Plain {
  const states = STATES.flatMap((state) => {
    const byHost = [...unit.instances.keys()].map((host) => {
      const own = ownersOn(unit, host).flatMap(({ notify }) => notify.commands[state] ?? []);
      return [host, own] as const;
    });
    return byHost.some(([, own]) => own.length > 0)
      ? [[state, commandByNode(new Map(byHost))]]
      : [];
  });
  const any = anyCommand(unit);
  if (states.length === 0) return any === undefined ? {} : { notify: any };
  return { notify: { ...Object.fromEntries(states), ...(any !== undefined && { any }) } };
}

function ownersOn({ instances, groups }: Unit, host: string) {
  return [
    ...(instances.get(host) ?? []).map((each) => ({ ...each, kind: "INSTANCE" })),
    ...(groups.get(host) ?? []).map((each) => ({ ...each, kind: "GROUP", priority: 0 })),
  ];
}

/** A script expects the kind and name of its owner, which may differ from those of the resource. */
function anyCommand(unit: Unit): string | undefined {
  const byHost = [...unit.instances.keys()].map((host) => {
    const owners = ownersOn(unit, host).map((each) => ({ ...each, any: each.notify.commands.any }));
    return [host, owners.filter(({ any }) => any !== undefined)] as const;
  });
  const first = byHost.flatMap(([, owners]) => owners)[0];
  if (first === undefined) return undefined;
  const ownKind = unit.members.length > 1 ? "GROUP" : "INSTANCE";
  const isPlain = byHost.every(([, [only, second]]) => {
    return !second && only?.kind === ownKind && only.name === unit.id && only.any === first.any;
  });
  if (isPlain) return first.any;
  const call = ({ any, kind, name, priority }: typeof first) =>
    `${any} ${kind} ${readableShellWord(name)} "$3" ${priority}`;
  const calls = new Map(byHost.map(([host, owners]) => [host, owners.map(call)]));
  // The daemon appends the arguments.
  return `run() { ${commandByNode(calls)}; }; run`;
}
