import { type Note, note } from "../../core/note.ts";
import type { Millis } from "../../core/units.ts";
import type { HostProbeAnswered } from "../../messaging/peers/host-probes.ts";
import type { Endpoint, HostProbe } from "../../messaging/peers/messaging-context.ts";
import type { MessagingConfig } from "../../model/cluster/peer.ts";
import { HostProber } from "./host-prober.ts";
import { type LinkProblem, type OnDatagram, UdpLink } from "./udp-link.ts";

export interface UdpTransportOptions {
  readonly config: MessagingConfig;
  readonly onDatagram: OnDatagram;
  readonly onNote: (note: Note) => void;
  readonly onHostProbeAnswered?: (answered: HostProbeAnswered) => void;
  /** Reports whether no link can send: as soon as that is known, and on every change. */
  readonly onMute?: (isMute: boolean) => void;
}

/** UDP on every link of this node. A link that fails is retried forever; nothing here throws. */
export class UdpTransport {
  readonly #options: UdpTransportOptions;
  readonly #prober = new HostProber((answered) => this.#options.onHostProbeAnswered?.(answered));
  #links: UdpLink[] = [];
  #addresses: readonly string[] = [];
  #layout = "";
  /** The problem of each link whose state is known; undefined if it works. */
  #problems = new Map<number, LinkProblem | undefined>();
  #isMute: boolean | undefined;

  constructor(options: UdpTransportOptions) {
    this.#options = options;
    this.configure(options.config);
  }

  /** Reopens the sockets if the addresses, group or port changed. */
  configure(config: MessagingConfig): void {
    const { transport, group, port, nodes, self } = config;
    const layout = JSON.stringify({ transport, group, port, nodes, self });
    if (layout === this.#layout) return;
    this.#layout = layout;
    this.close();
    this.#problems = new Map();
    this.#addresses = nodes.find(({ name }) => name === self)?.addresses ?? [];
    this.#links = this.#addresses.map(
      (address, index) =>
        new UdpLink({
          index,
          address,
          // Link n adds n to the port, so that links in one network do not mix.
          port: port + index,
          group: transport === "multicast" ? group : undefined,
          peers: nodes
            .filter(({ name }) => name !== self)
            .flatMap((node) => node.addresses[index] ?? []),
          onDatagram: this.#options.onDatagram,
          onState: (link, problem) => this.#stateChanged(link, address, problem),
        }),
    );
  }

  #stateChanged(link: number, address: string, problem: LinkProblem | undefined): void {
    const before = this.#problems.get(link);
    this.#problems.set(link, problem);
    if (problem?.message !== before?.message)
      this.#options.onNote(stateNote(link, address, problem));
    const known = [...this.#problems.values()];
    const isMute = !known.includes(undefined);
    if (isMute === this.#isMute || (isMute && known.length < this.#links.length)) return;
    this.#isMute = isMute;
    this.#options.onMute?.(isMute);
  }

  send(link: number, to: Endpoint | "group", bytes: Uint8Array): void {
    this.#links[link]?.send(to, bytes);
  }

  probeHost(probe: HostProbe): void {
    const from = this.#addresses[probe.link];
    if (from !== undefined) this.#prober.probeHost(from, probe);
  }

  /** Stops answering host probes for `forMs`. */
  hide(forMs: Millis): void {
    this.#prober.hide(this.#addresses, forMs);
  }

  /** Joins the multicast group again, so that switches learn of it once more. */
  rejoinGroup(): void {
    for (const link of this.#links) link.rejoinGroup();
  }

  close(): void {
    this.#prober.close();
    for (const link of this.#links) link.close();
    this.#links = [];
  }
}

function stateNote(link: number, address: string, problem: LinkProblem | undefined): Note {
  const fields = { link, address };
  if (problem === undefined) {
    return note("info", "link-usable", `link ${link} (${address}) works again`, fields);
  }
  const { code, port, message } = problem;
  const words = `link ${link} (${address}) does not work: ${message}`;
  return note("warn", "link-unusable", words, { ...fields, code, port });
}
