import type { AgentCommand, GuardEntry } from "../../model/agents/operation.ts";
import type { AddressKeeper } from "./address-keeper.ts";
import { lifetimeOf, readTargets } from "./vip-params.ts";
import { readPlace } from "./vip-state-file.ts";

const RENEWALS_PER_LIFETIME = 5;

/** Whether the entry is an address that the kernel removes unless it is renewed. */
export function hasLifetime({ agent, env }: GuardEntry): boolean {
  return agent.provider === "paceline" && agent.type === "vip" && lifetimeOf(env) > 0;
}

/**
 * Renews the kernel lifetime of addresses, which replaces the guardian where that dies with the daemon. Like the
 * guardian, it covers everything that may be active here, whether or not it is managed or monitored.
 */
export class AddressLifetimes {
  readonly #keeper: AddressKeeper;
  readonly #stopping = new Set<string>();
  #entries: readonly GuardEntry[] = [];
  #timer: NodeJS.Timeout | undefined;
  #renewal: Promise<unknown> | undefined;

  constructor(keeper: AddressKeeper) {
    this.#keeper = keeper;
  }

  /** Resolves when the helper has answered the last renewal. */
  get renewal(): Promise<unknown> | undefined {
    return this.#renewal;
  }

  /** Replaces the list. New entries are renewed at once: after a restart, little of their lifetime may be left. */
  keep(entries: readonly GuardEntry[]): void {
    const known = new Set(this.#entries);
    this.#entries = entries;
    if (entries[0] === undefined) {
      clearInterval(this.#timer);
      this.#timer = undefined;
      return;
    }
    const intervalMs = (1_000 * lifetimeOf(entries[0].env)) / RENEWALS_PER_LIFETIME;
    this.#timer ??= setInterval(() => this.#renew(this.#entries), intervalMs).unref();
    this.#renew(entries.filter((entry) => !known.has(entry)));
  }

  /** Call this before each action. A renewal that coincides with a deletion would add the address again. */
  follow({ action, resource }: Pick<AgentCommand, "action" | "resource">): void {
    if (action === "stop") this.#stopping.add(resource);
    else this.#stopping.delete(resource);
  }

  #renew(entries: readonly GuardEntry[]): void {
    for (const { resource, env } of entries) {
      if (this.#stopping.has(resource)) continue;
      // The agent also accepts an interface with a label, such as eth0:1.
      const nic = (env["OCF_RESKEY_nic"] ?? "").replace(/:.*/, "");
      for (const target of readTargets({ ...env, ["OCF_RESKEY_nic"]: nic }) ?? []) {
        const configured = env["OCF_RESKEY_virtual_mac"] ? undefined : target.nic;
        const home = configured ?? `${readPlace(target)?.nic ?? ""}/any`;
        this.#renewal = this.#keeper.ask(`renew ${target.address} ${home} ${lifetimeOf(env)}`);
      }
    }
  }
}
