import { unescape as decodeName } from "node:querystring";
import type { HealthQuestion } from "../../controller/resource-health.ts";
import { type MonitoringRoute, send } from "../../io/http/monitoring-server.ts";

/** Returns the reasons why this node should get no clients; undefined for an unknown resource. */
export type AskHealth = (question: HealthQuestion) => readonly string[] | undefined;

const TEXT = "text/plain; charset=utf-8";
const UNKNOWN = "no such resource: use /healthz/RESOURCE or /healthz/RESOURCE/replica\n";

/** Answers the probes of load balancers. */
export function resourceRoute(ask: AskHealth): MonitoringRoute {
  return async ({ url = "" }, response) => {
    const [, name = "", replica] = /^\/healthz\/([^/?]+)(\/replica)?\/?(?:\?|$)/.exec(url) ?? [];
    const problems = ask({ resource: decodeName(name), asReplica: replica !== undefined });
    if (problems === undefined) send(response, 404, TEXT, UNKNOWN);
    else if (problems.length === 0) send(response, 200, TEXT, "ok\n");
    else send(response, 503, TEXT, `${problems.join("\n")}\n`);
  };
}
