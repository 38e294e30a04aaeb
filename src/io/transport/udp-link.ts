import { createSocket, type Socket } from "node:dgram";
import { networkInterfaces } from "node:os";
import { errorText } from "../../core/error-text.ts";
import { canonical } from "../../messaging/peers/canonical-address.ts";
import type { Endpoint } from "../../messaging/peers/messaging-context.ts";

/** A link whose sockets cannot be opened, or do not work any more, is tried again this often. */
const RETRY_MS = 500;

/** The local firewall counts as open again this long after its last rejection. */
const REFUSED_MS = 5_000;

/** Room for the bursts of several peers; the kernel grants what net.core.rmem_max allows. */
const RECEIVE_BUFFER_BYTES = 2 * 1024 * 1024;

/** A socket takes 270 small frames or 90 large ones. More sockets would overflow an interface's usual queue of 1000. */
const SENDERS_MAX = 8;

/** Used on IPv6 links if the definition names an IPv4 group, and the other way round. */
const DEFAULT_GROUP = { 4: "239.255.77.1", 6: "ff02::7061:6365" } as const;

/** These send errors mean that the address or interface is gone, so the sockets must be reopened. */
const BROKEN = new Set([
  "EADDRNOTAVAIL",
  "ENODEV",
  "ENETUNREACH",
  "ENETDOWN",
  "ENXIO",
  "EINVAL",
  "EBADF",
]);

/** `isByGroup` is true if the datagram arrived by multicast. */
export type OnDatagram = (
  link: number,
  from: Endpoint,
  bytes: Uint8Array,
  isByGroup: boolean,
) => void;

/** One link of this node. */
export interface UdpLinkOptions {
  readonly index: number;
  /** Our address on this link. */
  readonly address: string;
  readonly port: number;
  /** The multicast group; undefined for unicast only. */
  readonly group: string | undefined;
  /** The peers' addresses on this link. */
  readonly peers: readonly string[];
  readonly onDatagram: OnDatagram;
  /** Called with a problem when the link's sockets fail, and with undefined when they work. */
  readonly onState: (link: number, problem: LinkProblem | undefined) => void;
}

/** The reason why a link does not work. `code` is a system error such as EADDRINUSE. */
export interface LinkProblem {
  readonly code: string;
  readonly port: number;
  readonly message: string;
}

/**
 * The sockets of one link: one bound to our address, which sends and receives unicast,
 * and one bound to the group, which only receives. Every failure of these is reported once and tried again.
 * Spare sockets send while the first is full.
 */
export class UdpLink {
  readonly #options: UdpLinkOptions;
  readonly #family: 4 | 6;
  readonly #group: string | undefined;
  #sockets: Socket[] = [];
  /** The first has our port; the others send while it is full. */
  #senders: Socket[] = [];
  /** The socket that receives multicast. */
  #joined: Socket | undefined;
  #retry: NodeJS.Timeout | undefined;
  /** Null if not known yet. */
  #problem: LinkProblem | undefined | null = null;
  #isClosed = false;
  #refusedAt = Number.NEGATIVE_INFINITY;
  readonly #onSent = (error: Error | null): void => {
    if (error !== null) this.#sendFailed(error);
    else if (performance.now() - this.#refusedAt < REFUSED_MS) return;
    else if (this.#problem !== undefined && this.#retry === undefined) this.#report(undefined);
  };

  constructor(options: UdpLinkOptions) {
    this.#options = options;
    this.#family = familyOf(options.address);
    this.#group = options.group && groupOn(options.address, options.group);
    this.#open();
  }

  send(to: Endpoint | "group", bytes: Uint8Array): void {
    const address = to === "group" ? this.#group : to.address;
    if (address === undefined) return;
    const port = to === "group" ? this.#options.port : to.port;
    // A sender need not name a port (RFC 768), and `send` throws for port 0.
    if (port === 0) return;
    const onSent = to === "group" || this.#isPeer(to) ? this.#onSent : ignore;
    this.#freeSender()?.send(bytes, port, address, onSent);
  }

  /** Anybody can choose the destination of an answer, so only sends to peers show whether the link works. */
  #isPeer({ address, port }: Endpoint): boolean {
    return port === this.#options.port && this.#options.peers.includes(address);
  }

