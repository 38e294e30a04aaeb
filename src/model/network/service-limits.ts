import type { ForwardedService } from "./forwarding.ts";

type Service = Pick<ForwardedService, "name" | "mode" | "scheduler" | "persistence">;

/** nftables keeps connections and clients on one node. These services depend on that state. */
const LIMITS: readonly (readonly [applies: (service: Service) => boolean, effect: string])[] = [
  [
    ({ mode }) => mode === "masquerade",
    "mode masquerade can end open connections: those of clients that use the same source port, and all to servers in other networks",
  ],
  [
    ({ scheduler, mode }) => scheduler === "round-robin" && mode !== "tunnel",
    "scheduler round-robin ends most open connections, and loses any persistence",
  ],
  [
    ({ persistence, mode }) => persistence !== null && mode !== "tunnel",
    "persistence by nftables is lost for clients that arrived while their usual server was out",
  ],
];

/** Describes the effects of a move of the address on clients, one line per kind. */
export function moveLimits(services: readonly Service[] = []): string[] {
  return LIMITS.flatMap(([applies, effect]) => {
    const names = services.filter(applies).map(({ name }) => name);
    const subject = names.length > 3 ? `${names.length} services` : names.join(", ");
    return names.length === 0 ? [] : `when the address of ${subject} moves, ${effect}`;
  });
}
