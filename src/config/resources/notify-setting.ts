import type { Millis } from "../../core/units.ts";
import {
  NOTIFY_STATES,
  type NotifySettings,
  type NotifyState,
} from "../../model/definition/notify-settings.ts";
import type { Constraint } from "../../model/definition/policy-definition.ts";
import { addScores, INFINITY_SCORE } from "../../model/definition/score.ts";
import type { LoadContext } from "../values/load-context.ts";
import { MapFields } from "../values/map-fields.ts";
import { readText } from "../values/value-readers.ts";
import type { WrittenNotify } from "./resource-source.ts";
import { cloneParents, type ResourceSource } from "./resource-source.ts";

const EXAMPLE = "notify: /etc/keepalived/notify.sh, or notify: { master: …, backup: …, fault: … }";

/** The same default as for alerts. */
const TIMEOUT_MS: Millis = 30_000;

/** keepalived's range (keepalived.conf(5), priority). */
const PRIORITY = { min: 1, max: 254 };

export function readNotify(context: LoadContext, fields: MapFields): WrittenNotify | undefined {
  const entry = fields.entry("notify");
  if (entry === undefined) return undefined;
  const { keySpan: span, value } = entry;
  if (fields.has("clone") || fields.has("bundle")) {
    const message = `${fields.label} can't have notify: its instances are in several states at once`;
    const hint =
      "to notify the agents of a clone: meta: { notify: true }; to notify operators: alerts";
    context.report.error("RESOURCE_KIND", span, message, hint);
    return undefined;
  }
  if (value.kind !== "map") {
    const any = readText(context, value, `${fields.label}: notify`, EXAMPLE);
    if (any === undefined) return undefined;
    return { span, commands: { states: new Map(), any }, timeoutMs: TIMEOUT_MS };
  }
  const inner = new MapFields(context, value, `notify of ${fields.label}`, span);
  const states = new Map(
    NOTIFY_STATES.flatMap((state) => {
      const command = inner.text(state.toLowerCase());
      return command === undefined ? [] : [[state, command] as const];
    }),
  );
  const any = inner.text("any");
  const timeoutMs = inner.duration("timeout", { min: 100 }) ?? TIMEOUT_MS;
  inner.finish((key) => (/^notify_/.test(key) ? `write ${key.slice(7)}` : undefined));
  if (value.entries.every(({ key }) => key === "timeout")) {
    context.report.error("EMPTY_VALUE", span, `${fields.label}: notify names no script`, EXAMPLE);
  }
  return { span, commands: { states, ...(any === undefined ? {} : { any }) }, timeoutMs };
}

/** Collects the settings that a node needs to run the notify scripts. */
export function notifySettings(
  context: LoadContext,
  sources: readonly ResourceSource[],
  constraints: readonly Constraint[],
): NotifySettings[] {
  const cloned = cloneParents(sources);
  return sources.flatMap((source) => {
    const { id, notify } = source;
    if (notify === undefined) return [];
    const owner = cloned.get(id);
    if (owner !== undefined) {
      const message = `resource ${id} can't have notify: ${owner.kind} ${owner.id} has it in several states at once`;
      const hint = "use alerts to report changes of its instances";
      context.report.error("RESOURCE_KIND", notify.span, message, hint);
      return [];
    }
    const members = source.kind === "group" ? source.members.map(({ text }) => text) : [id];
    return {
      resource: id,
      kind: source.kind === "group" ? ("GROUP" as const) : ("INSTANCE" as const),
      members,
      requires: requiredBy([id, ...members], constraints),
      priorities: prioritiesOf(id, constraints),
      commands: notify.commands,
      timeoutMs: notify.timeoutMs,
    };
  });
}

function requiredBy(resources: readonly string[], constraints: readonly Constraint[]): string[] {
  const attributes = constraints.flatMap((each) => {
    if (each.kind !== "location" || each.setting !== "requires") return [];
    if (!resources.includes(each.resource ?? "")) return [];
    return each.rules.flatMap(({ score = 0, conditions: [first] }) =>
      score <= -INFINITY_SCORE && first !== undefined && "attribute" in first
        ? [first.attribute]
        : [],
    );
  });
  return [...new Set(attributes)];
}

/** Returns each node's location score, clamped to keepalived's priority range. */
function prioritiesOf(
  resource: string,
  constraints: readonly Constraint[],
): ReadonlyMap<string, number> {
  const scores = new Map<string, number>();
  for (const each of constraints) {
    if (each.kind !== "location" || each.resource !== resource || each.node === undefined) continue;
    scores.set(each.node, addScores(scores.get(each.node) ?? 0, each.score ?? 0));
  }
  const { min, max } = PRIORITY;
  return new Map(
    [...scores].map(([node, score]) => [node, Math.min(max, Math.max(min, score))] as const),
  );
}

/** Returns the commands as written, for use in diffs. */
export function plainNotify({ commands }: NotifySettings): Readonly<Record<string, string>> {
  const states = [...commands.states].map(([state, command]: readonly [NotifyState, string]) => {
    return [state.toLowerCase(), command] as const;
  });
  return {
    ...Object.fromEntries(states),
    ...(commands.any === undefined ? {} : { any: commands.any }),
  };
}
