import { takenForOwn, takenForOwnWords } from "../config/checks/own-network.ts";
import type { Note } from "../core/note.ts";
import type { Millis, WallTime } from "../core/units.ts";
import { ownInterfaces } from "../io/host/own-node.ts";
import { HELPER_LOST, HELPER_RESTORED } from "../io/process/helper-watch.ts";
import type { NodeSettings } from "../model/definition/definition.ts";
import type { Diagnostic } from "../model/definition/diagnostic.ts";
import type { ServiceForwarding } from "../model/network/forwarding.ts";
import type { StatusWarning } from "../model/reports/status-report.ts";
import { openPortCommands } from "../model/text/firewall-words.ts";
import { forwardingWords } from "../model/text/forwarding-words.ts";
import { MULTICAST_HINT, multicastMissedWords } from "../model/text/multicast-words.ts";

/** Dropped frames are reported once a minute, so two minutes without a report mean that they have stopped. */
const FRAMES_CEASE_MS: Millis = 2 * 60_000;

/** The explanation for each reason to drop a frame. KEYFILE stands for the local key file. */
const FRAMES: Readonly<Record<string, { readonly message: string; readonly hint: string }>> = {
  "unknown-key": {
    message: "is sealed with a key that this node does not have",
    hint: "copy KEYFILE from a healthy node to the other, mode 0600",
  },
  "not-authentic": {
    message: "is sealed with another key of the same number",
    hint: "copy KEYFILE from a healthy node to the other, mode 0600",
  },
  "unknown-sender": {
    message: "comes from a node that the definition does not name",
    hint: "add it to `nodes` (paceline config apply), or stop its daemon",
  },
  version: {
    message: "comes from a release that is too far from this one",
    hint: "upgrade one release at a time",
  },
};

/** Hints for an unusable link, by errno. */
const LINKS: Readonly<Record<string, string>> = {
  EADDRNOTAVAIL:
    "no interface of this host has that address: see `ip addr`; if the host has moved, write its new address under `nodes` in cluster.yaml on every node, then: systemctl restart paceline",
  EADDRINUSE: "another program or daemon is using that port: see `ss -ulpn`",
  EPERM: `allow that port in both directions: ${openPortCommands("PORT")}`,
  EACCES: "the daemon may not open that port: run it as root, or choose a port above 1023",
};
const LINK_HINT = "look at the interface and its address: `ip addr`";

/**
 * Problems of this node that no other node can see: a link that cannot be used, frames that it
 * cannot read, a disk that cannot be written. The status of this node shows them first.
 */
export class LocalTroubles {
  readonly #node: string;
  readonly #keyFile: string;
  readonly #links = new Map<unknown, StatusWarning>();
  readonly #frames = new Map<unknown, { readonly warning: StatusWarning; readonly at: WallTime }>();
  /** For each multicast group, the nodes that do not receive it and when that was noticed. */
  readonly #groupless = new Map<string, Map<string, WallTime>>();
  /** Warnings about dropped large datagrams, by node. */
  readonly #sizes = new Map<string, StatusWarning>();
  readonly #helpers = new Map<unknown, StatusWarning>();
  #storage: StatusWarning | undefined;
  #keys: StatusWarning | undefined;
  #groups: StatusWarning | undefined;
  #monitoring: StatusWarning | undefined;
  #forwarding: readonly StatusWarning[] = [];
  #others: ReadonlyMap<string, readonly string[]> = new Map();

  constructor(node: string, keyFile: string) {
    this.#node = node;
    this.#keyFile = keyFile;
  }

