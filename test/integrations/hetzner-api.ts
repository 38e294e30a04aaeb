import type { ApiAnswer, ApiCall } from "./api-stand-in.ts";

export const TOKEN = "madeUp00".repeat(8);

const STATUS = {
  unauthorized: 401,
  token_readonly: 403,
  not_found: 404,
  conflict: 409,
  ip_not_available: 422,
  locked: 423,
  rate_limit_exceeded: 429,
  unavailable: 503,
};

/** An error code of the API, or a change that is accepted and fails later. */
export type HetznerFault = keyof typeof STATUS | "action_failed";

/** The part of Hetzner Cloud's API that the agent uses: floating address 815 and network 42. */
export class HetznerApi {
  floating: number | null = null;
  isBlocked = false;
  /** Servers outside network 42 and its zone. */
  readonly outsiders = new Set<number>();
  readonly aliases = new Map([
    [4711, ["10.77.0.201"]],
    [4712, [] as string[]],
  ]);
  /** The bodies of all updates of a server. */
  readonly updates = new Set<string>();
  /** May delay a call, or make it fail. */
  fault: (call: ApiCall) => Promise<HetznerFault | undefined> = async () => undefined;
  readonly #actions: object[] = [];

  async answer(call: ApiCall): Promise<ApiAnswer> {
    const isKnown = call.headers.authorization === `Bearer ${TOKEN}`;
    const fault = isKnown ? await this.fault(call) : "unauthorized";
    const result = fault === "action_failed" ? this.#action(fault) : (fault ?? this.#route(call));
    if (typeof result !== "string")
      return [call.method === "POST" ? 201 : 200, JSON.stringify(result)];
    return [STATUS[result], JSON.stringify({ error: { code: result, message: "refused" } })];
  }

  #route({ method, url = "", body }: ApiCall): object | keyof typeof STATUS {
    const id = Number(/\d+/.exec(url)?.[0]);
    if (method === "PUT") this.updates.add(body.trim());
    switch (url.replace(/\d+/, "ID")) {
      case "/floating_ips/ID": {
        const state = { server: this.floating, blocked: this.isBlocked };
        const home_location = { network_zone: "eu-central" };
        return { floating_ip: { id, type: "ipv4", ip: "203.0.113.10", home_location, ...state } };
      }
      case "/floating_ips/ID/actions/assign":
        this.floating = JSON.parse(body).server;
        return this.#action();
      case "/networks/ID":
        return { network: { id, ip_range: "10.77.0.0/16" } };
      case "/servers/ID": {
        const other = { network: 43, alias_ips: ["10.78.0.9"] };
        const own = { network: 42, alias_ips: this.aliases.get(id) };
        const isOutside = this.outsiders.has(id);
        const private_net = isOutside ? [other] : [other, own];
        const datacenter = { location: { network_zone: isOutside ? "us-east" : "eu-central" } };
        return this.aliases.has(id) ? { server: { id, private_net, datacenter } } : "not_found";
      }
      case "/servers/ID/actions/change_alias_ips": {
        const wanted: string[] = JSON.parse(body).alias_ips;
        const taken = [...this.aliases].flatMap(([server, ips]) => (server === id ? [] : ips));
        if (wanted.some((ip) => taken.includes(ip))) return "ip_not_available";
        this.aliases.set(id, wanted);
        return this.#action();
      }
      default: {
        const action = this.#actions[id - 1];
        return url.startsWith("/actions") ? { action, actions: [action] } : "not_found";
      }
    }
  }

  #action(code?: string): object {
    const id = this.#actions.length + 1;
    const failure =
      code === undefined ? {} : { status: "error", error: { code, message: "failed" } };
    this.#actions.push({ id, status: "success", progress: 100, ...failure });
    return { action: { id, status: "running", progress: 0 } };
  }
}
