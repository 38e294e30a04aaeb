import { expect, test } from "vitest";
import { formatFor, writeMetrics } from "../../src/io/http/metrics-text.ts";
import { DurationSums, metric, sample } from "../../src/monitoring/metric.ts";

const SUMS = new DurationSums();
SUMS.add({ operation: "start" }, 1_500);

const METRICS = [
  metric("resource_down", [sample({ resource: 'a"b\\c\n<script>' }, true)]),
  metric("elections_total", [sample({}, 3)]),
  SUMS.metric("operation_duration_seconds"),
];

test("Prometheus's text: names of users are escaped, and each sample names its cluster", async () => {
  const { contentType, text } = await writeMetrics(METRICS, formatFor("*/*"), "shop");
  expect(contentType).toContain("text/plain; version=0.0.4");
  expect(text.split("\n").filter((line) => line !== "" && !line.startsWith("#"))).toEqual([
    'paceline_resource_down{resource="a\\"b\\\\c\\n<script>",cluster="shop"} 1',
    'paceline_elections_total{cluster="shop"} 3',
    'paceline_operation_duration_seconds_sum{operation="start",cluster="shop"} 1.5',
    'paceline_operation_duration_seconds_count{operation="start",cluster="shop"} 1',
  ]);
});

test("OpenMetrics: the family of a counter has no _total, its sample has one", async () => {
  const accept = "application/openmetrics-text;version=1.0.0,text/plain;q=0.5";
  const { contentType, text } = await writeMetrics(METRICS, formatFor(accept), "shop");
  expect(contentType).toContain("application/openmetrics-text");
  expect(text).toContain("# TYPE paceline_elections counter\npaceline_elections_total{");
  expect(text.endsWith("# EOF\n")).toBe(true);
});
