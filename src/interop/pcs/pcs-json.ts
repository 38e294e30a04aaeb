import { isFields } from "../../core/json-fields.ts";
import type { XmlElement } from "../../core/xml/xml-element.ts";
import { CibBuilder, element, type Fields, type ForeignCib } from "../cib/cib-builder.ts";
import { type CorosyncCluster, corosyncCluster } from "../corosync/corosync-conf.ts";
import type { CorosyncSection } from "../corosync/corosync-text.ts";

/** A JSON object. Values of an unexpected type are treated as absent. */
type Json = Readonly<Record<string, unknown>>;

export interface PcsJson extends ForeignCib {
  /** The result of `pcs cluster config`, if the text includes it. */
  readonly corosync?: CorosyncCluster;
}

/**
 * Converts the output of `pcs … --output-format=json` (the data transfer objects of
 * pcs/common/pacemaker) to a CIB. The text may concatenate the output of several commands. Returns
 * undefined if it is not JSON.
 */
export function readPcsJson(text: string): PcsJson | undefined {
  const builder = new CibBuilder(text);
  let corosync: CorosyncCluster | undefined;
  for (const { start, end } of documentsIn(text)) {
    let value: unknown;
    try {
      value = JSON.parse(text.slice(start, end));
    } catch {
      return undefined;
    }
    if (!isFields(value)) return undefined;
    if ("transport" in value) corosync = corosyncOf(value);
    else new PcsJsonReader(builder, text, start).document(value);
  }
  return { ...builder.build(), ...(corosync === undefined ? {} : { corosync }) };
}

