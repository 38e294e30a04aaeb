import type { HostPaths, ServerPath } from "../../forwarding/host-paths.ts";
import type { ForwardedService } from "../../model/network/forwarding.ts";
import { isInNetwork } from "../../model/network/ip-literal.ts";
import type { RouteState } from "../../model/network/network-state.ts";
import { ownInterfaces } from "../host/own-node.ts";
import { readRoutes } from "../host/route-files.ts";
import type { RunTool } from "../process/kernel-tool.ts";

/** Finds out how this host reaches clients and servers. Results are cached until its routes or addresses change. */
export class HostLinks {
  readonly #run: RunTool;
  readonly #routes = new Map<string, ServerPath>();
  #paths = new WeakMap<ForwardedService, HostPaths>();
  #fingerprint = "";
  #interfaces: readonly string[] = [];
  #loopback: readonly string[] = [];
  #nodes: readonly string[] = [];
  /** The networks that this host reaches without a gateway. */
  #networks: readonly RouteState[] = [];

  constructor(run: RunTool) {
    this.#run = run;
  }

  /** Prepares `pathsOf` for these services. `nodes` are the addresses of all nodes. Returns true if the host changed. */
  async update(services: readonly ForwardedService[], nodes: readonly string[]): Promise<boolean> {
    const routes = readRoutes();
    const fingerprint = JSON.stringify([routes, ownInterfaces(), nodes]);
    const hasChanged = fingerprint !== this.#fingerprint;
    if (hasChanged) {
      const { ok, stdout } = await this.#run("ip", ["-o", "addr", "show", "up"]);
      const lines = [...stdout.matchAll(/^\d+: ([^\s:@]+)\S*\s+inet6? ([^\s/]+)/gm)];
      this.#interfaces = [...new Set(lines.map(([, name]) => name!))].filter(
        (name) => name !== "lo",
      );
      this.#loopback = lines.filter(([, name]) => name === "lo").map(([, , address]) => address!);
      this.#networks = routes.filter(({ hasGateway, to }) => !hasGateway && !to.endsWith("/0"));
      this.#nodes = nodes;
      this.#fingerprint = ok ? fingerprint : "";
      this.#paths = new WeakMap();
      this.#routes.clear();
    }
    const servers = new Set(services.flatMap((each) => each.servers.map(({ address }) => address)));
    await this.#lookUp([...servers].filter((address) => !this.#routes.has(address)));
    return hasChanged;
  }

  pathsOf(service: ForwardedService): HostPaths {
    const paths = this.#paths.get(service) ?? this.#findPaths(service);
    this.#paths.set(service, paths);
    return paths;
  }

  #findPaths(service: ForwardedService): HostPaths {
    const networks = this.#networks.filter(({ to }) => isInNetwork(service.address, to));
    const servers = service.servers.map(({ address }): ServerPath => {
      // A server with the service's address is whichever node holds it.
      if (address === service.address) return { isLocal: true };
      const isNear = networks.some(({ to }) => isInNetwork(address, to));
      return { ...this.#routes.get(address), isNear, isNode: this.#nodes.includes(address) };
    });
    const hasLoopbackAddress = this.#loopback.includes(service.address);
    return {
      interfaces: this.#interfaces,
      front: networks[0]?.interface,
      servers,
      hasLoopbackAddress,
    };
  }

  /** ip prints `10.0.0.11 dev eth0 …`, or `local 10.0.0.1 dev lo …` for an address of this host. */
  async #lookUp(addresses: readonly string[]): Promise<void> {
    if (addresses.length === 0) return;
    const batch = addresses.map((address) => `route get ${address}\n`).join("");
    const { stdout } = await this.#run("ip", ["-o", "-force", "-batch", "-"], batch);
    for (const [, local, address, name] of stdout.matchAll(/^(local )?(\S+) .*?\bdev (\S+)/gm)) {
      this.#routes.set(address!, local ? { isLocal: true } : { interface: name });
      this.#paths = new WeakMap();
    }
  }
}
