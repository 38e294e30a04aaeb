import type { XmlElement } from "../../core/xml/xml-element.ts";
import { element, type Fields, givenValues } from "../cib/cib-builder.ts";
import { agentFields } from "../crm/crm-resources.ts";
import {
  namesAndPairs,
  type PcsArguments,
  pairsOf,
  partsOf,
  refuse,
  type Values,
} from "./pcs-arguments.ts";

export interface PcsResource {
  readonly kind: "primitive" | "group" | "clone";
  readonly id: string;
  readonly offset: number;
  readonly agent: Fields;
  readonly params: Values;
  readonly meta: Values;
  readonly utilization: Values;
  /** It was created without a monitor, so pcs added those of its agent. */
  readonly hasDefaultMonitors?: boolean;
  operations: Values[];
  members: PcsResource[];
}

const CLONES = /^(clone|promotable|master)$/;

/** The resources that a sequence of pcs commands creates. A refused command changes nothing. */
export class PcsResources {
  readonly #all = new Map<string, PcsResource>();
  /** The top-level resources, in the order of the CIB. */
  #top: PcsResource[] = [];

  has(id: string): boolean {
    return this.#all.has(id);
  }

  get(id = ""): PcsResource {
    return this.#all.get(id) ?? refuse(`no earlier command creates the resource ${id}`);
  }

  /** `create ID AGENT [PARAMS] [op …] [meta …] [clone|promotable|master [ID] …] [--group ID]`. */
  create(command: PcsArguments, isStonith: boolean): void {
    const {
      words: [id = "", type = "", ...rest],
      options,
      offset,
    } = command;
    if (!/^[^=]+$/.test(type)) refuse("expected a name and an agent");
    if (rest.includes("bundle")) refuse("bundles with a resource inside cannot run");
    const [[, own] = ["", []], wrapper] = partsOf(rest, /^(clone|promotable|master|group)$/);
    const [keyword = "", after = []] = wrapper ?? [];
    // `op` applies to the primitive even after `clone`. Guides mean `meta` there for the clone.
    const end = after.indexOf("op");
    const settings = settingsOf([...own, ...(end < 0 ? [] : after.slice(end))]);
    const [[name, ...place], meta] = namesAndPairs(
      (end < 0 ? after : after.slice(0, end)).filter((word) => word !== "meta"),
    );
    const cloneId = name ?? `${id}-${keyword === "master" ? "master" : "clone"}`;
    const group = keyword === "group" ? name : options.get("group");
    const position = place.length > 0 ? new Map([[place[0]!, place[1] ?? ""]]) : options;
    if (CLONES.test(keyword) && group !== undefined)
      refuse(`a clone cannot be in a group: remove --group, or clone ${group}`);
    if (CLONES.test(keyword)) this.#requireFree(cloneId);
    else if (group !== undefined) this.#requireGroup(group, position);
    const agent = isStonith ? { class: "stonith", type } : agentFields(type.replace("::", ":"));
    // With `--master`, guides for pcs 0.9 write the options of the clone after any `meta`.
    if (keyword === "master") Object.assign(meta, settings.meta);
    const kept = keyword === "master" ? { ...settings, meta: {} } : settings;
    const hasDefaultMonitors = kept.operations.every((each) => each["name"] !== "monitor");
    let resource = this.#add({ kind: "primitive", id, offset, agent, hasDefaultMonitors, ...kept });
    if (CLONES.test(keyword)) resource = this.#wrap(resource, cloneId, keyword, meta);
    else if (group !== undefined) this.group({ words: [group, id], options: position, offset });
    if (keyword === "group") Object.assign(resource.meta, meta);
    if (options.has("disabled")) resource.meta["target-role"] = "Stopped";
  }

