import type { ServerState } from "../model/network/service-health.ts";
import { hasQuorum, type ServerReport } from "../model/reports/service-report.ts";
import type { StatusReport } from "../model/reports/status-report.ts";
import { gauge, type Metric, sample } from "./metric.ts";

const STATES: readonly ServerState[] = ["up", "suspected", "down", "maintenance", "unknown"];

/** Service and server metrics, as seen by the forwarding node. */
export function serviceMetrics({ services = [] }: StatusReport): Metric[] {
  const perServer = (value: (server: ServerReport) => number) =>
    services.flatMap(({ name: service, servers }) =>
      servers.map((server) => sample({ service, server: server.name }, value(server))),
    );
  const states = services.flatMap(({ name: service, servers }) =>
    servers.flatMap(({ name: server, state }) =>
      STATES.map((each) => sample({ service, server, state: each }, each === state)),
    ),
  );
  return [
    gauge(
      "service_up",
      "1: the service has enough working servers, and its address is up.",
      services.map((service) =>
        sample({ service: service.name }, hasQuorum(service) && service.node !== null),
      ),
    ),
    gauge(
      "service_servers_working",
      "How many servers of the service work.",
      services.map(({ name, working }) => sample({ service: name }, working)),
    ),
    gauge("server_state", "1 for the state that the server is in.", states),
    gauge(
      "server_weight",
      "The server's share of new connections, as it is now.",
      perServer(({ weight }) => weight),
    ),
  ];
}
