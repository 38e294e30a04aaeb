import type { Family } from "./nft-names.ts";
import { baseChain, type Named, type NftChain } from "./nft-table.ts";
import { UNANSWERED } from "./unanswered-rules.ts";

/** Before other programs, which may publish the same port on every address of this node. */
const DNAT_PRIORITY = -101;
const SNAT_PRIORITY = 99;
/** Before connection tracking. */
const RAW_PRIORITY = -300;

const MIDSTREAM = "tcp flags & (syn | ack) == ack";
const PROTOCOLS = ["tcp", "udp"] as const;

/** An arbitrary conntrack zone that other programs are unlikely to use. */
const SERVER_ZONE = 7700;

/** Returns the base chains of one address family. They are constant: services only add elements to the sets. */
export function natHooks(ip: Family): Named<NftChain>[] {
  const { to, from } = keysOf(ip);
  const dispatch = [
    // A server answers before the client has sent anything to this node. The kernel would reset the connection.
    `${MIDSTREAM} ${ip} daddr . ${from} @near-${ip} fib daddr type local drop`,
    `fib daddr type local ${to} vmap @services-${ip}`,
  ];
  return named(ip, {
    prerouting: baseChain("nat", "prerouting", DNAT_PRIORITY, [
      `${to} @listening-${ip} fib daddr type local update @held-${ip} { ${ip} daddr }`,
      ...dispatch,
      // While the address moves, this node would route a new connection back and track it as untranslated.
      // Later packets come from clients that use this node as a router, and pass.
      `${ip} daddr @held-${ip} ${to} @listening-${ip} fib daddr . iif oif exists drop`,
    ]),
    output: baseChain("nat", "output", DNAT_PRIORITY, dispatch),
    postrouting: baseChain("nat", "postrouting", SNAT_PRIORITY, sourceRules(ip)),
    forward: baseChain("filter", "forward", -1, [`ct status dnat goto translated-${ip}`]),
    input: baseChain("filter", "input", -1, [`ct status dnat goto translated-${ip}`]),
    translated: { rules: translatedRules(ip) },
  });
}

/**
 * Returns the base chains for a masqueraded server on this host. The server sees the service's address as its client
 * whichever node holds it, so its connections survive a move. Packets from the other node are tracked in a separate
 * zone, because their entries would collide with those that this node creates as the holder.
 */
export function localServerHooks(ip: Family): Named<NftChain>[] {
  const { to, from } = keysOf(ip);
  return named(ip, {
    "local-source": baseChain("nat", "input", SNAT_PRIORITY, movingSource(ip)),
    "local-request": baseChain("filter", "prerouting", RAW_PRIORITY, [
      `${ip} saddr . ${to} @near-${ip} fib daddr type local fib saddr type != local ct zone set ${SERVER_ZONE}`,
    ]),
    "local-reply": baseChain("filter", "output", RAW_PRIORITY, [
      `${ip} daddr . ${from} @near-${ip} fib daddr type != local ct zone set ${SERVER_ZONE}`,
    ]),
    // As on the holder, no other program may translate the packet again: its reply would miss the zone.
    "local-target": baseChain("nat", "prerouting", DNAT_PRIORITY, [
      `ct zone ${SERVER_ZONE} ${ip} saddr . ${to} @near-${ip} dnat ${ip} to ${ip} daddr`,
    ]),
  });
}

function sourceRules(ip: Family): string[] {
  const { from, service } = keysOf(ip);
  return [
    ...movingSource(ip),
    ...PROTOCOLS.flatMap((protocol) => [
      `ct status dnat meta l4proto ${protocol} ${service} @masqueraded-${ip} masquerade`,
      // The reply to a client that is itself a server would not pass this node.
      `ct status dnat meta l4proto ${protocol} ${service} @listening-${ip} ${ip} saddr @routed-${ip} masquerade`,
    ]),
    // In mode nat, the server may send the first packet after a takeover.
    `${MIDSTREAM} ${from} vmap @sources-${ip}`,
  ];
}

/** A server in the service's network replies to the service's address, which moves with the connections. */
function movingSource(ip: Family): string[] {
  const { service } = keysOf(ip);
  // With the port of the packet instead, nft lists the rule in a form that it cannot load again.
  const to = `ct reply ${ip} saddr . meta l4proto . ct reply proto-src`;
  const address = `ct original ${ip} daddr`;
  return PROTOCOLS.map(
    (protocol) =>
      `ct status dnat meta l4proto ${protocol} ${service} @masqueraded-${ip} ${address} . ${to} @near-${ip} snat ${ip} to ${address}`,
  );
}

/** Records servers that do not answer, and rejects connections to a server that was removed from their service. */
function translatedRules(ip: Family): string[] {
  const { service } = keysOf(ip);
  const server = `ct reply ${ip} saddr . ct reply proto-src`;
  const isRemoved = `${service} . ${server} != @servers-${ip} ${service} @listening-${ip}`;
  return [
    `meta l4proto tcp ${isRemoved} reject with tcp reset`,
    `meta l4proto udp ${isRemoved} reject with icmpx type port-unreachable`,
    ...UNANSWERED.map((match) => `${match} ${service} vmap @unanswered-${ip}`),
  ];
}

/** nft accepts `service` only after a match of the protocol. */
function keysOf(ip: Family) {
  return {
    to: `${ip} daddr . meta l4proto . th dport`,
    from: `${ip} saddr . meta l4proto . th sport`,
    service: `ct original ${ip} daddr . meta l4proto . ct original proto-dst`,
  };
}

function named(ip: Family, chains: Readonly<Record<string, NftChain>>): Named<NftChain>[] {
  return Object.entries(chains).map(([name, chain]) => [`${name}-${ip}`, chain]);
}