  /** `update ID [PARAMS] [op …] [meta …]`. An operation replaces the first of its name and role. */
  update([id, ...rest]: readonly string[]): void {
    const resource = this.get(id);
    const { params, meta, operations } = settingsOf(rest);
    if (resource.kind !== "primitive" && operations.length > 0) refuse(`${id} has no operations`);
    Object.assign(resource.kind === "primitive" ? resource.params : resource.meta, params);
    Object.assign(resource.meta, meta);
    for (const each of operations) {
      const at = resource.operations.findIndex(
        (old) => old["name"] === each["name"] && old["role"] === each["role"],
      );
      resource.operations.splice(at < 0 ? resource.operations.length : at, 1, each);
    }
  }

  /** `clone|promotable RESOURCE [ID] [META]`, or `master [ID] RESOURCE [META]` of pcs 0.9. */
  clone(words: readonly string[], keyword: string): void {
    const [names, meta] = namesAndPairs(words.filter((word) => word !== "meta"));
    if (names.length > 2) refuse(`expected NAME=VALUE in place of ${names[2]}`);
    const isMaster = keyword === "master";
    const [member, id = `${member}-${isMaster ? "master" : "clone"}`] = isMaster
      ? names.toReversed()
      : names;
    const resource = this.get(member);
    if (resource.kind === "clone" || this.#parentOf(resource)?.kind === "clone")
      refuse(`${member} is already a clone`);
    this.#wrap(resource, id, keyword, meta);
  }

  /** `group add GROUP MEMBER … [--before|--after MEMBER]`. */
  group({ words: [id = "", ...names], options, offset }: PcsArguments): void {
    const members = [...new Set(names)].map((name) => this.get(name));
    if (members.length === 0 || members.some(({ kind }) => kind !== "primitive"))
      refuse("a group consists of primitives");
    this.#requireGroup(id, options);
    const group = this.#all.get(id) ?? this.#add({ kind: "group", id, offset });
    for (const member of members) this.#detach(member, group);
    const next = options.get("before") ?? options.get("after");
    const at = group.members.findIndex((each) => each.id === next);
    group.members.splice(
      at < 0 ? group.members.length : at + Number(options.has("after")),
      0,
      ...members,
    );
  }

  /** Moves resources out of their group or clone. */
  release(members: readonly PcsResource[]): void {
    for (const member of members) this.#detach(member);
    this.#top.push(...members);
  }

  delete(resource: PcsResource): void {
    for (const member of resource.members) this.delete(member);
    this.#all.delete(resource.id);
    this.#detach(resource);
  }

  /** Returns a resource with its parent and its descendants. */
  family(id: string): PcsResource[] {
    const below = (each: PcsResource): PcsResource[] => [each, ...each.members.flatMap(below)];
    const parent = this.#parentOf(this.get(id));
    return [...(parent?.kind === "clone" ? [parent] : []), ...below(this.get(id))];
  }

  elements(): XmlElement[] {
    return this.#top.map((each) => elementOf(each, false));
  }

  #requireFree(id: string): void {
    if (this.has(id)) refuse(`${id} already exists`);
  }

  #requireGroup(id: string, options: ReadonlyMap<string, string>): void {
    const group = this.#all.get(id);
    if (group !== undefined && group.kind !== "group") refuse(`${id} is not a group`);
    const next = options.get("before") ?? options.get("after");
    if (next !== undefined && !group?.members.some((each) => each.id === next))
      refuse(`${next} is not in ${id}`);
  }

  #add(given: Pick<PcsResource, "kind" | "id" | "offset"> & Partial<PcsResource>): PcsResource {
    this.#requireFree(given.id);
    const resource = {
      agent: {},
      params: {},
      meta: {},
      utilization: {},
      operations: [],
      members: [],
      ...given,
    };
    this.#all.set(given.id, resource);
    this.#top.push(resource);
    return resource;
  }

  #wrap(member: PcsResource, id: string, keyword: string, given: Values): PcsResource {
    const meta = keyword === "clone" ? given : { promotable: "true", ...given };
    const clone = this.#add({ kind: "clone", id, offset: member.offset, meta });
    this.#detach(member);
    clone.members.push(member);
    return clone;
  }

  #parentOf(resource: PcsResource): PcsResource | undefined {
    return [...this.#all.values()].find(({ members }) => members.includes(resource));
  }

  /** Removes a resource from its parent, and deletes an empty parent unless it is `kept`. */
  #detach(resource: PcsResource, kept?: PcsResource): void {
    this.#top = this.#top.filter((each) => each !== resource);
    const parent = this.#parentOf(resource);
    if (parent === undefined) return;
    parent.members = parent.members.filter((each) => each !== resource);
    if (parent.members.length === 0 && parent !== kept) this.delete(parent);
  }
}

