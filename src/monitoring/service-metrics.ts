import type { ServerState } from "../model/network/service-health.ts";
import { hasQuorum, type ServerReport } from "../model/reports/service-report.ts";
import type { StatusReport } from "../model/reports/status-report.ts";
import { type Metric, metric, sample } from "./metric.ts";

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
    metric(
      "service_up",
      services.map((service) =>
        sample({ service: service.name }, hasQuorum(service) && service.node !== null),
      ),
    ),
    metric(
      "service_servers_working",
      services.map(({ name, working }) => sample({ service: name }, working)),
    ),
    metric("server_state", states),
    metric(
      "server_weight",
      perServer(({ weight }) => weight),
    ),
  ];
}
