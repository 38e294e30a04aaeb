import { isLinkLocal, listedAddresses } from "../../model/definition/vip-addresses.ts";
import { canonicalIp, parseIpWithPrefix } from "../../model/network/ip-literal.ts";
import { InheritedParams, type ParamValue } from "../resources/inherited-params.ts";
import type { PrimitiveSource, ResourceSource } from "../resources/resource-source.ts";
import type { NodeSource } from "../sections/nodes-section.ts";
import { ADDRESS_AGENTS } from "../services/service-addresses.ts";
import type { ServicesSource } from "../services/services-section.ts";
import type { LoadContext } from "../values/load-context.ts";

interface AddressSections {
  readonly nodes: readonly NodeSource[];
  /** Includes the resources generated for services. */
  readonly resources: readonly ResourceSource[];
  readonly templates: readonly ResourceSource[];
  readonly services: ServicesSource;
}

/** A node or a resource that has an address. */
interface Holder {
  /** The holder's name in messages. */
  readonly label: string;
  /** The interface of a link-local address, where it is known. */
  readonly link: string | undefined;
  /** True if the resource was generated for a service. */
  readonly isImplicit: boolean;
}

interface Claim extends Holder {
  readonly source: PrimitiveSource;
  /** The canonical form, without the interface. */
  readonly address: string;
  readonly written: string;
  readonly param: ParamValue;
}

/**
 * Warns of an address that is held twice, where a resource inherits it or its agent. `checkResources` refuses
 * the other duplicates; these have to load, because stored definitions and neighbouring releases may have them.
 */
export function checkInheritedAddresses(context: LoadContext, sections: AddressSections): void {
  const holders = new Map<string, Holder[]>();
  const hold = (address: string, holder: Holder): void => {
    const known = holders.get(address);
    if (known === undefined) holders.set(address, [holder]);
    else known.push(holder);
  };
  for (const { name, addresses } of sections.nodes) {
    for (const { zone, ...ip } of addresses.map((each) => each.ip)) {
      hold(canonicalIp(ip), { label: `node ${name}`, link: zone, isImplicit: false });
    }
  }
  const params = new InheritedParams(sections.resources, sections.templates);
  const made = servicesByResource(sections.services);
  const claims = sections.resources.flatMap((source) =>
    source.kind === "primitive" ? claimsOf(source, params, made.get(source.id)) : [],
  );
  for (const claim of claims) if (!isInherited(claim)) hold(claim.address, claim);
  for (const claim of claims.filter(isInherited)) {
    const other = holders.get(claim.address)?.find((each) => mayShareLink(each, claim));
    if (other !== undefined) warn(context, claim, other);
    hold(claim.address, claim);
  }
}

/** Maps each generated resource to the name of its service. */
function servicesByResource({ services, resources }: ServicesSource): Map<string, string> {
  const made = new Set(resources.map(({ id }) => id));
  const served = services.filter(({ resource }) => made.has(resource));
  return new Map(served.toReversed().map(({ resource, name }) => [resource, name]));
}

/** Returns the distinct addresses of a resource. */
function claimsOf(
  source: PrimitiveSource,
  params: InheritedParams,
  service: string | undefined,
): Claim[] {
  if (!ADDRESS_AGENTS.includes(params.agentOf(source)?.type ?? "")) return [];
  const nic = params.valuesOf(source, "nic")[0]?.text || undefined;
  const isImplicit = service !== undefined;
  const claims = new Map<string, Claim>();
  for (const param of params.valuesOf(source, "ip")) {
    const label = `resource ${nameOf(source, param)}${isImplicit ? `, which is generated for service ${service}` : ""}`;
    for (const written of listedAddresses(param.text)) {
      const parsed = parseIpWithPrefix(written);
      if (parsed === undefined) continue;
      const { zone, ...ip } = parsed.ip;
      const address = canonicalIp(ip);
      const link = isLinkLocal(written) ? (nic ?? zone) : undefined;
      if (claims.has(address)) continue;
      claims.set(address, { label, link, isImplicit, source, address, written, param });
    }
  }
  return [...claims.values()];
}

function isInherited({ source, param }: Claim): boolean {
  return param.from !== undefined || source.primitive.template !== undefined;
}

function mayShareLink(a: Holder, b: Holder): boolean {
  return a.link === undefined || b.link === undefined || a.link === b.link;
}

function nameOf({ id }: PrimitiveSource, { from }: ParamValue): string {
  return from === undefined ? id : `${id} (from ${from})`;
}

function warn(context: LoadContext, { source, written, param }: Claim, other: Holder): void {
  const { id, span } = source;
  const message = `the address ${written} of ${nameOf(source, param)} is already used by ${other.label}`;
  const hint = other.isImplicit
    ? `write it in ${id} itself, so that the service uses ${id}: params: { ip: ${JSON.stringify(param.text)} }`
    : `give ${id} an address that is not in use: params: { ip: … }`;
  context.report.warning("DUPLICATE_ADDRESS", span, message, hint);
}
