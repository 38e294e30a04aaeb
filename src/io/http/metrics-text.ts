import { type Metric as PromMetric, Registry, type RegistryContentType } from "prom-client";
import type { Metric } from "../../monitoring/metric.ts";

export interface WrittenMetrics {
  readonly contentType: string;
  readonly text: string;
}

export type MetricsFormat = "openmetrics" | "prometheus";

/** Chooses the format from the `Accept` header. */
export function formatFor(accept: string): MetricsFormat {
  return accept.includes("application/openmetrics-text") ? "openmetrics" : "prometheus";
}

/** Each metric carries the name of the cluster: one Prometheus may watch several. */
export async function writeMetrics(
  metrics: readonly Metric[],
  format: MetricsFormat,
  cluster: string,
): Promise<WrittenMetrics> {
  const registry = new Registry<RegistryContentType>();
  if (format === "openmetrics") {
    registry.setContentType(Registry.OPENMETRICS_CONTENT_TYPE);
  }
  registry.setDefaultLabels({ cluster });
  for (const metric of metrics) registry.registerMetric(readyMade(metric));
  return { contentType: registry.contentType, text: await registry.metrics() };
}

/**
 * Wraps collected values. The registry needs only a metric's name, type and `get` (prom-client
 * 15.1.3, lib/registry.js). For OpenMetrics it removes `_total` from a counter's name.
 */
function readyMade({ name, help, type, samples }: Metric): PromMetric {
  const values = samples.map(({ labels, value, suffix }) => ({
    labels,
    value,
    ...(suffix === undefined ? {} : { metricName: `${name}${suffix}` }),
  }));
  const metric = { name, type, get: async () => ({ name: metric.name, help, type, values }) };
  return metric as unknown as PromMetric;
}
