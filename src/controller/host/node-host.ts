import { earliest } from "../../core/timers.ts";
import type { Instant } from "../../core/units.ts";
import { HealthChecks } from "../../lrm/health-checks.ts";
import { BootStarts } from "./boot-starts.ts";
import { HostAddresses } from "./host-addresses.ts";
import { HostLoad } from "./node-load.ts";

/** This node's host: its interfaces, checks, load and boot services. */
export class Host {
  readonly addresses = new HostAddresses();
  readonly boots = new BootStarts();
  readonly checks = new HealthChecks();
  readonly load = new HostLoad();

  nextDeadline(): Instant | undefined {
    return earliest([this.addresses.nextDeadline(), this.checks.nextDeadline()]);
  }
}
