import { isSameName } from "../model/definition/host-map.ts";
import { outletsOf } from "../model/definition/plug-parameters.ts";
import { definedPlug } from "../model/definition/plug-problems.ts";
import type { DeviceUse } from "./device-use.ts";
import type { DevicePlug, ProbeAnswer } from "./fence-types.ts";

export type PlugLookup = { readonly plug: string } | Pick<ProbeAnswer, "detail" | "isPlugError">;

const REMEDY = "name each node's plug with targets: { NODE: PLUG }";

/** Finds the node's plug in the device's list. It must be unambiguous, and no other node's. */
export function plugFor(use: DeviceUse, listed: readonly DevicePlug[]): PlugLookup {
  const { device, target, nodes } = use;
  const entriesOf = (node: string): DevicePlug[][] => {
    const defined = definedPlug(device, node);
    const names = defined === undefined ? [node] : outletsOf(device, defined);
    return names.map((name) => entriesNamed(name, listed));
  };
  const outletsFor = (node: string): string[] =>
    [
      definedPlug(device, node) ?? [],
      ...entriesOf(node)
        .flat()
        .map(({ plug }) => plug),
    ]
      .flat()
      .flatMap((plug) => outletsOf(device, plug));
  const refusal = (reason: string): PlugLookup => ({
    detail: `${reason}; ${REMEDY}`,
    isPlugError: true,
  });
  const own = entriesOf(target);
  const several = own.find((entries) => entries.length > 1);
  if (several !== undefined) {
    return refusal(`${target} is ambiguous: it lists ${several.map(entryText).join(" and ")}`);
  }
  const plug = use.plug ?? own[0]?.[0]?.plug;
  if (plug === undefined) return { detail: unlistedText(target, listed) };
  if (use.plug === undefined && outletsOf(device, plug).length > 1) {
    return refusal(`the agent would read "${plug}" as several plugs`);
  }
  const outlets = outletsFor(target);
  const rival = nodes.find(
    (node) => node !== target && outletsFor(node).some((each) => outlets.includes(each)),
  );
  if (rival === undefined) return { plug };
  return refusal(`plug "${plug}" would be switched for both ${target} and ${rival}`);
}

/** A plug of exactly this name comes before aliases and other spellings, as the agent would select it. */
function entriesNamed(name: string, listed: readonly DevicePlug[]): DevicePlug[] {
  const all = listed.filter(
    ({ plug, alias = "" }) => isSameName(plug, name) || isSameName(alias, name),
  );
  const exact = all.filter(({ plug }) => plug === name);
  const entries = exact.length > 0 ? exact : all;
  return [...new Map(entries.map((entry) => [entryText(entry), entry])).values()];
}

/** Names a near miss, such as a name with a domain or a line with further columns. */
function unlistedText(node: string, listed: readonly DevicePlug[]): string {
  const near = listed
    .map(entryText)
    .find((text) => text.split(/[^\w-]+/).some((word) => isSameName(word, node)));
  return `it does not list ${node}${near === undefined ? "" : `, only ${near}; ${REMEDY}`}`;
}

function entryText({ plug, alias, line }: DevicePlug): string {
  if (line !== undefined) return `"${line}"`;
  return alias === undefined ? `plug "${plug}"` : `plug "${plug}" (${alias})`;
}

/** The columns of fence_xvm and fence_virt: name, UUID and state. */
const VIRT_LINE = /^(.*\S)\s+([\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12})\s+(?:on|off)$/i;

/**
 * Reads what a fence agent prints for `list`. A line has `plug,alias` with an optional state, the
 * columns of fence_xvm, or plugs that are separated by blanks or semicolons.
 */
export function parsePlugs(text: string, separator = ","): DevicePlug[] {
  return text.split(/[\r\n]+/).flatMap((line): DevicePlug[] => {
    const [, name, uuid] = VIRT_LINE.exec(line.trim()) ?? [];
    if (name !== undefined && uuid !== undefined) return [{ plug: name, alias: uuid }];
    const [plug = "", ...rest] = line.split(separator).map((part) => part.trim());
    const words = plug.match(/[^\s;]+/g) ?? [];
    if (rest.length === 0 && words.length > 1)
      return words.map((word) => ({ plug: word, line: plug }));
    if (plug === "") return [];
    if (rest.length > 1 && /^(on|off|unknown)$/i.test(rest.at(-1) ?? "")) rest.pop();
    const alias = rest.join(separator);
    return [alias === "" ? { plug } : { plug, alias }];
  });
}
