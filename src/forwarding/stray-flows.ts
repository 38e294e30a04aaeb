import type { ForwardedService } from "../model/network/forwarding.ts";
import { socketAddress } from "./nft-names.ts";
import { openServers } from "./server-choice.ts";

const TUPLE = "src=(\\S+) dst=(\\S+) sport=(\\d+) dport=(\\d+)";
const ENTRY = new RegExp(`^(tcp|udp) .*?${TUPLE} .*?${TUPLE}`);

/**
 * The kernel sends a client that reuses its port to the same place as before, even if that server was removed or no
 * rules existed at the time. Returns a function that maps such a line of `conntrack -L` to the filter that deletes it.
 */
export function strayFlowFilter(
  services: readonly ForwardedService[],
): (line: string) => string | undefined {
  const byListen = new Map(
    services.map((each) => [`${each.protocol} ${each.address} ${each.port}`, each]),
  );
  return (line) => {
    const [, protocol, , to, , toPort, from, replyTo, fromPort, replyPort] = ENTRY.exec(line) ?? [];
    const service = byListen.get(`${protocol} ${to} ${toPort}`);
    if (service !== undefined) {
      // An untranslated TCP connection belongs to a local program, or has been reset.
      const isUntranslated = from === to && fromPort === toPort;
      if (hasServer(service, from, fromPort) || (isUntranslated && protocol === "tcp"))
        return undefined;
      return `-p ${protocol} --orig-dst ${to} --orig-port-dst ${toPort} --reply-src ${from} --reply-port-src ${fromPort}`;
    }
    // In mode nat, an entry is reversed if the server sent the first packet after a takeover.
    const reversed = byListen.get(`${protocol} ${replyTo} ${replyPort}`);
    if (reversed?.mode !== "nat") return undefined;
    const [, , source, , sourcePort] = ENTRY.exec(line)!;
    if (source === replyTo || hasServer(reversed, source, sourcePort)) return undefined;
    return `-p ${protocol} --orig-src ${source} --orig-port-src ${sourcePort} --reply-dst ${replyTo} --reply-port-dst ${replyPort}`;
  };
}

function hasServer({ servers }: ForwardedService, address?: string, port?: string): boolean {
  return servers.some((each) => each.address === address && each.port === Number(port));
}

/** Whether a change of a service can leave conntrack entries that lead to the wrong place. */
export function leavesStrayFlows(
  before: ForwardedService | undefined,
  now: ForwardedService,
): boolean {
  if (before === now) return false;
  if (before === undefined || socketAddress(before) !== socketAddress(now)) return true;
  const isRemoved = before.servers.some(
    ({ address, port }) => !hasServer(now, address, String(port)),
  );
  return isRemoved || (openServers(before).length === 0 && openServers(now).length > 0);
}
