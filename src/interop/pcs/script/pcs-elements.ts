import { listOf, mapOf } from "../../../config/edit/plain-edits.ts";
import type { Plain, PlainMap } from "../../../config/write/flow-text.ts";
import { attribute, withAttribute, type XmlElement } from "../../../core/xml/xml-element.ts";
import { element, type Fields, givenValues } from "../../cib/cib-builder.ts";
import { agentFields } from "../../crm/crm-resources.ts";
import { setMembers } from "../interpreter/constraint-edits.ts";
import { givenOptions } from "../interpreter/given-options.ts";
import { monitoredState } from "../interpreter/operation-edits.ts";
import type { Values } from "../interpreter/pcs-arguments.ts";
import { membersOf } from "../interpreter/written-resources.ts";

/** Where an entry of the interpreter came from. */
export interface EntryOrigin {
  readonly offset: number;
  /** A constraint as its command stated it. */
  readonly element: XmlElement | undefined;
  /** A primitive was created without a monitor, so pcs added those of its agent. */
  hasDefaultMonitors: boolean;
}

type Origins = ReadonlyMap<unknown, EntryOrigin>;

export function pairsIn(block: Plain | undefined): Values {
  return mapOf(block) as Values;
}

/** Writes the interpreter's resources as a CIB has them. */
export function resourceElements(resources: PlainMap, origins: Origins): XmlElement[] {
  const elementOf = (id: string, isPromotable: boolean): XmlElement => {
    const entry = mapOf(resources[id]);
    const { offset, hasDefaultMonitors } = origins.get(entry)!;
    const { agent: name, template, description } = pairsIn(entry);
    const agent = name === undefined ? {} : agentFields(name);
    const given = listOf(entry["operations"]).map(pairsIn);
    const defaults = hasDefaultMonitors ? defaultMonitors(agent, given, isPromotable) : [];
    const operations = [...given, ...defaults].map((each, i) =>
      operationElement(each, `${id}-op-${i}`, offset),
    );
    const meta = pairsIn(entry["meta"]);
    const kind = ["group", "clone"].find((key) => key in entry) ?? "primitive";
    return element(kind, offset, { id, ...agent, template, description }, [
      ...givenValues("instance_attributes", `${id}-params`, offset, pairsIn(entry["params"])),
      ...givenValues("meta_attributes", `${id}-meta`, offset, meta),
      ...givenValues("utilization", `${id}-utilization`, offset, pairsIn(entry["utilization"])),
      ...(operations.length === 0 ? [] : [element("operations", offset, {}, operations)]),
      ...membersOf(entry).map((each) =>
        elementOf(each, isPromotable || givenOptions(meta).value("promotable")),
      ),
    ]);
  };
  const inner = new Set(Object.values(resources).map(mapOf).flatMap(membersOf));
  return Object.keys(resources).flatMap((id) => (inner.has(id) ? [] : elementOf(id, false)));
}

function operationElement(
  { OCF_CHECK_LEVEL, ...fields }: Values,
  id: string,
  offset: number,
): XmlElement {
  const interval = fields["name"] === "monitor" ? "60s" : "0s";
  const params = givenValues("instance_attributes", `${id}-params`, offset, { OCF_CHECK_LEVEL });
  return element("op", offset, { id, interval, ...fields }, params);
}

/** pcs gives every primitive a monitor. The intervals of OCF agents are in their meta-data. */
function defaultMonitors(
  agent: Fields,
  operations: readonly Values[],
  isPromotable: boolean,
): Values[] {
  const given = operations.filter(({ name }) => name === "monitor");
  const roles: Values[] = isPromotable ? [{ role: "Promoted" }, { role: "Unpromoted" }] : [{}];
  let seconds = isPromotable || agent["class"] === "ocf" ? 10 : 60;
  return roles
    .filter(
      (role) =>
        !given.some(
          (each) => !each["OCF_CHECK_LEVEL"] && monitoredState(each) === monitoredState(role),
        ),
    )
    .map((role) => {
      // The monitors of a resource must differ in their intervals.
      while (given.some(({ interval = "60" }) => Number.parseInt(interval, 10) === seconds))
        seconds++;
      return { name: "monitor", interval: `${seconds++}s`, ...role };
    });
}

/** Later commands may have changed the id of a constraint, its resources and the members of its sets. */
export function constraintElement(entry: PlainMap, origins: Origins): XmlElement {
  const stated = origins.get(entry)!.element!;
  let result = renamed(stated, attribute(stated, "id") ?? "", String(entry["id"]));
  for (const [key, name = key] of [
    ["resource", "rsc"],
    ["with", "with-rsc"],
    ["first"],
    ["then"],
  ] as const) {
    if (entry[key] !== undefined) result = withAttribute(result, name, String(entry[key]));
  }
  if (entry["sets"] === undefined) return result;
  const members = new Set(setMembers(entry));
  const children = result.children
    .map((set) => ({
      ...set,
      children: set.children.filter((each) => members.has(attribute(each, "id") ?? "")),
    }))
    .filter((set) => set.children.length > 0);
  return { ...result, children };
}

/** Changes the id of a constraint, and the ids that its rules and sets derive from it. */
function renamed(part: XmlElement, from: string, to: string): XmlElement {
  const id = attribute(part, "id") ?? "";
  if (part.name === "resource_ref" || !id.startsWith(from)) return part;
  const children = part.children.map((each) => renamed(each, from, to));
  return { ...withAttribute(part, "id", to + id.slice(from.length)), children };
}

export function levelElements(topology: PlainMap, origins: Origins): XmlElement[] {
  return Object.entries(topology).flatMap(([target, levels], n) => {
    const [, pattern, name, value] = /^\/(.*)\/$|^([^=]+)=(.*)$/.exec(target) ?? [];
    const fields =
      (pattern ?? name) === undefined
        ? { target }
        : { "target-pattern": pattern, "target-attribute": name, "target-value": value };
    return listOf(levels).flatMap((level, i) => {
      const own = {
        id: `fencing-${n + 1}-${i + 1}`,
        index: String(i + 1),
        devices: listOf(level).join(","),
      };
      return own.devices === ""
        ? []
        : element("fencing-level", origins.get(level)?.offset ?? 0, { ...own, ...fields });
    });
  });
}
