import type { XmlElement } from "../../core/xml/xml-element.ts";
import {
  CibBuilder,
  element,
  type ForeignCib,
  type SectionName,
  valueSet,
} from "../cib/cib-builder.ts";
import {
  type ConstraintReader,
  readPcsColocation,
  readPcsLocation,
  readPcsOrder,
  readPcsTicket,
} from "./pcs-constraints.ts";
import {
  headingOf,
  type PcsLine,
  pairsBelow,
  readPcsLines,
  readPcsPairs,
  restBelow,
} from "./pcs-lines.ts";
import { readPcsResource, readPcsValues } from "./pcs-resources.ts";
import { readPcsRule } from "./pcs-rules.ts";

const CONSTRAINTS: readonly (readonly [heading: RegExp, reader: ConstraintReader])[] = [
  [/^Location (Set )?Constraints$/, readPcsLocation],
  [/^Colocation (Set )?Constraints$/, readPcsColocation],
  [/^Order(ing)? (Set )?Constraints$/, readPcsOrder],
  [/^Ticket (Set )?Constraints$/, readPcsTicket],
];

/** `No defaults set`, `No alerts defined` … */
const NOTHING = /^No .* (set|defined|configured)$/;

export interface PcsConfig extends ForeignCib {
  /**
   * True if the output lists quorum options. They are imported from corosync.conf, with the
   * addresses.
   */
  readonly hasQuorum: boolean;
}

/** Converts the output of `pcs config` (pcs 0.9 and later) to a CIB. */
export function readPcsConfig(text: string): PcsConfig {
  const builder = new CibBuilder(text);
  const reader = new PcsReader(builder);
  for (const line of readPcsLines(text)) reader.section(line);
  reader.addNodes();
  return { ...builder.build(), hasQuorum: reader.hasQuorum };
}

class PcsReader {
  readonly #builder: CibBuilder;
  readonly #nodes = new Map<string, PcsLine>();
  readonly #attributes = new Map<string, XmlElement>();
  hasQuorum = false;

  constructor(builder: CibBuilder) {
    this.#builder = builder;
  }

  section(line: PcsLine): void {
    const heading = headingOf(line);
    const below = line.below.filter(({ text }) => !NOTHING.test(text));
    const constraint = CONSTRAINTS.find(([name]) => name.test(heading?.name ?? ""))?.[1];
    if (constraint !== undefined) this.#addConstraints(line, below, constraint);
    else if (!this.#addNamed(line, heading?.name ?? "", heading?.rest ?? "", below)) {
      this.#unknown(line);
    }
  }

