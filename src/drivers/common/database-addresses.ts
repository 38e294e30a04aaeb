import type { InstanceSettings } from "../../replication/replication-steps.ts";
import type { AgentCall } from "./agent-calls.ts";
import { DaemonLink } from "./host-steps.ts";

interface DatabaseHost {
  readonly call: Pick<AgentCall, "env">;
  readonly settings: InstanceSettings;
}

/** The short form `NAME` calls its parts NAME-server, NAME-ip and NAME-read-ip. */
export function databaseName({ settings }: DatabaseHost): string {
  return settings.resource.replace(/-server$/, "");
}

/** The address is not a parameter of the agent, so that a change of it leaves the servers alone. */
export async function serviceAddresses(host: DatabaseHost): Promise<string[]> {
  const daemon = new DaemonLink(host.call.env);
  const resource = `${databaseName(host)}-ip`;
  const request = { method: "setting", section: "params", resource, name: "ip" } as const;
  const answer = await daemon.ask((client) => client.request(request, { timeoutMs: 3_000 }));
  daemon.close();
  const words = `${answer?.value ?? ""} ${host.call.env["OCF_RESKEY_read_address"] ?? ""}`.match(
    /[^\s,]+/g,
  );
  return (words ?? []).map((each) => each.replace(/[/%].*/, ""));
}
