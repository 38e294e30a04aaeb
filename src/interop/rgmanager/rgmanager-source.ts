import { attribute, attributeMap, children, type XmlElement } from "../../core/xml/xml-element.ts";
import { CibBuilder } from "../cib/cib-builder.ts";

/** Attributes, as `element.attribute`, that do not affect the behaviour of the cluster. */
const WITHOUT_EFFECT = /^(cluster\.(config_version|alias)|rm\.log_\w+|ip\.family|.*\.xmlns.*)$/;

const ADVICE: ReadonlyMap<string, string> = new Map([
  ...["failoverdomain", "ip", "fs", "netfs", "script"].map(
    (name) => [name, "no service uses it"] as const,
  ),
  ["fencedevice", "no node uses it"],
  ["quorumd", "use a tie-breaker: quorum: { disk: PATH }"],
  ["vm", "add a resource with the agent ocf:heartbeat:VirtualDomain"],
  ["altname", "give each node a second --address"],
  ["exclusive", "add a colocation constraint with the score -INFINITY"],
  ["depend", "add an order constraint"],
  ["self_fence", "a node is fenced if a stop fails and fencing is enabled"],
]);

/** A resource, and two kinds of constraint. */
const LOSSES = new Set(["vm", "exclusive", "depend"]);

/** Reads a cluster.conf and records what was read, so that everything else can be reported. */
export class RgmanagerSource {
  readonly builder: CibBuilder;
  readonly #read = new Map<XmlElement, Set<string>>();
  readonly #ids = new Set<string>();

  constructor(text: string) {
    this.builder = new CibBuilder(text);
  }

  /** Returns the descendants along a path of element names. */
  elements(parent: XmlElement, ...path: readonly string[]): readonly XmlElement[] {
    this.#namesRead(parent);
    const [name, ...rest] = path;
    if (name === undefined) return [parent];
    return children(parent, name).flatMap((each) => this.elements(each, ...rest));
  }

  value(owner: XmlElement, name: string): string | undefined {
    this.#namesRead(owner).add(name);
    return attribute(owner, name) || undefined;
  }

  flag(owner: XmlElement, name: string): boolean | undefined {
    const value = this.value(owner, name);
    return value === undefined ? undefined : /^(1|yes|on|true)$/i.test(value);
  }

  values(owner: XmlElement): Map<string, string> {
    const all = attributeMap(owner);
    for (const name of all.keys()) this.value(owner, name);
    return all;
  }

  /** Returns an unused resource name. In cluster.conf, names are unique only within one type. */
  newId(wanted: string): string {
    const base = wanted.replace(/[^\w.-]+/g, "_").replace(/^(?![a-z_])/i, "_");
    let id = base;
    for (let n = 2; this.#ids.has(id); n++) id = `${base}-${n}`;
    this.#ids.add(id);
    return id;
  }

  /** Reports the elements and attributes that were not read. */
  reportRest(owner: XmlElement): void {
    const read = this.#read.get(owner);
    const name = attribute(owner, "name") ?? attribute(owner, "ref") ?? attribute(owner, "address");
    const label = `<${owner.name}>${name === undefined ? "" : ` ${name}`}`;
    const note = (subject: string, key: string) => {
      const why = ADVICE.get(key) ?? "it is not converted";
      this.builder[LOSSES.has(key) ? "lose" : "note"](
        owner.offset,
        `${subject} is left out: ${why}`,
      );
    };
    if (read === undefined) {
      if (owner.attributes.length + owner.children.length > 0) note(label, owner.name);
    }
    for (const [key, value] of read === undefined ? [] : attributeMap(owner)) {
      const isOff =
        value === "0" && /^(exclusive|self_fence|nfslock|clean_start|post_fail_delay)$/.test(key);
      if (read?.has(key) || isOff || WITHOUT_EFFECT.test(`${owner.name}.${key}`)) continue;
      note(`${key} of ${label}`, key);
    }
    for (const each of owner.children) this.reportRest(each);
  }

  #namesRead(owner: XmlElement): Set<string> {
    const names = this.#read.get(owner) ?? new Set();
    this.#read.set(owner, names);
    return names;
  }
}
