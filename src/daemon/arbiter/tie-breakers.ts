import { isDeepStrictEqual } from "node:util";
import { probe } from "../../io/probes/check-probe.ts";
import { readKeyFile } from "../../io/storage/key-file.ts";
import { ArbiterClient } from "../../io/transport/arbiter-client.ts";
import type { TieBreakerAnswer, TieBreakerAsk } from "../../model/cluster/vote-register.ts";
import type { Definition } from "../../model/definition/definition.ts";
import type { ClusterKey } from "../../wire/cluster-key.ts";
import { SharedDisk } from "./shared-disk.ts";

/** How long a ping target has to answer. */
const PING_TIMEOUT_MS = 1_000;

/** Queries the tie-breakers of a definition. Connections are opened on first use. */
export class TieBreakers {
  readonly #node: string;
  #keys: readonly ClusterKey[];
  #definition: Definition;
  #arbiter: ArbiterClient | undefined;
  /** The keys that `#arbiter` was created with. */
  #arbiterKeys: readonly ClusterKey[] = [];
  #disk: SharedDisk | undefined;

  constructor(node: string, definition: Definition, keys: readonly ClusterKey[]) {
    this.#node = node;
    this.#definition = definition;
    this.#keys = keys;
  }

  configure(definition: Definition): void {
    this.#definition = definition;
    this.close();
  }

  setKeys(keys: readonly ClusterKey[]): void {
    this.#keys = keys;
    this.close();
  }

  close(): void {
    this.#arbiter?.close();
    this.#disk?.close();
    this.#arbiter = undefined;
  }

  /** Resolves with the answer or with `failed`. May reject on an unexpected error. */
  async ask(ask: TieBreakerAsk): Promise<TieBreakerAnswer> {
    if (ask.means === "ping") return await this.#ping();
    if (ask.request === undefined) return { kind: "failed", detail: "nothing was asked" };
    if (ask.means === "arbiter") return await this.#askArbiter(ask.request);
    return await this.#askDisk(ask.request);
  }

  async #ping(): Promise<TieBreakerAnswer> {
    const { pingTargets } = this.#definition.quorum;
    const reached = await probe({
      name: "ping-targets",
      kind: "ping",
      targets: pingTargets,
      intervalMs: PING_TIMEOUT_MS,
      timeoutMs: PING_TIMEOUT_MS,
      rise: 1,
      fall: 1,
      attribute: "",
      weight: 0,
    });
    return { kind: "pinged", reached };
  }

  async #askArbiter(request: NonNullable<TieBreakerAsk["request"]>): Promise<TieBreakerAnswer> {
    const { cluster, quorum } = this.#definition;
    if (quorum.arbiter === undefined) return { kind: "failed", detail: "there is no arbiter" };
    const file = quorum.arbiterKeyFile;
    const read = file === undefined ? { keys: this.#keys } : readKeyFile(file);
    if ("problem" in read) return { kind: "failed", detail: read.problem.message };
    const { keys } = read;
    if (this.#arbiter === undefined || !isDeepStrictEqual(keys, this.#arbiterKeys)) {
      this.#arbiter?.close();
      this.#arbiter = new ArbiterClient({ cluster, node: this.#node, place: quorum.arbiter, keys });
      this.#arbiterKeys = keys;
    }
    return await this.#arbiter.ask(request);
  }

  async #askDisk(request: NonNullable<TieBreakerAsk["request"]>): Promise<TieBreakerAnswer> {
    const { cluster, quorum, nodes } = this.#definition;
    if (quorum.disk === undefined) return { kind: "failed", detail: "there is no disk" };
    const options = {
      path: quorum.disk,
      cluster,
      self: this.#node,
      nodes: nodes.map((node) => node.name),
      keys: this.#keys,
    };
    // A second instance for the same disk could write this node's slot while a slow request still does.
    if (this.#disk?.path !== options.path) this.#disk = new SharedDisk(options);
    return await this.#disk.ask(request, options);
  }
}
