import {
  attribute,
  descendants,
  withAttribute,
  type XmlElement,
} from "../../core/xml/xml-element.ts";
import { parseHostMap } from "../../model/definition/host-map.ts";
import { isIp } from "../../model/network/ip-literal.ts";
import { CibBuilder, element, type ForeignCib, givenValues } from "../cib/cib-builder.ts";
import type { CorosyncCluster } from "../corosync/corosync-conf.ts";
import { type PcsArguments, pairsOf, partsOf, refuse, type Values } from "./pcs-arguments.ts";
import { PcsResources } from "./pcs-resource-commands.ts";

export interface PcsCommands extends ForeignCib {
  /** Present if the commands include `pcs cluster setup`. */
  readonly corosync?: CorosyncCluster;
  /** Without that command, the nodes are only those that other commands mention. */
  readonly mayLackNodes: boolean;
}

interface PcsNode {
  readonly attributes: Values;
  readonly utilization: Values;
  addresses: readonly string[];
}

/** The configuration that a sequence of pcs commands builds. */
export class PcsClusterState {
  readonly builder: CibBuilder;
  readonly resources = new PcsResources();
  readonly properties: Values = {};
  readonly defaults: Record<"rsc_defaults" | "op_defaults", Values> = {
    rsc_defaults: {},
    op_defaults: {},
  };
  readonly constraints = new Map<string, XmlElement>();
  readonly #nodes = new Map<string, PcsNode>();
  #name: string | undefined;

  constructor(text: string) {
    this.builder = new CibBuilder(text);
  }

  node(name: string): PcsNode {
    if (this.#name !== undefined && !this.#nodes.has(name))
      refuse(`the cluster has no node ${name}`);
    return this.#addNode(name);
  }

  /** `NAME NODE [addr=ADDRESS …] …`, or `--name NAME NODE[,ADDRESS] …` of pcs 0.9. */
  setup({ words, options, offset }: PcsArguments): void {
    if (this.#name !== undefined) refuse("an earlier command sets up the cluster");
    const [first, ...others] = partsOf(words, /^(transport|totem|quorum)$/);
    const own = first![1];
    const name = options.get("name") ?? own.shift();
    this.addNodes(own);
    this.#name = name;
    for (const [keyword] of others) {
      this.builder.note(
        offset,
        `the ${keyword} options are left out: pass the corosync.conf with --corosync`,
      );
    }
  }

  addNodes(words: readonly string[]): void {
    for (const [node, pairs] of partsOf(words, /^[^=]+$/).slice(1)) {
      const names = node.split(",");
      const given = pairs.flatMap((pair) => pairsOf([pair])["addr"] ?? []);
      this.#addNode(names[0]!).addresses = (given.length > 0 ? given : names).filter(isIp);
    }
  }

  /** Like pcs, ignores a constraint that exists already, and numbers a repeated id. */
  addConstraints(added: readonly XmlElement[]): void {
    const place = (each: XmlElement) =>
      ["rsc", "rsc-pattern", "node"].map((name) => attribute(each, name)).join();
    for (const each of added) {
      const wanted = attribute(each, "id") ?? "";
      for (const [id, old] of this.constraints) {
        // A new score for a resource and a node replaces the old one.
        const isReplaced = attribute(each, "node") !== undefined && place(old) === place(each);
        const isSame =
          each.children.length === 0 && old.attributes.join() === each.attributes.join();
        if (isReplaced || isSame) this.constraints.delete(id);
      }
      let id = wanted;
      for (let n = 1; this.constraints.has(id); n++) id = `${wanted}-${n}`;
      this.constraints.set(id, renamed(each, wanted, id));
    }
  }

  /** Runs a change, then drops the references to the resources that it removed. */
  removing(change: () => void): void {
    const known = [...this.constraints.values()]
      .flatMap(namesIn)
      .filter((id) => this.resources.has(id));
    change();
    const isGone = (id = "") => known.includes(id) && !this.resources.has(id);
    for (const [id, old] of this.constraints) {
      if (!namesIn(old).some((name) => isGone(name))) continue;
      const children = old.children
        .map((set) => ({
          ...set,
          children: set.children.filter((each) => !isGone(attribute(each, "id"))),
        }))
        .filter((set) => set.name === "resource_set" && set.children.length > 0);
      if (children.length === 0) this.constraints.delete(id);
      else this.constraints.set(id, { ...old, children });
    }
  }

  build(): PcsCommands {
    const { builder } = this;
    builder.add("resources", ...this.resources.elements());
    builder.add("constraints", ...this.constraints.values());
    builder.add(
      "crm_config",
      ...givenValues("cluster_property_set", "cib-bootstrap-options", 0, this.properties),
    );
    for (const section of ["rsc_defaults", "op_defaults"] as const) {
      builder.add(
        section,
        ...givenValues("meta_attributes", `${section}-options`, 0, this.defaults[section]),
      );
    }
    const name = this.#name;
    if (name === undefined) for (const each of nodesIn(builder.build().cib)) this.#addNode(each);
    for (const [id, { attributes, utilization }] of this.#nodes) {
      builder.add(
        "nodes",
        element("node", 0, { id, uname: id }, [
          ...givenValues("instance_attributes", `nodes-${id}`, 0, attributes),
          ...givenValues("utilization", `nodes-${id}-utilization`, 0, utilization),
        ]),
      );
    }
    if (name === undefined) return { ...builder.build(), mayLackNodes: true };
    const nodes = [...this.#nodes].map(([node, { addresses }]) => ({
      name: node,
      addresses,
      votes: 1,
    }));
    // These are the defaults of `pcs cluster setup`.
    const quorum = nodes.length === 2 ? { "two-node": "true" } : {};
    const messaging = { transport: "unicast" };
    const corosync = { name, nodes, quorum, messaging, members: [], properties: {}, notes: [] };
    return { ...builder.build(), corosync, mayLackNodes: false };
  }

  #addNode(name: string): PcsNode {
    const node = this.#nodes.get(name) ?? { attributes: {}, utilization: {}, addresses: [] };
    this.#nodes.set(name, node);
    return node;
  }
}

/** Changes the id of a constraint, and the ids that its rules and sets derive from it. */
function renamed(part: XmlElement, from: string, to: string): XmlElement {
  const id = attribute(part, "id") ?? "";
  if (part.name === "resource_ref" || !id.startsWith(from)) return part;
  const children = part.children.map((each) => renamed(each, from, to));
  return { ...withAttribute(part, "id", to + id.slice(from.length)), children };
}

function namesIn(constraint: XmlElement): string[] {
  return [...descendants(constraint)].flatMap((each) => {
    const fields = each.name === "resource_ref" ? ["id"] : ["rsc", "with-rsc", "first", "then"];
    return fields.flatMap((name) => attribute(each, name) ?? []);
  });
}

/** Returns the nodes that constraints, fencing levels and fence devices name. */
function nodesIn(cib: XmlElement): string[] {
  return [...descendants(cib)].flatMap((each) => {
    const name = attribute(each, "name");
    if (name !== "pcmk_host_list" && name !== "pcmk_host_map") {
      return attribute(each, "node") ?? attribute(each, "target") ?? [];
    }
    const value = attribute(each, "value") ?? "";
    if (name === "pcmk_host_list") return value.match(/[^\s,;]+/g) ?? [];
    return parseHostMap(value).map(({ node }) => node);
  });
}
