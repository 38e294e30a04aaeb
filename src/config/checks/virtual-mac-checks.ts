import { InheritedParams } from "../resources/inherited-params.ts";
import type { ResourceSource } from "../resources/resource-source.ts";
import type { LoadContext } from "../values/load-context.ts";

/** A virtual MAC address needs a parent interface, and can be in only one place on its network. */
export function checkVirtualMacs(
  { report }: LoadContext,
  { resources, templates }: Readonly<Record<"resources" | "templates", readonly ResourceSource[]>>,
): void {
  const params = new InheritedParams(resources, templates);
  const owners = new Map<string, string>();
  for (const source of params.usersOf("vip")) {
    const mac = params.valuesOf(source, "virtual_mac")[0]?.text.toLowerCase();
    if (!mac) continue;
    const { id } = source;
    const span = source.params.get("virtual_mac")?.span ?? source.span;
    const nic = params.valuesOf(source, "nic")[0]?.text.split(":")[0];
    const owner = owners.get(`${nic} ${mac}`);
    owners.set(`${nic} ${mac}`, owner ?? id);
    if (!nic) {
      const message = `${id} has a virtual_mac but no nic`;
      report.mistake("MISSING_KEY", span, message, "name the interface, such as nic: eth0");
    } else if (owner !== undefined) {
      const message = `the virtual_mac of ${id} is already used by ${owner} on ${nic}`;
      const hint = `choose another one, or list all addresses in the ip of ${owner}`;
      report.mistake("DUPLICATE_ADDRESS", span, message, hint);
    } else if (isCloned(id, resources)) {
      const message = `${id} is cloned, so several nodes would use its virtual_mac`;
      report.mistake("BAD_PARAM", span, message, "remove virtual_mac or the clone");
    }
  }
}

function isCloned(id: string, resources: readonly ResourceSource[]): boolean {
  const group = resources.find(
    (each) => each.kind === "group" && each.members.some(({ text }) => text === id),
  );
  return resources.some((each) => each.kind === "clone" && each.child?.text === (group?.id ?? id));
}