  /** Handles a note of the messaging layer or the helper watch. */
  handleNote(entry: Note, at: WallTime): void {
    const { link, reason, from, code, port, helper } = entry.fields ?? {};
    if (entry.event === HELPER_RESTORED) this.#helpers.delete(helper);
    else if (entry.event === HELPER_LOST) {
      const hint = `if this lasts, look for the cause on ${this.#node}: journalctl -u paceline`;
      const message = `${this.#node}: ${entry.message}`;
      this.#helpers.set(helper, this.#warning("HELPER_LOST", "error", message, hint));
    } else if (entry.event === "group-missed") {
      const { node, group } = entry.fields ?? {};
      const missing = this.#groupless.get(String(group)) ?? new Map<string, WallTime>();
      this.#groupless.set(String(group), missing.set(String(node), at));
    } else if (entry.event === "large-dropped") {
      const node = String(entry.fields?.["node"]);
      const hint = `find the largest size that passes: paceline node check ${node}; then correct the MTU along the path, or lower messaging: { max-datagram: … }`;
      this.#sizes.set(node, this.#warning("LARGE_DROPPED", "warn", entry.message, hint));
    } else if (entry.event === "large-pass") this.#sizes.delete(String(entry.fields?.["node"]));
    else if (entry.event === "link-usable") this.#links.delete(link);
    else if (entry.event === "link-unusable") {
      const hint = (LINKS[String(code)] ?? LINK_HINT).replaceAll("PORT", String(port));
      const message = `${this.#node} can neither send nor receive on a link: ${entry.message}`;
      this.#links.set(link, this.#warning("LINK_UNUSABLE", "error", message, hint));
    } else if (entry.event === "frames-dropped") {
      const known = FRAMES[String(reason)];
      if (known === undefined) return;
      const message = `${this.#node} rejects what ${from} sends: it ${known.message}`;
      const hint = known.hint.replace("KEYFILE", this.#keyFile);
      const warning = this.#warning("FRAMES_DROPPED", "error", message, hint);
      this.#frames.set(reason, { warning, at });
    }
  }

  /** Clears the frame warnings when a peer comes up, since it may have caused them. Otherwise they recur. */
  peerHeard(): void {
    this.#frames.clear();
    this.#groupless.clear();
  }

  /** Sets or clears the warning that the state cannot be written. */
  storage(problem: Diagnostic | undefined): void {
    if (problem === undefined) this.#storage = undefined;
    else {
      const message = `${this.#node} cannot write its state, and takes no part in decisions: ${problem.message}`;
      const hint = problem.hint ?? null;
      this.#storage = this.#warning("STATE_NOT_WRITTEN", "error", message, hint);
    }
  }

  /** Sets the groups that the definition grants access to but that do not exist on this host. */
  groups(missing: readonly string[]): void {
    const names = missing.join(", ");
    const message = `${this.#node} has no group ${names}, which the definition lists under access:, so only root may use paceline there`;
    const hint = `on ${this.#node}: groupadd --system ${missing[0]}`;
    this.#groups =
      missing.length === 0 ? undefined : this.#warning("NO_GROUP", "warn", message, hint);
  }

  /** Sets the nodes of the active definition. */
  nodes(nodes: readonly NodeSettings[]): void {
    const others = nodes.filter(({ name }) => name !== this.#node);
    this.#others = new Map(others.map(({ name, addresses }) => [name, addresses]));
  }

  /** Sets or clears the warning that metrics cannot be served at the configured address. */
  monitoring(problem: { readonly message: string; readonly hint: string } | undefined): void {
    this.#monitoring =
      problem && this.#warning("MONITORING_CLOSED", "warn", problem.message, problem.hint);
  }

  /** Sets the warnings about services that this node's kernel cannot forward as defined. */
  forwarding(services: readonly ServiceForwarding[]): void {
    this.#forwarding = services.flatMap(({ name, by, remarks }) =>
      remarks.map((remark) => {
        const { message, hint } = forwardingWords(name, remark);
        return this.#warning("FORWARDING", by === "nothing" ? "error" : "warn", message, hint);
      }),
    );
  }

  /** Sets or clears the warning that the changed key file is unusable. */
  keys(problem: { readonly message: string; readonly hint: string } | undefined): void {
    if (problem === undefined) this.#keys = undefined;
    else {
      const message = `${this.#node} keeps using its previous keys: ${problem.message}`;
      this.#keys = this.#warning("KEY_FILE", "error", message, problem.hint);
    }
  }

  warnings(at: WallTime): readonly StatusWarning[] {
    const frames = [...this.#frames.values()].filter((each) => at - each.at < FRAMES_CEASE_MS);
    const own = [this.#storage, this.#keys, this.#groups, this.#monitoring].filter(
      (each) => each !== undefined,
    );
    const told = frames.map(({ warning }) => warning);
    const taken = takenForOwn(ownInterfaces(), this.#others).map((each) => {
      const { message, hint } = takenForOwnWords(each);
      return this.#warning("NODES_TAKEN_FOR_OWN", "error", `${this.#node}: ${message}`, hint);
    });
    const links = [...this.#links.values(), ...this.#groupsMissed(at)];
    const network = [...taken, ...links, ...told, ...this.#sizes.values()];
    return [...own, ...this.#helpers.values(), ...network, ...this.#forwarding];
  }

  /** One warning covers all nodes of a group, because a switch usually drops it for many at once. */
  #groupsMissed(at: WallTime): StatusWarning[] {
    return [...this.#groupless].flatMap(([group, missing]) => {
      const nodes = [...missing].filter(([, told]) => at - told < FRAMES_CEASE_MS);
      if (nodes.length === 0) return [];
      const names = nodes.map(([name]) => name);
      return [
        this.#warning(
          "MULTICAST_MISSED",
          "warn",
          multicastMissedWords(names, group),
          MULTICAST_HINT,
        ),
      ];
    });
  }

  #warning(
    code: string,
    severity: StatusWarning["severity"],
    message: string,
    hint: string | null,
  ): StatusWarning {
    return { code, severity, message, hint, node: this.#node };
  }
}