function settingsOf(words: readonly string[]) {
  const parts = partsOf(words, /^(op|meta)$/);
  const after = (keyword: string) =>
    parts.filter(([each]) => each === keyword).map(([, own]) => own);
  return {
    // pcs 0.9 ignored the `params` of crmsh.
    params: pairsOf(
      after("")
        .flat()
        .filter((word) => word !== "params"),
    ),
    meta: pairsOf(after("meta").flat()),
    operations: after("op").flatMap(operationsOf),
  };
}

/** Reads `NAME [OPTION=VALUE …]`, any number of times. */
export function operationsOf(words: readonly string[]): Values[] {
  const [first, ...operations] = partsOf(words, /^[^=]+$/);
  if (first?.[1].length !== 0 || operations.length === 0)
    refuse("expected the name of an operation");
  return operations.map(([name, options]) => ({ name, ...pairsOf(options) }));
}

function elementOf(resource: PcsResource, isPromotable: boolean): XmlElement {
  const { kind, id, offset, agent, meta, members } = resource;
  const operations = [...resource.operations, ...defaultMonitors(resource, isPromotable)].map(
    (each, i) => {
      const { OCF_CHECK_LEVEL, ...fields } = each;
      const interval = each["name"] === "monitor" ? "60s" : "0s";
      const params = givenValues("instance_attributes", `${id}-op-${i}-params`, offset, {
        OCF_CHECK_LEVEL,
      });
      return element("op", offset, { id: `${id}-op-${i}`, interval, ...fields }, params);
    },
  );
  const promotes = isPromotable || /^(true|yes|on|1)$/i.test(meta["promotable"] ?? "");
  return element(kind, offset, { id, ...agent }, [
    ...givenValues("instance_attributes", `${id}-params`, offset, resource.params),
    ...givenValues("meta_attributes", `${id}-meta`, offset, meta),
    ...givenValues("utilization", `${id}-utilization`, offset, resource.utilization),
    ...(operations.length === 0 ? [] : [element("operations", offset, {}, operations)]),
    ...members.map((each) => elementOf(each, promotes)),
  ]);
}

/** pcs gives every primitive a monitor. The intervals of OCF agents are in their meta-data. */
function defaultMonitors(
  { kind, agent, operations, hasDefaultMonitors }: PcsResource,
  isPromotable: boolean,
): Values[] {
  const given = operations.filter(({ name }) => name === "monitor");
  if (kind !== "primitive" || (given.length > 0 && !hasDefaultMonitors)) return [];
  const roles: Values[] = isPromotable ? [{ role: "Promoted" }, { role: "Unpromoted" }] : [{}];
  let seconds = isPromotable || agent["class"] === "ocf" ? 10 : 60;
  return roles
    .filter((role) => !given.some((each) => stateOf(each) === stateOf(role)))
    .map((role) => {
      // The monitors of a resource must differ in their intervals.
      while (given.some(({ interval = "60" }) => Number.parseInt(interval, 10) === seconds))
        seconds++;
      return { name: "monitor", interval: `${seconds++}s`, ...role };
    });
}

function stateOf({ role = "" }: Values): string {
  if (/^(promoted|master)$/i.test(role)) return "promoted";
  return /^stopped$/i.test(role) ? "stopped" : "started";
}
