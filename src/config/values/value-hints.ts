import { closest } from "../../core/suggestion.ts";
import type { YamlValue } from "../yaml/yaml-tree.ts";

export const UTILIZATION_EXAMPLE = "utilization: { cpu: 4, memory: 8192 }";
export const UTILIZATION_HINT = "digits without a unit, such as 8192";

/** Common synonyms, each with the option values that it may stand for. */
const MEANT: Readonly<Record<string, readonly string[]>> = {
  running: ["Started"],
  up: ["Started"],
  down: ["Stopped"],
  halt: ["stop"],
  continue: ["ignore"],
  reboot: ["fence"],
  stonith: ["fence"],
  panic: ["suicide", "fence"],
  poweroff: ["off"],
  shutdown: ["off", "stop"],
  hard: ["Mandatory"],
  soft: ["Optional"],
  // keepalived.conf(5), ipvsadm(8) and HAProxy.
  dr: ["direct"],
  tun: ["tunnel"],
  ipip: ["tunnel"],
  snat: ["masquerade"],
  rr: ["round-robin"],
  wrr: ["round-robin"],
  sh: ["source-hash"],
  mh: ["source-hash"],
  source: ["source-hash"],
  lc: ["least-connections"],
  wlc: ["least-connections"],
  leastconn: ["least-connections"],
};

/** Returns the hint for an invalid choice. The message itself lists the choices. */
export function choiceHint(text: string, choices: readonly string[]): string {
  const meanings = new Map(
    Object.entries(MEANT).flatMap(([word, candidates]) => {
      const choice = candidates.find((each) => choices.includes(each));
      return choice === undefined ? [] : [[word, choice] as const];
    }),
  );
  const near = closest(text, choices) ?? closest(text, meanings.keys());
  if (near === undefined) return "leave it out to use the default";
  return `did you mean ${meanings.get(near) ?? near}?`;
}

export function booleanHint(text: string): string {
  const near = closest(text, ["true", "false"]);
  return near === undefined ? "yes and no, on and off also work" : `did you mean ${near}?`;
}

export function scoreHint(text: string): string {
  const near = closest(text, ["INFINITY", "-INFINITY"]);
  return near === undefined ? "a whole number, INFINITY or -INFINITY" : `did you mean ${near}?`;
}

/** Returns a hint if a string holds several values: `a, b`, `a b` or `"[a, b]"`. */
export function listHint(text: string, isOne: (part: string) => boolean): string | undefined {
  const parts = text
    .replace(/^\[(.*)\]$/, "$1")
    .split(/[\s,;]+/)
    .filter((part) => part !== "");
  const isList = parts.length > (text.startsWith("[") ? 0 : 1) && parts.every(isOne);
  return isList
    ? `a list is written in brackets, without quotes: [${parts.join(", ")}]`
    : undefined;
}

/** Returns the hint for a list or map where a single value is expected. */
export function oneValueHint(value: YamlValue): string {
  if (value.kind === "list") {
    const [only, ...more] = value.items;
    if (more.length > 0) return "write one of them, without brackets";
    const short = only?.kind === "scalar" && only.text.length <= 60;
    return `write ${short ? only.text : "the value"}, without brackets`;
  }
  const [first] = value.kind === "map" ? value.entries : [];
  if (first === undefined) return "write the value itself, without braces";
  return `write the value itself; or is "${first.key}:" indented too far?`;
}