/** Locates the top-level objects in concatenated JSON. */
function documentsIn(text: string): { readonly start: number; readonly end: number }[] {
  const found: { start: number; end: number }[] = [];
  const marks = /"[^"\\]*(?:\\.[^"\\]*)*"|[{}]/gs;
  let depth = 0;
  let start = 0;
  for (let mark = marks.exec(text); mark !== null; mark = marks.exec(text)) {
    if (mark[0] === "{" && depth++ === 0) start = mark.index;
    if (mark[0] === "}" && --depth === 0) found.push({ start, end: mark.index + 1 });
  }
  return depth === 0 && found.length > 0 ? found : [{ start: 0, end: text.length }];
}

class PcsJsonReader {
  readonly #builder: CibBuilder;
  readonly #text: string;
  readonly #start: number;

  constructor(builder: CibBuilder, text: string, start: number) {
    this.#builder = builder;
    this.#text = text;
    this.#start = start;
  }

  document(value: Json): void {
    const builder = this.#builder;
    if ("primitives" in value) builder.add("resources", ...this.#resources(value));
    else if ("colocation" in value) this.#constraints(value);
    else if ("nvsets" in value) {
      builder.add("crm_config", ...this.#sets(value, "nvsets", "cluster_property_set"));
    } else if ("target_node" in value) this.#levels(value);
    else if ("alerts" in value) {
      builder.add("alerts", ...records(value, "alerts").map((each) => this.#alert(each)));
    } else if ("tags" in value) {
      for (const tag of records(value, "tags")) {
        const members = texts(tag, "idref_list").map((id) => element("obj_ref", 0, { id }));
        builder.add("tags", this.#element("tag", tag, { id: textOf(tag, "id") }, members));
      }
    } else if ("nodes" in value) this.#nodes(value);
    else if ("meta_attributes" in value) this.#defaults(value);
    else builder.lose(this.#start, `this part is left out: ${Object.keys(value).join(", ")}`);
  }

  /** Builds an element positioned at its id in the text, because JSON.parse keeps no offsets. */
  #element(name: string, of: Json, fields: Fields, children: readonly XmlElement[] = []) {
    const id = textOf(of, "id") ?? textOf(record(of, "attributes"), "constraint_id");
    const at =
      id === undefined ? -1 : this.#text.indexOf(`id": ${JSON.stringify(id)}`, this.#start);
    return element(name, at < 0 ? this.#start : at, fields, children);
  }

  #sets(of: Json, key: string, kind: string): XmlElement[] {
    return records(of, key).map((set) => {
      const rule = record(set, "rule");
      const pairs = records(set, "nvpairs").map((pair) => {
        const name = textOf(pair, "name");
        return this.#element("nvpair", pair, {
          id: textOf(pair, "id"),
          name,
          value: textOf(pair, "value"),
        });
      });
      const fields = { id: textOf(set, "id"), ...fieldsOf(record(set, "options")) };
      const rules = Object.keys(rule).length === 0 ? [] : [this.#rule(rule)];
      return this.#element(kind, set, fields, [...rules, ...pairs]);
    });
  }

  /** CibRuleExpressionDto: its `options` are the attributes of the element that `type` names. */
  #rule(rule: Json): XmlElement {
    const dates = (["date_spec", "duration"] as const).flatMap((name) => {
      const date = record(rule, name);
      const fields = { id: textOf(date, "id"), ...fieldsOf(record(date, "options")) };
      return Object.keys(date).length === 0 ? [] : [this.#element(name, date, fields)];
    });
    const inner = records(rule, "expressions").map((each) => this.#rule(each));
    const fields = { id: textOf(rule, "id"), ...fieldsOf(record(rule, "options")) };
    const name = (textOf(rule, "type") ?? "rule").toLowerCase();
    return this.#element(name, rule, fields, [...dates, ...inner]);
  }

  #values(of: Json): XmlElement[] {
    return [
      ...this.#sets(of, "meta_attributes", "meta_attributes"),
      ...this.#sets(of, "instance_attributes", "instance_attributes"),
      ...this.#sets(of, "utilization", "utilization"),
    ];
  }

  #resources(value: Json): XmlElement[] {
    const whole = new Map<string, XmlElement>();
    const taken = new Set<string>();
    const take = (ids: readonly string[]) => {
      for (const id of ids) taken.add(id);
      return ids.flatMap((id) => whole.get(id) ?? []);
    };
    const add = (kind: string, of: Json, fields: Fields, inner: readonly XmlElement[]) => {
      const id = textOf(of, "id") ?? "";
      const own = { id, description: textOf(of, "description"), ...fields };
      whole.set(id, this.#element(kind, of, own, [...this.#values(of), ...inner]));
    };
    for (const each of records(value, "primitives")) {
      const agent = record(each, "agent_name");
      const { standard, ...more } = fieldsOf(agent);
      add("primitive", each, { class: standard, ...more }, this.#operations(each));
    }
    for (const each of records(value, "groups"))
      add("group", each, {}, take(texts(each, "member_ids")));
    for (const each of records(value, "clones"))
      add("clone", each, {}, take(texts(each, "member_id")));
    for (const each of records(value, "bundles")) {
      add("bundle", each, {}, [...this.#container(each), ...take(texts(each, "member_id"))]);
    }
    return [...whole].flatMap(([id, each]) => (taken.has(id) ? [] : each));
  }

  #operations(of: Json): XmlElement[] {
    const operations = records(of, "operations").map((each) =>
      this.#element("op", each, fieldsOf(each), this.#values(each)),
    );
    const id = `${textOf(of, "id")}-operations`;
    return operations.length === 0 ? [] : [element("operations", this.#start, { id }, operations)];
  }

  #container(bundle: Json): XmlElement[] {
    const type = textOf(bundle, "container_type");
    const mappings = (key: string, name: string) =>
      records(bundle, key).map((each) => this.#element(name, each, fieldsOf(each)));
    const ports = mappings("port_mappings", "port-mapping");
    const storage = mappings("storage_mappings", "storage-mapping");
    const network = fieldsOf(record(bundle, "network"));
    const hasNetwork = ports.length > 0 || Object.keys(network).length > 0;
    return [
      ...(type === undefined
        ? []
        : [element(type, this.#start, fieldsOf(record(bundle, "container_options")))]),
      ...(hasNetwork ? [element("network", this.#start, network, ports)] : []),
      ...(storage.length > 0 ? [element("storage", this.#start, {}, storage)] : []),
    ];
  }

  #constraints(value: Json): void {
    for (const kind of ["location", "colocation", "order", "ticket"]) {
      for (const each of [...records(value, kind), ...records(value, `${kind}_set`)]) {
        const { "constraint-id": id, ...attributes } = fieldsOf(record(each, "attributes"));
        const ends = Object.entries(fieldsOf(each)).map(([name, end]) => [
          endName(kind, name),
          end,
        ]);
        const rules = records(record(each, "attributes"), "rules").map((rule) => this.#rule(rule));
        const sets = records(each, "resource_sets").map((set) => this.#set(set));
        const fields = { id, ...attributes, ...Object.fromEntries(ends) };
        this.#builder.add(
          "constraints",
          this.#element(`rsc_${kind}`, each, withKind(fields), [...sets, ...rules]),
        );
      }
    }
  }

  #set(set: Json): XmlElement {
    const { "set-id": id, ...fields } = fieldsOf(set);
    const members = texts(set, "resources_ids").map((each) =>
      element("resource_ref", this.#start, { id: each }),
    );
    return element("resource_set", this.#start, withKind({ id, ...fields }), members);
  }

  #levels(value: Json): void {
    for (const key of ["target_node", "target_regex", "target_attribute"]) {
      for (const each of records(value, key)) {
        const fields = { ...fieldsOf(each), devices: texts(each, "devices").join(",") };
        this.#builder.add("fencing-topology", this.#element("fencing-level", each, fields));
      }
    }
  }

  #alert(alert: Json): XmlElement {
    const recipients = records(alert, "recipients").map((each) =>
      this.#element("recipient", each, fieldsOf(each), this.#values(each)),
    );
    const select = record(alert, "select");
    const kinds = ["nodes", "fencing", "resources", "attributes"]
      .filter((kind) => select[kind] === true)
      .map((kind) => {
        const named = kind === "attributes" ? records(select, "attributes_select") : [];
        const inner = named.map((each) => this.#element("attribute", each, fieldsOf(each)));
        return element(`select_${kind}`, this.#start, {}, inner);
      });
    const selection = kinds.length === 0 ? [] : [element("select", this.#start, {}, kinds)];
    const children = [...this.#values(alert), ...selection, ...recipients];
    return this.#element("alert", alert, fieldsOf(alert), children);
  }

  #nodes(value: Json): void {
    for (const node of records(value, "nodes")) {
      const { id, uname, type } = fieldsOf(node);
      const fields = { id, uname, type };
      this.#builder.add("nodes", this.#element("node", node, fields, this.#values(node)));
    }
  }

  /** `pcs resource defaults` and `pcs resource op defaults` print the same: the ids tell them apart. */
  #defaults(value: Json): void {
    for (const set of this.#sets(value, "meta_attributes", "meta_attributes")) {
      const isOperation = /(^|_)op(_|-|$)/.test(set.attributes[1] ?? "");
      this.#builder.add(isOperation ? "op_defaults" : "rsc_defaults", set);
    }
  }
}

/** `pcs cluster config` (CorosyncConfDto) as the sections of a corosync.conf. */
function corosyncOf(value: Json): CorosyncCluster {
  const section = (
    name: string,
    fields: Json,
    sections: readonly CorosyncSection[] = [],
  ): CorosyncSection => {
    const values = Object.keys(fields).flatMap((key) => {
      const text = textOf(fields, key);
      return text === undefined ? [] : [{ key, value: text, line: 1 }];
    });
    return { name, line: 1, values, sections };
  };
  const nodes = records(value, "nodes").map((node) => {
    const links = records(node, "addrs").map((each) => [
      `ring${textOf(each, "link")}_addr`,
      each["addr"],
    ]);
    return section("node", { ...node, ...Object.fromEntries(links) });
  });
  const device = record(value, "quorum_device");
  const net = section("net", record(device, "model_options"));
  const devices = Object.keys(device).length === 0 ? [] : [section("device", device, [net])];
  const quorum = section("quorum", record(value, "quorum_options"), devices);
  const { cluster_name: name, transport } = value;
  const totem = section("totem", {
    ...record(value, "totem_options"),
    cluster_name: name,
    transport,
  });
  return corosyncCluster(section("", {}, [totem, section("nodelist", {}, nodes), quorum]));
}

const ENDS: Readonly<Record<string, string>> = {
  "resource-id": "rsc",
  "resource-pattern": "rsc-pattern",
  "resource-role": "rsc-role",
  "resource-instance": "rsc-instance",
  "with-resource-id": "with-rsc",
  "with-resource-role": "with-rsc-role",
  "with-resource-instance": "with-rsc-instance",
  "first-resource-id": "first",
  "first-resource-instance": "first-instance",
  "then-resource-id": "then",
  "then-resource-instance": "then-instance",
};

function endName(kind: string, name: string): string {
  return kind === "ticket" && name === "role" ? "rsc-role" : (ENDS[name] ?? name);
}

function withKind(fields: Fields): Fields {
  const kind = fields["kind"];
  if (kind === undefined) return fields;
  return { ...fields, kind: kind.charAt(0).toUpperCase() + kind.slice(1).toLowerCase() };
}

function record(of: Json, key: string): Json {
  const value = of[key];
  return isFields(value) ? value : {};
}

function records(of: Json, key: string): readonly Json[] {
  const value = of[key];
  return Array.isArray(value) ? value.filter(isFields) : [];
}

function textOf(of: Json, key: string): string | undefined {
  const value = of[key];
  return ["string", "number", "boolean"].includes(typeof value) ? String(value) : undefined;
}

/** Reads a string or a list of strings. */
function texts(of: Json, key: string): readonly string[] {
  const value = of[key];
  return [value].flat().filter((each) => typeof each === "string");
}

/** Returns the scalar fields under their CIB attribute names. */
function fieldsOf(of: Json): Fields {
  return Object.fromEntries(
    Object.keys(of).map((key) => [key.replaceAll("_", "-"), textOf(of, key)]),
  );
}
