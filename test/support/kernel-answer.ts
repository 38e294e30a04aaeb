import type { ForwardingTable } from "../../src/model/network/forwarding.ts";

/** Returns the input that a node gets when its kernel has accepted a table. */
export function forwardedByKernel(table: ForwardingTable) {
  const services = table.services.map(({ name, isPaused }) => ({
    name,
    by: "nftables" as const,
    remarks: [],
    ...(isPaused && { isPaused }),
  }));
  return { kind: "forwarding", services } as const;
}
