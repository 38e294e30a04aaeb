/**
 * The reason why a node cannot serve an address. It is published as one transient node attribute
 * per address, which older daemons pass on: `interface-fault-vip` = `no-carrier:eth0`.
 */
export type InterfaceFault =
  | {
      /** `unsteady`: the link is up now, but has been flapping. */
      readonly code: "no-carrier" | "down" | "missing" | "unsteady";
      readonly interface: string;
    }
  /** No interface has a route to the address. */
  | { readonly code: "no-route" };

const PREFIX = "interface-fault-";

/** The attribute of a resource, by its id in the definition. */
export function interfaceFaultName(resource: string): string {
  return `${PREFIX}${resource}`;
}

/** The resource that an attribute is about; undefined if it is another kind of attribute. */
export function interfaceFaultResource(attribute: string): string | undefined {
  return attribute.startsWith(PREFIX) ? attribute.slice(PREFIX.length) : undefined;
}

export function interfaceFaultText(fault: InterfaceFault): string {
  return fault.code === "no-route" ? fault.code : `${fault.code}:${fault.interface}`;
}

export function readInterfaceFault(text: string | undefined): InterfaceFault | undefined {
  const [code, name] = text?.split(":") ?? [];
  if (code === "no-route") return { code };
  if (name === undefined || !isInterfaceCode(code)) return undefined;
  return { code, interface: name };
}

/** Describes the fault as a clause. */
export function interfaceFaultWords(fault: InterfaceFault): string {
  if (fault.code === "no-route") return "no interface has a route to it";
  return `interface ${fault.interface} ${INTERFACE_WORDS[fault.code]}`;
}

const INTERFACE_WORDS = {
  "no-carrier": "has no carrier",
  down: "is down",
  missing: "does not exist",
  unsteady: "keeps losing its carrier",
} as const;

function isInterfaceCode(code: string | undefined): code is keyof typeof INTERFACE_WORDS {
  return code !== undefined && Object.hasOwn(INTERFACE_WORDS, code);
}