  /**
   * The kernel holds datagrams to an unresolved address for three seconds (RFC 4861 §7.2.2, ARP
   * likewise), and they fill the socket's buffer (socket(7), SO_SNDBUF). Node.js then queues all
   * later sends (libuv, uv_udp_try_send), so pings to many lost nodes would block heartbeats to
   * live ones. net.core.wmem_max limits the buffer, but peers accept frames from any port.
   */
  #freeSender(): Socket | undefined {
    const free = this.#senders.find((socket) => socket.getSendQueueCount() === 0);
    if (free !== undefined || this.#senders.length === 0) return free;
    if (this.#senders.length < SENDERS_MAX) this.#openSpare();
    return this.#senders.at(-1);
  }

  /** The link works without a spare socket, so a failure is not reported. */
  #openSpare(): void {
    const forget = (): void => {
      this.#senders = this.#senders.filter((socket) => socket !== spare);
      this.#sockets = this.#sockets.filter((socket) => socket !== spare);
      discard(spare);
    };
    const spare = this.#socket(false, forget);
    this.#senders.push(spare);
    spare.bind({ address: this.#options.address, port: 0, exclusive: true }, () => {
      try {
        this.#prepareSender(spare);
      } catch {
        forget();
      }
    });
  }

  /** Rejoining makes the kernel send a membership report without waiting for a query. */
  rejoinGroup(): void {
    const joined = this.#joined;
    if (joined === undefined || this.#group === undefined) return;
    try {
      joined.dropMembership(this.#group, interfaceOf(this.#options.address));
      joined.addMembership(this.#group, interfaceOf(this.#options.address));
    } catch (error) {
      this.#broken(error);
    }
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#retry);
    this.#closeSockets();
  }

  #open(): void {
    this.#retry = undefined;
    const { address, port } = this.#options;
    const own = this.#socket(false);
    own.bind({ address, port, exclusive: true }, () => {
      this.#attempt(() => {
        this.#prepareSender(own);
        this.#senders = [own];
        if (this.#group === undefined) this.#report(undefined);
      });
    });
    if (this.#group === undefined) return;
    const group = this.#group;
    const shared = this.#socket(true);
    shared.bind({ address: scoped(this.#options.address, group), port, exclusive: true }, () => {
      this.#attempt(() => {
        shared.addMembership(group, interfaceOf(this.#options.address));
        this.#joined = shared;
        shared.setRecvBufferSize(RECEIVE_BUFFER_BYTES);
      });
    });
  }

  /** `isShared`: several nodes on one host may listen to a group, but each address has one owner. */
  #socket(isShared: boolean, onError = (error: Error): void => this.#broken(error)): Socket {
    const { index, onDatagram } = this.#options;
    const socket = createSocket({
      type: this.#family === 4 ? "udp4" : "udp6",
      reuseAddr: isShared,
      ...(this.#family === 6 && { ipv6Only: true }),
      // Addresses are literals: nothing to look up, and no tick to wait for.
      lookup: (host, _options, callback) => callback(null, host, this.#family),
    });
    socket.on("message", (bytes, { address, port }) =>
      onDatagram(index, { address, port }, bytes, isShared),
    );
    socket.on("error", onError);
    this.#sockets.push(socket);
    return socket;
  }

  #prepareSender(socket: Socket): void {
    socket.setRecvBufferSize(RECEIVE_BUFFER_BYTES);
    if (this.#group === undefined) return;
    // One hop: advertisements are of no use beyond the link, and must not leave it.
    socket.setMulticastTTL(1);
    socket.setMulticastInterface(interfaceOf(this.#options.address));
    socket.setMulticastLoopback(this.#hasPeerOnThisHost());
  }

  #hasPeerOnThisHost(): boolean {
    const local = new Set(
      Object.values(networkInterfaces()).flatMap((entries) =>
        entries?.map(({ address }) => canonical(address)),
      ),
    );
    const { address, peers } = this.#options;
    return isLoopback(address) || peers.some((peer) => local.has(canonical(peer)));
  }

  #attempt(action: () => void): void {
    if (this.#isClosed || this.#retry !== undefined) return;
    try {
      action();
    } catch (error) {
      this.#broken(error);
    }
  }

  #sendFailed(error: Error): void {
    const { code = "" } = error as NodeJS.ErrnoException;
    if (code === "EPERM" && this.#retry === undefined) {
      // A send fails if a local filter drops the datagram (Linux, net/netfilter/core.c,
      // nf_hook_slow).
      this.#refusedAt = performance.now();
      const { port } = this.#options;
      const message = `EPERM: a firewall of this host refuses what it sends on UDP port ${port}`;
      this.#report({ code, port, message });
    }
    // Full queues and unreachable hosts are transient; the detector judges their effect. A missing
    // route to one node does not affect the others.
    if (code === "ENETUNREACH" && isOfThisHost(this.#options.address)) return;
    if (BROKEN.has(code)) this.#broken(error);
  }

  #broken(error: unknown): void {
    if (this.#isClosed || this.#retry !== undefined) return;
    this.#closeSockets();
    const { code = "" } = error as NodeJS.ErrnoException;
    this.#report({ code, port: this.#options.port, message: errorText(error) });
    this.#retry = setTimeout(() => this.#open(), RETRY_MS);
  }

  #closeSockets(): void {
    this.#senders = [];
    for (const socket of this.#sockets) discard(socket);
    this.#sockets = [];
    this.#joined = undefined;
  }

  #report(problem: LinkProblem | undefined): void {
    if (this.#problem !== null && problem?.message === this.#problem?.message) return;
    this.#problem = problem;
    this.#options.onState(this.#options.index, problem);
  }
}

function ignore(): void {}

function discard(socket: Socket): void {
  socket.removeAllListeners();
  // A late error on a discarded socket must not end the process.
  socket.on("error", ignore);
  try {
    socket.close();
  } catch {
    // The socket was never bound.
  }
}

/** The multicast group for the link with this address, in the link's family and scope. */
export function groupOn(address: string, group: string): string {
  const family = familyOf(address);
  return scoped(address, family === familyOf(group) ? group : DEFAULT_GROUP[family]);
}

/** How node:dgram names the interface of an address: by an address of it, or by its scope. */
export function interfaceOf(address: string): string {
  if (familyOf(address) === 4) return address;
  const name = interfaceName(address);
  return name === undefined ? "::" : `::%${name}`;
}

/** Addresses are literals. */
export function familyOf(address: string): 4 | 6 {
  return bare(address).includes(":") ? 6 : 4;
}

/** A link-local IPv6 group needs the interface in its name. */
function scoped(address: string, group: string): string {
  if (familyOf(address) === 4 || group.includes("%")) return group;
  const name = interfaceName(address);
  return name === undefined ? group : `${group}%${name}`;
}

function interfaceName(address: string): string | undefined {
  const [plain, scope] = address.split("%");
  if (scope !== undefined) return scope;
  const own = canonical(plain!);
  for (const [name, entries] of Object.entries(networkInterfaces())) {
    if (entries?.some((entry) => canonical(entry.address) === own)) return name;
  }
  return undefined;
}

function bare(address: string): string {
  return address.split("%")[0]!;
}

/** Whether the address is on a local interface that is up. */
function isOfThisHost(address: string): boolean {
  return interfaceName(bare(address)) !== undefined;
}

function isLoopback(address: string): boolean {
  return address.startsWith("127.") || address === "::1";
}
