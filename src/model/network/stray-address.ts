/**
 * A managed address that is up on a node where the cluster does not run it. It is published as a
 * transient node attribute: `stray-address-vip` = `eth0/10.0.0.100/24`. Interface names cannot
 * contain a slash.
 */
export interface StrayAddress {
  readonly interface: string;
  readonly address: string;
}

/** The attribute of a resource, by its id in the definition. */
export function strayAddressName(resource: string): string {
  return `stray-address-${resource}`;
}

export function strayAddressText(stray: StrayAddress): string {
  return `${stray.interface}/${stray.address}`;
}

export function readStrayAddress(text: string | undefined): StrayAddress | undefined {
  const at = text?.indexOf("/") ?? -1;
  if (text === undefined || at < 1) return undefined;
  return { interface: text.slice(0, at), address: text.slice(at + 1) };
}
