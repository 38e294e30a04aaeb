import type { Tick } from "../core/machine.ts";
import type {
  ServerCheck,
  ServerSettings,
  ServiceSettings,
} from "../model/definition/service-definition.ts";
import type { ForwardingTable, ServiceForwarding } from "../model/network/forwarding.ts";
import type { ServiceStatus } from "../model/network/service-health.ts";
import type { ServiceFact } from "../model/reports/timeline-fact.ts";
import type { LoggedFact } from "../model/text/timeline-words.ts";

/** `drain`: connections may end; `disable`: they are cut. */
export type TakenOut = "drain" | "disable";

export type BalancerInput =
  | Tick
  | { readonly kind: "configure"; readonly services: readonly ServiceSettings[] }
  /** All drained and disabled servers, by `serverId`. */
  | { readonly kind: "taken-out"; readonly servers: ReadonlyMap<string, TakenOut> }
  /** An address may have started or stopped here, which affects which reports are delayed. */
  | { readonly kind: "resources-changed" }
  /** How the kernel of this node carries out the table. */
  | { readonly kind: "forwarding"; readonly services: readonly ServiceForwarding[] }
  /** A check has ended. */
  | {
      readonly kind: "checked";
      readonly run: Pick<CheckRun, "id" | "runId">;
      readonly result: CheckResult;
    };

export interface CheckResult {
  readonly ok: boolean;
  /** A short reason for the failure: `connection refused`. */
  readonly detail?: string;
  /** It refuses connections, so clients sent there fail at once. */
  readonly isRefused?: true;
}

/** One check of one server. */
export interface CheckRun {
  /** The server's `serverId`. */
  readonly id: string;
  readonly runId: number;
  readonly check: ServerCheck;
  readonly server: Pick<ServerSettings, "name" | "address" | "port">;
}

export type BalancerOutput =
  | { readonly kind: "check-server"; readonly run: CheckRun }
  /** The whole forwarding table of the kernel from now on. */
  | { readonly kind: "forward"; readonly table: ForwardingTable }
  /** A node attribute that decides where the address runs; undefined if the service was removed. */
  | { readonly kind: "attribute"; readonly name: string; readonly value: string | undefined }
  /** The state of all services on this node; unchanged ones are the same objects. */
  | { readonly kind: "standing"; readonly services: readonly ServiceStatus[] }
  /** A change worth reporting to people; `resource` holds the address of the service. */
  | ({ readonly kind: "news"; readonly resource: string } & LoggedFact<ServiceFact>);
