import { ensureMap, listOf, mapOf } from "../../../config/edit/plain-edits.ts";
import type { Plain, PlainMap } from "../../../config/write/flow-text.ts";
import type { XmlElement } from "../../../core/xml/xml-element.ts";
import { isIp } from "../../../model/network/ip-literal.ts";
import { CibBuilder, element, type ForeignCib, givenValues } from "../../cib/cib-builder.ts";
import { nodesIn } from "../../cib/named-nodes.ts";
import type { CorosyncCluster } from "../../corosync/corosync-conf.ts";
import { writtenConstraints } from "../interpreter/constraint-edits.ts";
import type { EditTarget } from "../interpreter/edit-target.ts";
import { topologyIn } from "../interpreter/level-edits.ts";
import { type PcsArguments, pairsOf, partsOf, refuse } from "../interpreter/pcs-arguments.ts";
import { writtenResource } from "../interpreter/written-resources.ts";
import {
  constraintElement,
  type EntryOrigin,
  levelElements,
  pairsIn,
  resourceElements,
} from "./pcs-elements.ts";

export interface PcsCommands extends ForeignCib {
  /** Present if the commands include `pcs cluster setup`. */
  readonly corosync?: CorosyncCluster;
  /** Without that command, the nodes are only those that other commands mention. */
  readonly mayLackNodes: boolean;
}

/** The configuration that a sequence of pcs commands builds. */
export class PcsClusterState implements EditTarget {
  readonly builder: CibBuilder;
  readonly values: PlainMap = {};
  /** The position of the current command. */
  offset = 0;
  readonly #origins = new Map<unknown, EntryOrigin>();
  readonly #nodes = ensureMap(this.values, "nodes");
  #name: string | undefined;

  constructor(text: string) {
    this.builder = new CibBuilder(text);
  }

  save(): void {
    // There is no text to keep in step.
  }

  note(text: string): void {
    this.builder.note(this.offset, text);
  }

  agentName(given: string): string {
    return given.replace("::", ":");
  }

  onEntry(entry: Plain, element?: XmlElement): void {
    const { agent, operations } = mapOf(entry);
    const hasDefaultMonitors =
      agent !== undefined && listOf(operations).every((each) => mapOf(each)["name"] !== "monitor");
    this.#origins.set(entry, { offset: this.offset, element, hasDefaultMonitors });
  }

  onNode(name: string): void {
    if (this.#name === undefined) this.#addNode(name);
  }

  dropDefaultMonitors(id: string): void {
    this.#origins.get(writtenResource(this, id))!.hasDefaultMonitors = false;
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
      this.#addNode(names[0]!)["addresses"] = (given.length > 0 ? given : names).filter(isIp);
    }
  }

  build(): PcsCommands {
    const { builder, values } = this;
    const origins = this.#origins;
    builder.add("resources", ...resourceElements(mapOf(values["resources"]), origins));
    for (const { entry } of writtenConstraints(this))
      builder.add("constraints", constraintElement(entry, origins));
    builder.add("fencing-topology", ...levelElements(topologyIn(values), origins));
    builder.add(
      "crm_config",
      ...givenValues(
        "cluster_property_set",
        "cib-bootstrap-options",
        0,
        pairsIn(values["properties"]),
      ),
    );
    for (const [section, key] of [
      ["rsc_defaults", "resource"],
      ["op_defaults", "operation"],
    ] as const) {
      builder.add(
        section,
        ...givenValues(
          "meta_attributes",
          `${section}-options`,
          0,
          pairsIn(mapOf(values["defaults"])[key]),
        ),
      );
    }
    const name = this.#name;
    if (name === undefined) for (const each of nodesIn(builder.build().cib)) this.#addNode(each);
    for (const [id, entry] of Object.entries(this.#nodes)) {
      const { attributes, utilization } = mapOf(entry);
      builder.add(
        "nodes",
        element("node", 0, { id, uname: id }, [
          ...givenValues("instance_attributes", `nodes-${id}`, 0, pairsIn(attributes)),
          ...givenValues("utilization", `nodes-${id}-utilization`, 0, pairsIn(utilization)),
        ]),
      );
    }
    if (name === undefined) return { ...builder.build(), mayLackNodes: true };
    const nodes = Object.entries(this.#nodes).map(([node, entry]) => ({
      name: node,
      addresses: listOf(mapOf(entry)["addresses"]).map(String),
      votes: 1,
    }));
    // These are the defaults of `pcs cluster setup`.
    const quorum = nodes.length === 2 ? { "two-node": "true" } : {};
    const messaging = { transport: "unicast" };
    const corosync = { name, nodes, quorum, messaging, members: [], properties: {}, notes: [] };
    return { ...builder.build(), corosync, mayLackNodes: false };
  }

  #addNode(name: string): PlainMap {
    return ensureMap(this.#nodes, name);
  }
}
