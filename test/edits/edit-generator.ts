import { parse } from "yaml";
import { loadDefinition } from "../../src/config/load-definition.ts";
import type { Random } from "../../src/core/random.ts";
import { oneOf } from "../operator/outage-events.ts";
import {
  type Draft,
  detach,
  draftText,
  dropUndeclaredMounts,
  familyOf,
  primitivesOf,
  removeEntry,
  type Tree,
  topLevel,
  WRITER_AGENT,
} from "./draft.ts";
import { changeSetting, mistypeSetting, unsetSetting } from "./schema-edits.ts";

export interface Edit {
  /** Each begins with the kind of the change. */
  readonly changes: readonly string[];
  readonly text: string;
  /** The version to which `config rollback` returns. */
  readonly version?: number;
}

/** Changes the draft and names the place, or returns undefined if there is no such place. */
type Change = (draft: Draft) => string | undefined;

const MAX_PRIMITIVES = 7;

/** Draws edits that the loader accepts. Resources use the agent `writer-agent`. */
export class EditGenerator {
  readonly #random: Random;
  #serial = 0;
  readonly #changes: readonly (readonly [kind: string, weight: number, change: Change])[] = [
    ["add", 3, (draft) => this.#add(draft)],
    ["remove", 2, (draft) => this.#remove(draft)],
    ["rename", 3, (draft) => this.#rename(draft)],
    ["regroup", 2, (draft) => this.#regroup(draft)],
    ["clone", 1, (draft) => this.#clone(draft, this.#pick(topLevel(draft)))],
    ["dissolve", 1, (draft) => this.#dissolve(draft)],
    ["reconfigure", 1, (draft) => this.#reconfigure(draft)],
    ["constrain", 2, (draft) => this.#constrain(draft)],
    ["extend", 1, (draft) => this.#extend(draft)],
    ["role", 1, (draft) => this.#switchRole(draft)],
    ["node", 1, (draft) => this.#switchSpareNode(draft)],
    ["template", 1, (draft) => this.#switchTemplate(draft)],
    ["mistype", 1, (draft) => this.#mistype(draft, this.#pick(primitivesOf(draft)))],
    ["mistype-new", 1, (draft) => this.#mistype(draft, this.#addPrimitive(draft))],
    ["mistype-setting", 1, (draft) => mistypeSetting(draft, this.#random)],
    ["set", 14, (draft) => changeSetting(draft, this.#random)],
    ["unset", 1, (draft) => unsetSetting(draft, this.#random)],
  ];

  constructor(random: Random) {
    this.#random = random;
  }

  /** Adds the first resources to a definition without any. */
  populate(text: string): string {
    const draft: Draft = { ...parse(text), resources: {} };
    this.#addGroup(draft);
    this.#addPrimitive(draft);
    this.#add(draft);
    return draftText(draft);
  }

  /** One edit in four consists of several changes. */
  draw(before: string): Edit {
    const weighted = this.#changes.flatMap((each) => Array.from({ length: each[1] }, () => each));
    const wanted = this.#pick([1, 1, 1, 1, 1, 1, 2, 3]);
    let edit: Edit = { changes: [], text: before };
    let accepted: Draft = parse(before);
    while (edit.changes.length < wanted) {
      const draft = structuredClone(accepted);
      const [kind, , change] = this.#pick(weighted);
      const place = change(draft);
      if (place === undefined || primitivesOf(draft).length === 0) continue;
      dropUndeclaredMounts(draft);
      const text = draftText(draft);
      if (text === edit.text || loadDefinition(text).definition === undefined) continue;
      edit = { changes: [...edit.changes, `${kind} ${place}`], text };
      accepted = draft;
    }
    return edit;
  }

  #pick<T>(choices: readonly T[]): T {
    return oneOf(choices, this.#random);
  }

  #newName(prefix: string): string {
    return `${prefix}${++this.#serial}`;
  }

  #add(draft: Draft): string | undefined {
    if (primitivesOf(draft).length >= MAX_PRIMITIVES) return undefined;
    const name = this.#random.below(3) === 0 ? this.#addGroup(draft) : this.#addPrimitive(draft);
    return this.#random.below(3) === 0 ? this.#clone(draft, name) : name;
  }

  #addPrimitive(draft: Draft, more: Readonly<Record<string, string>> = {}): string {
    const name = this.#newName("r");
    const params = {
      volume: `v${this.#serial}`,
      found_by: this.#pick(["name", "volume"]),
      ...more,
    };
    const operations = { [this.#pick(["start", "stop"])]: { timeout: "20s" } };
    draft.resources[name] = { agent: WRITER_AGENT, params, ...this.#pick([{}, { operations }]) };
    return name;
  }

  #addGroup(draft: Draft): string {
    const mount = this.#addPrimitive(draft);
    const service = this.#addPrimitive(draft, { mount: `v${this.#serial}` });
    const name = this.#newName("g");
    draft.resources[name] = { group: [mount, service] };
    return name;
  }

  #clone(draft: Draft, child: string): string {
    const name = this.#newName("c");
    const meta = this.#pick([{}, { "clone-max": 2 }, { promotable: true }, { promotable: true }]);
    draft.resources[name] = { clone: child, meta };
    return name;
  }

  #remove(draft: Draft): string {
    const name = this.#pick(Object.keys(draft.resources));
    for (const member of familyOf(draft, name)) removeEntry(draft, member);
    return name;
  }

  #dissolve(draft: Draft): string | undefined {
    const name = this.#pick(topLevel(draft));
    if (primitivesOf(draft).includes(name)) return undefined;
    removeEntry(draft, name);
    return name;
  }

  /** Renames a resource or its whole family, or lets two resources trade names. */
  #rename(draft: Draft): string {
    const name = this.#pick(Object.keys(draft.resources));
    const other = this.#pick(primitivesOf(draft));
    const fresh = familyOf(draft, name).map((old) => [old, this.#newName(old[0]!)] as const);
    const swap = [
      [name, other],
      [other, name],
    ] as const;
    const single = fresh.slice(0, 1);
    const names = new Map(
      this.#pick<Iterable<readonly [string, string]>>([single, single, single, fresh, fresh, swap]),
    );
    const renamed = JSON.stringify(draft).replace(/(?<=")\w+/g, (old) => names.get(old) ?? old);
    Object.assign(draft, JSON.parse(renamed));
    return [...names].map((pair) => pair.join(" to ")).join(", ");
  }

  /** Moves a primitive into a group, within its group, or out of it. */
  #regroup(draft: Draft): string {
    const name = this.#pick(primitivesOf(draft));
    detach(draft, name);
    const other = this.#pick(Object.keys(draft.resources));
    const { group } = draft.resources[other]!;
    if (group !== undefined) group.splice(this.#random.below(group.length + 1), 0, name);
    else if (topLevel(draft).includes(other) && other !== name) {
      draft.resources[this.#newName("g")] = { group: [other, name] };
    }
    return name;
  }

  #reconfigure(draft: Draft): string {
    const name = this.#pick(primitivesOf(draft));
    const resource = draft.resources[name]!;
    resource.params = { ...resource.params, [this.#pick(["volume", "label"])]: this.#newName("v") };
    return name;
  }

  #mistype(draft: Draft, name: string): string {
    const resource = draft.resources[name]!;
    const { volume = "", ...rest } = resource.params ?? {};
    const mistakes = [
      { agent: "ocf:paceline:wirter" },
      { params: { ...rest, volmue: volume } },
      { params: { ...rest, volume, device: "eht0" } },
    ];
    Object.assign(resource, this.#pick(mistakes));
    return name;
  }

  #constrain(draft: Draft): string {
    const [resource, other] = [this.#pick(topLevel(draft)), this.#pick(topLevel(draft))];
    const score = this.#pick(["INFINITY", 100, "-INFINITY"]);
    const [kind, constraint] = this.#pick<[string, Tree]>([
      ["location", { resource, node: this.#pick(Object.keys(draft.nodes)), score }],
      ["colocation", { resource, with: other, score }],
      ["order", { sets: [{ members: [other, resource] }] }],
      ["ticket", { ticket: "never-granted", resource }],
      // biome-ignore lint/suspicious/noThenProperty: a key of the definition
      ["order", { first: other, then: resource }],
    ]);
    draft.constraints ??= {};
    draft.constraints[kind] = [...(draft.constraints[kind] ?? []), constraint];
    return resource;
  }

  /** Adds or removes a section whose entries have required keys. The schema supplies their other settings. */
  #extend(draft: Draft): string {
    const [section, entries] = this.#pick<[string, Tree]>([
      ["tags", { tagged: [this.#pick(topLevel(draft))] }],
      ["checks", { healthy: { command: "/bin/true" } }],
      ["alerts", { pager: { command: "/bin/true" } }],
      ["services", { www: { listen: "10.77.0.100:80", servers: ["10.77.0.250"] } }],
    ]);
    if (section in draft) delete draft[section];
    else draft[section] = entries;
    return section;
  }

  /** Adds or removes a node whose machine is not installed yet. */
  #switchSpareNode({ nodes }: Draft): string {
    const addresses = Object.values(nodes)[0]!["addresses"] as string[];
    if ("spare" in nodes) delete nodes["spare"];
    else nodes["spare"] = { addresses: addresses.map((each) => each.replace(/\d+$/, "99")) };
    return "spare";
  }

  /** Moves a primitive's agent into a shared template, or back. */
  #switchTemplate(draft: Draft): string {
    const name = this.#pick(primitivesOf(draft));
    const { agent, template: _, ...rest } = draft.resources[name]!;
    draft.templates ??= { common: { agent: WRITER_AGENT } };
    draft.resources[name] = {
      ...(agent ? { template: "common" } : { agent: WRITER_AGENT }),
      ...rest,
    };
    return name;
  }

  #switchRole({ nodes }: Draft): string {
    const name = this.#pick(Object.keys(nodes));
    nodes[name]!["role"] = nodes[name]!["role"] === "witness" ? "full" : "witness";
    return name;
  }
}
