import { HealthChecks } from "../../lrm/health-checks.ts";
import { AddressRights, type RightParts } from "./address-rights.ts";
import { BootStarts } from "./boot-starts.ts";
import { HostAddresses } from "./host-addresses.ts";
import { HostLoad } from "./node-load.ts";

/** This node's host: its interfaces, checks, load and boot services. */
export class Host {
  readonly addresses: HostAddresses;
  readonly rights: AddressRights;
  readonly boots = new BootStarts();
  readonly checks = new HealthChecks();
  readonly load = new HostLoad();

  constructor(parts: RightParts) {
    const { node, planning, definition } = parts;
    this.addresses = new HostAddresses(node, planning.executor, definition.active);
    this.rights = new AddressRights(parts);
  }
}
