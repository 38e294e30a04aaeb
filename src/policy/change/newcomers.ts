import { parseBoolean } from "../../core/written-boolean.ts";
import type {
  EarlierPolicy,
  PrimitiveDefinition,
} from "../../model/definition/policy-definition.ts";
import type { WorkingSet } from "../state/working-set.ts";
import type { Copy } from "./active-copies.ts";
import { type Configuration, configurationsIn, successorOf } from "./earlier-configurations.ts";

type Configurations = ReadonlyMap<string, Configuration>;

/** The primitives that were added, or given another agent or other parameters, since an earlier definition. */
export class Newcomers {
  readonly ids: readonly string[];
  /** Those of the edit that replaced that definition; none if removed resources are meant to keep running. */
  readonly ofSameEdit: readonly string[];
  readonly #ofSameEdit: ReadonlySet<string>;
  readonly #before: Configurations;
  readonly #usersBefore: ReadonlyMap<string, readonly string[]>;
  readonly #users: ReadonlyMap<string, readonly string[]>;

  constructor(ws: WorkingSet, origin: EarlierPolicy) {
    const before = configurationsIn(origin.policy);
    const next = configurationsIn(successorOf(ws, origin));
    const now = configurationsIn(ws.definition);
    this.ids = [...now.keys()].filter(
      (id) => now.get(id)!.fingerprint !== before.get(id)?.fingerprint,
    );
    this.ofSameEdit = ws.options.stopOrphanResources
      ? this.ids.filter((id) => next.has(id) && !before.has(id))
      : [];
    this.#ofSameEdit = new Set(this.ofSameEdit);
    this.#before = before;
    this.#usersBefore = usersByTrait([...before.values()]);
    this.#users = usersByTrait(this.ids.map((id) => now.get(id)!));
  }

  hasNewName(id: string): boolean {
    return !this.#before.has(id);
  }

  /**
   * The newcomers that may stand for the same thing as `leaver`. A value that two resources had at the same time,
   * such as the name of an interface, does not identify either. For a removed resource, `ofSameEdit` is omitted.
   */
  resembling({ id, fate }: Copy): string[] {
    const traits = traitsOf(this.#before.get(id)!).filter(
      (trait, index) => index === 0 || this.#usersBefore.get(trait)!.length === 1,
    );
    const ids = new Set(traits.flatMap((trait) => this.#users.get(trait) ?? []));
    // Instances are also renamed when a primitive becomes a unique clone, or ceases to be one.
    if (fate === "removed") ids.add(id);
    else ids.delete(id);
    return [...ids].filter((each) => fate !== "removed" || !this.#ofSameEdit.has(each));
  }
}

function usersByTrait(configurations: readonly Configuration[]): Map<string, string[]> {
  const users = new Map<string, string[]>();
  for (const configuration of configurations) {
    for (const trait of traitsOf(configuration)) {
      if (!users.has(trait)) users.set(trait, []);
      users.get(trait)!.push(configuration.primitive.id);
    }
  }
  return users;
}

/** The whole configuration, and then each value that could name an address, a path or a unit. */
function traitsOf({ primitive, fingerprint }: Configuration): string[] {
  const names = valuesOf(primitive)
    .filter((value) => !/^\d{0,2}$/.test(value) && parseBoolean(value) === undefined)
    .map((value) => value.replace(/^([\da-f.:]+)\/\d+$/i, "$1").replace(/(\/|\.service)$/, ""));
  return [...new Set([fingerprint, ...names])];
}

/** The agent counts too, since its defaults may name the thing. */
function valuesOf({ agent, params }: PrimitiveDefinition): string[] {
  return [agent?.type ?? "", ...params.flatMap(({ values }) => [...values.values()])];
}