  #addNamed(line: PcsLine, name: string, rest: string, below: readonly PcsLine[]): boolean {
    const builder = this.#builder;
    switch (name) {
      case "Cluster Name":
        if (rest !== "") this.#addOptions(line, [["cluster-name", rest]], "pcs-cluster-name");
        return true;
      case "Corosync Nodes":
      case "Pacemaker Nodes":
        for (const each of [{ ...line, text: rest }, ...below]) {
          for (const node of each.text.split(/\s+/)) if (node !== "") this.#nodes.set(node, each);
        }
        return true;
      case "Resources":
      case "Stonith Devices":
        for (const each of below) {
          const resource = readPcsResource(each, (unknown) => this.#unknown(unknown));
          if (resource !== undefined) builder.add("resources", resource);
        }
        return true;
      case "Fencing Levels":
        for (const each of below) this.#addLevels(each);
        return true;
      case "Resources Defaults":
      case "Operations Defaults":
        this.#addDefaults(name === "Resources Defaults" ? "rsc_defaults" : "op_defaults", below);
        return true;
      case "Cluster Properties":
        this.#addOptions(line, below.flatMap(optionsOf), rest === "" ? "pcs-options" : rest);
        return true;
      case "Alerts":
        for (const each of below) this.#addAlert(each);
        return true;
      case "Alert":
        this.#addAlert(line);
        return true;
      case "Tags":
        for (const each of below) {
          const members = each.below.map(({ text, offset }) => {
            return element("obj_ref", offset, { id: text });
          });
          builder.add("tags", element("tag", each.offset, { id: each.text }, members));
        }
        return true;
      case "Node Attributes":
        for (const each of below) {
          const node = headingOf(each);
          if (node === undefined) this.#unknown(each);
          else
            this.#attributes.set(
              node.name,
              readPcsValues(each, node.rest, "instance_attributes", `nodes-${node.name}`),
            );
        }
        return true;
      case "Quorum":
        this.hasQuorum = below.some((part) => part.below.length > 0);
        return true;
      default:
        return name === "" && /\bpcs\b.* config/.test(line.text);
    }
  }

  #addConstraints(line: PcsLine, below: readonly PcsLine[], read: ConstraintReader): void {
    const kind = (headingOf(line)?.name ?? "").toLowerCase().replace(/ (set )?constraints$/, "");
    for (const each of below) {
      const ownId = `${kind}-${this.#builder.of("constraints").length + 1}`;
      const found = read(each, ownId, (at, text) => this.#builder.note(at.offset, text));
      if (found.length === 0) this.#unknown(each);
      this.#builder.add("constraints", ...found);
    }
  }

  #addOptions({ offset }: PcsLine, values: Iterable<readonly [string, string]>, id: string): void {
    this.#builder.add("crm_config", valueSet("cluster_property_set", id, offset, values));
  }

  /**
   * Reads `Meta Attrs: ID score=10` with its values and rule. Older releases print only the values.
   */
  #addDefaults(section: SectionName, below: readonly PcsLine[]): void {
    const isPlain = (line: PcsLine) => !/^Meta Attr/.test(headingOf(line)?.name ?? "");
    const plain = below.filter(isPlain);
    const [first] = plain;
    if (first !== undefined) {
      const values = plain.flatMap(optionsOf);
      this.#builder.add(
        section,
        valueSet("meta_attributes", `${section}-pcs`, first.offset, values),
      );
    }
    for (const line of below.filter((each) => !isPlain(each))) {
      const [id = section, ...options] = (headingOf(line)?.rest ?? "").split(" ");
      const rules = line.below.filter((each) => /^Rule\b/.test(headingOf(each)?.name ?? ""));
      const known = rules.flatMap((rule) => readPcsRule(rule, `${id}-rule`) ?? []);
      if (known.length < rules.length) {
        this.#unknown(line);
        continue;
      }
      const values = valueSet("meta_attributes", id, line.offset, pairsBelow(line, ""));
      const { score } = Object.fromEntries(readPcsPairs(options.join(" ")));
      const attributes = score === undefined ? [] : ["score", score];
      this.#builder.add(section, {
        ...values,
        attributes: [...values.attributes, ...attributes],
        children: [...known, ...values.children],
      });
    }
  }

  /**
   * `Target (node): node1` or `Target (regexp): …`, with `Level 1: device device` below
   * (pcs/cli/stonith/levels/output.py); up to pcs 0.11 `Target: node1` and `Level 1 - device,device`.
   */
  #addLevels(line: PcsLine): void {
    const heading = headingOf(line);
    const [, name, value] = /^([^=\s]+)=(.*)$/.exec(heading?.rest ?? "") ?? [];
    const target =
      heading?.name === "Target (regexp)"
        ? { "target-pattern": heading.rest }
        : name === undefined
          ? { target: heading?.rest }
          : { "target-attribute": name, "target-value": value };
    for (const { text, offset } of line.below) {
      const [, index, devices = ""] = /^Level (\d+)(?: -|:) (.*)$/.exec(text) ?? [];
      const id = `fencing-${this.#builder.of("fencing-topology").length + 1}`;
      const fields = { id, index, devices: devices.split(/[\s,]+/).join(","), ...target };
      this.#builder.add("fencing-topology", element("fencing-level", offset, fields));
    }
  }

  /**
   * Reads `Alert: ID` with `Path:` below (pcs/cli/alert/output.py), or the older `Alert: ID
   * (path=…)`.
   */
  #addAlert(line: PcsLine): void {
    const [, id, path] = /^Alert: (\S+)(?: \(path=(.*)\))?$/.exec(line.text) ?? [];
    if (id === undefined) {
      this.#unknown(line);
      return;
    }
    const recipients = line.below.filter((each) => headingOf(each)?.name === "Recipients");
    const children = recipients
      .flatMap(({ below }) => below)
      .flatMap((each) => {
        const [, own, value] = /^Recipient: (\S+)(?: \(value=(.*)\))?$/.exec(each.text) ?? [];
        if (own === undefined) return [];
        const fields = { id: own, value: value ?? restBelow(each, "Value") };
        return element("recipient", each.offset, fields, alertValues(each, own));
      });
    const fields = { id, path: path ?? restBelow(line, "Path") };
    const parts = [...alertValues(line, id), ...selectionOf(line), ...children];
    this.#builder.add("alerts", element("alert", line.offset, fields, parts));
  }

  addNodes(): void {
    for (const [name, { offset }] of this.#nodes) {
      const attributes = this.#attributes.get(name);
      const fields = { id: name, uname: name };
      const children = attributes === undefined ? [] : [attributes];
      this.#builder.add("nodes", element("node", offset, fields, children));
    }
  }

  #unknown({ text, offset }: PcsLine): void {
    const short = text.length > 60 ? `${text.slice(0, 60)}…` : text;
    this.#builder.lose(offset, `${JSON.stringify(short)} is left out: write it by hand`);
  }
}

/** `name: value`, or `name=value` in newer releases. */
function optionsOf({ text }: PcsLine): readonly (readonly [string, string])[] {
  const [, name, value] = /^([\w-]+): (.*)$/.exec(text) ?? [];
  return name === undefined ? readPcsPairs(text) : [[name, value!]];
}

function alertValues(line: PcsLine, id: string): XmlElement[] {
  return line.below.flatMap((each) => {
    const heading = headingOf(each);
    if (heading === undefined) return [];
    const isMeta = /^Meta (options|Attributes)$/.test(heading.name);
    if (!isMeta && !/^(Options|Attributes)$/.test(heading.name)) return [];
    const kind = isMeta ? "meta_attributes" : "instance_attributes";
    return readPcsValues(each, heading.rest, kind, `${id}-${kind}`);
  });
}

function selectionOf(line: PcsLine): XmlElement[] {
  const receives = line.below.find((each) => headingOf(each)?.name === "Receives");
  if (receives === undefined) return [];
  const kinds = receives.below.map(({ text, offset }) => {
    const names = [...text.matchAll(/'([^']*)'/g)].map(([, name]) => {
      return element("attribute", offset, { id: name, name });
    });
    return element(`select_${/^\w+/.exec(text)?.[0]}`, offset, {}, names);
  });
  return [element("select", receives.offset, {}, kinds)];
}
