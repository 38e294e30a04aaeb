import { listedAddresses } from "../../model/definition/vip-addresses.ts";
import type { ResourceSource } from "../resources/resource-source.ts";
import type { LoadContext } from "../values/load-context.ts";

/** With this many single-address resources, a failover takes more than a second. */
const MANY = 50;

/** Warns of many addresses that could be one resource, and so move together. */
export function checkAddressCount(context: LoadContext, sources: readonly ResourceSource[]): void {
  const groupOf = new Map<string, string>();
  for (const each of sources) {
    if (each.kind !== "group") continue;
    for (const { text } of each.members) groupOf.set(text, each.id);
  }
  const alike = new Map<string | undefined, ResourceSource[]>();
  for (const source of sources) {
    if (source.kind !== "primitive" || source.primitive.agent?.type !== "vip") continue;
    if (listedAddresses(source.params.get("ip")?.text ?? "").length !== 1) continue;
    const group = groupOf.get(source.id);
    alike.set(group, [...(alike.get(group) ?? []), source]);
  }
  for (const [group, vips] of alike) {
    if (vips.length < MANY) continue;
    const where = group === undefined ? "" : ` of group ${group}`;
    const message = `${vips.length} resources${where} have one address each, so their addresses move one after the other`;
    const hint = "write all addresses in one vip: ip: [10.0.0.100/24, 10.0.0.101/24]";
    context.report.warning("MANY_ADDRESSES", vips[0]!.span, message, hint);
  }
}
