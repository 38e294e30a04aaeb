import { spanText } from "../../core/span-text.ts";
import type { Millis } from "../../core/units.ts";
import { listed } from "../../model/text/obstacles.ts";
import { entry, withDetail } from "./entry.ts";

export const SERVICE_ENTRIES = {
  NO_SERVERS: entry({
    severity: "error",
    impact: "outage",
    meaning: "A service has fewer working servers than it needs.",
    message: ({ service, shortage, isSorry }) =>
      `service ${service} does not work: ${shortage}${isSorry ? "; the sorry server takes its connections" : ""}`,
    remedy: () => "paceline server list",
    example: { service: "www", shortage: "0 of 2 servers work", isSorry: false },
  }),
  SERVER_DOWN: entry<{
    server: string;
    service: string;
    forMs: Millis | null;
    detail: string | null;
  }>({
    severity: "warn",
    impact: "at-risk",
    meaning: "A server fails its check.",
    message: ({ server, service, forMs, detail }) =>
      withDetail(
        `server ${server} of ${service} has been down${forMs === null ? "" : ` for ${spanText(forMs)}`}`,
        detail,
      ),
    example: { server: "a", service: "www", forMs: null, detail: null },
  }),
  SERVER_SUSPECTED: entry<{ server: string; service: string; detail: string | null }>({
    severity: "info",
    impact: "none",
    meaning: "A server has failed some checks, but still gets connections.",
    message: ({ server, service, detail }) =>
      withDetail(`server ${server} of ${service} fails intermittently`, detail),
    example: { server: "a", service: "www", detail: null },
  }),
  SERVER_UNREACHED: entry({
    severity: "warn",
    impact: "at-risk",
    meaning: "A node cannot reach servers that the forwarding node reaches.",
    message: ({ servers, nodes, other }) =>
      servers.length === 1
        ? `server ${servers[0]} does not answer ${nodes}, but answers ${other}`
        : `${servers.length} servers do not answer ${nodes}, but answer ${other}: ${listed(servers)}`,
    remedy: ({ services, nodes }) =>
      `check the network of ${nodes} before the address of ${listed(services)} moves there`,
    example: { servers: ["a of www"], services: ["www"], nodes: "node2", other: "node1" },
  }),
};
