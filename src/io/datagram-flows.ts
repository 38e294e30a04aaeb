import { familyOf } from "../forwarding/nft-names.ts";
import type { ForwardedService, ForwardingRemark, ForwardingTable } from "../model/forwarding.ts";
import type { RunTool } from "./kernel-tool.ts";

/**
 * The kernel keeps a client that uses the same port again with the server that it had, also
 * where that is gone: only conntrack(8) can end that. Returns remarks by service.
 */
export async function endStrayFlows(
  before: ForwardingTable | undefined,
  now: ForwardingTable,
  run: RunTool,
): Promise<Map<string, ForwardingRemark[]>> {
  const remarks = new Map<string, ForwardingRemark[]>();
  for (const service of now.services) {
    const earlier = before?.services.find(({ name }) => name === service.name);
    for (const stray of strayServers(earlier, service)) {
      const { isMissing } = await run("conntrack", endingFlows(service, stray));
      if (isMissing && service.protocol === "udp")
        remarks.set(service.name, [{ code: "NO_CONNTRACK" }]);
    }
  }
  return remarks;
}

interface Place {
  readonly address: string;
  readonly port: number;
}

/** Where clients may still be sent to. Without any server, that was this host itself. */
function strayServers(before: ForwardedService | undefined, now: ForwardedService): Place[] {
  const had = (before?.servers ?? []).filter(
    (old) => !now.servers.some(({ address, port }) => address === old.address && port === old.port),
  );
  if (now.protocol === "tcp") return had;
  return before === undefined || before.servers.length === 0 ? [now, ...had] : had;
}

/** With no entry to delete, conntrack(8) ends with 1. */
function endingFlows({ address, port, protocol }: ForwardedService, server: Place): string[] {
  const family = familyOf(address) === "ip" ? "ipv4" : "ipv6";
  const from = ["--orig-dst", address, "--orig-port-dst", String(port)];
  const to = ["--reply-src", server.address, "--reply-port-src", String(server.port)];
  return ["-D", "-f", family, "-p", protocol, ...from, ...to];
}
