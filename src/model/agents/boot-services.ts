import type { AgentName, PolicyDefinition } from "../definition/policy-definition.ts";
import { resolvedPrimitives } from "../definition/resolved-primitives.ts";
import type { AttributeSet } from "../definition/rule.ts";

/**
 * Maps each unit that starts at boot to the unit that must be disabled to prevent this, which is
 * usually the same. Init scripts appear under their unit names.
 */
export type BootServices = ReadonlyMap<string, string>;

/** A unit that the machine starts at boot although the cluster decides where it runs. */
export interface StartedAtBoot {
  /** The unit to disable, without `.service`; where systemd does not run, the init script. */
  readonly unit: string;
  readonly resources: readonly string[];
}

/**
 * The transient attribute in which a node publishes the units that it starts at boot:
 * `nginx=web,www redis-server=cache`. The separators cannot occur in unit or resource names.
 */
export const STARTED_AT_BOOT = "#started-at-boot";

export function writeStartedAtBoot(found: readonly StartedAtBoot[]): string | undefined {
  const words = found.map(({ unit, resources }) => `${unit}=${resources.join(",")}`);
  return words.length === 0 ? undefined : words.join(" ");
}

export function readStartedAtBoot(text: string): StartedAtBoot[] {
  return text.split(" ").flatMap((each) => {
    const [unit, resources] = each.split("=");
    return !unit || !resources ? [] : [{ unit, resources: resources.split(",") }];
  });
}

/** The command that keeps a unit from starting at boot. */
export function disableCommand(unit: string): string {
  const script = /^\/etc\/init\.d\/(.+)$/.exec(unit)?.[1];
  return script === undefined ? `systemctl disable ${unit}` : `update-rc.d ${script} disable`;
}

const UNIT_TYPE = /\.(service|socket|target|mount|automount|swap|timer|path|slice|scope|device)$/;

/** `nginx` is `nginx.service` (systemctl(1), "unit names"). */
export function unitName(name: string): string {
  return UNIT_TYPE.test(name) ? name : `${name}.service`;
}

/** The resources of a definition that a machine starts at boot, by unit. */
export function startedAtBoot(policy: PolicyDefinition, boot: BootServices): StartedAtBoot[] {
  const found = new Map<string, string[]>();
  for (const [name, ids] of managedUnits(policy)) {
    const unit = boot.get(name)?.replace(/\.service$/, "");
    if (unit !== undefined) found.set(unit, [...(found.get(unit) ?? []), ...ids]);
  }
  return [...found]
    .map(([unit, resources]) => ({ unit, resources: [...new Set(resources)].sort() }))
    .sort((a, b) => (a.unit < b.unit ? -1 : 1));
}

/** The state of a managed unit according to systemd. `down` includes a unit that is stopping. */
export interface UnitReport {
  readonly resources: readonly string[];
  readonly state: "up" | "starting" | "down";
}

/** The units that a definition manages, each with the ids of its resources. */
export function managedUnits(policy: PolicyDefinition): Map<string, string[]> {
  const units = new Map<string, string[]>();
  for (const { id, agent, params } of resolvedPrimitives(policy)) {
    for (const unit of servicesOf(agent, params).map(unitName)) {
      units.set(unit, [...(units.get(unit) ?? []), id]);
    }
  }
  return units;
}

function servicesOf(agent: AgentName, params: readonly AttributeSet[]): string[] {
  if (["systemd", "lsb", "service"].includes(agent.class)) return [agent.type];
  const isOurs = agent.provider === "paceline" && agent.type === "service";
  return isOurs ? params.flatMap(({ values }) => values.get("unit") ?? []) : [];
}
