import { isWritten } from "../../model/definition/resource-options.ts";
import type { AttributeSet } from "../../model/definition/rule.ts";
import { listedAddresses } from "../../model/definition/vip-addresses.ts";
import { formatIp, parseIpWithPrefix } from "../../model/network/ip-literal.ts";
import { readResource } from "../resources/resource-entry.ts";
import type { ResourceSource } from "../resources/resource-source.ts";
import type { LoadContext } from "../values/load-context.ts";
import { quote } from "../values/value-readers.ts";
import type { Span } from "../yaml/source-text.ts";
import { generatedEntry, generatedMap } from "../yaml/tree-building.ts";

/** The agent types that manage an address, given in the parameter `ip`. */
export const ADDRESS_AGENTS: readonly string[] = ["vip", "IPaddr2", "IPaddr"];

/** Finds the resource that holds a service's address, or generates one. */
export class ServiceAddresses {
  readonly #context: LoadContext;
  readonly #names: ReadonlyMap<string, ResourceSource>;
  readonly #byAddress = new Map<string, string>();
  /** The generated resources. */
  readonly added: ResourceSource[] = [];

  constructor(
    context: LoadContext,
    resources: readonly ResourceSource[],
    templates: readonly ResourceSource[],
  ) {
    this.#context = context;
    this.#names = new Map(resources.map((each) => [each.id, each]));
    const agents = new Map(templates.map((each) => [each.id, agentType(each)]));
    for (const source of resources) {
      if (source.kind !== "primitive") continue;
      const type = agentType(source) ?? agents.get(source.primitive.template ?? "");
      if (type === undefined || !ADDRESS_AGENTS.includes(type)) continue;
      for (const text of listedAddresses(source.params.get("ip")?.text ?? "")) {
        const found = parseIpWithPrefix(text);
        if (found !== undefined) this.#byAddress.set(formatIp(found.ip), source.id);
      }
    }
  }

  resourceOf(service: string, address: string, span: Span): string {
    const known = this.#byAddress.get(address);
    if (known !== undefined) return known;
    const id = `${service}-ip`;
    this.#byAddress.set(address, id);
    const other = this.#names.get(id);
    if (other !== undefined) {
      const message = `service ${service} needs a resource that holds ${address}, but the name ${quote(id)} is already taken`;
      const hint = `define one under another name: { agent: vip, params: { ip: ${address} } }`;
      this.#context.report.error("DUPLICATE_ID", span, message, hint);
      return id;
    }
    const vip = generatedMap({ agent: "vip", params: { ip: address } }, span);
    const made = readResource(this.#context, generatedEntry(id, vip, span));
    if (made !== undefined) this.added.push(made);
    return id;
  }
}

/**
 * Gives a generated address a stickiness of 1, unless the defaults set stickiness or failback. It
 * would otherwise move merely to balance resources, and lose its connections.
 */
export function withDefaultStickiness(
  source: ResourceSource,
  defaults: readonly AttributeSet[],
): ResourceSource {
  const hasDefault = isWritten(defaults, "resource-stickiness") || isWritten(defaults, "failback");
  if (hasDefault || source.kind !== "primitive") return source;
  const values = new Map([["resource-stickiness", "1"]]);
  const meta = [...source.primitive.meta, { id: `${source.id}-stays`, score: 0, values }];
  return { ...source, primitive: { ...source.primitive, meta } };
}

function agentType(source: ResourceSource): string | undefined {
  return source.kind === "primitive" ? source.primitive.agent?.type : undefined;
}
