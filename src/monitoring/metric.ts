import type { MetricName } from "./metric-table.ts";
import { METRICS } from "./metric-table.ts";

/** The values of one metric, as they are at one moment. */
export interface Metric {
  /** Prometheus's conventions: a prefix, base units, `_total` for counters. */
  readonly name: string;
  readonly help: string;
  readonly type: "gauge" | "counter" | "summary";
  readonly samples: readonly Sample[];
}

export interface Sample {
  readonly labels: Readonly<Record<string, string>>;
  readonly value: number;
  /** Set only for a summary. */
  readonly suffix?: "_sum" | "_count";
}

export type Labels = Sample["labels"];

export function metric(name: MetricName, samples: Metric["samples"]): Metric {
  const { help, type } = METRICS[name];
  return { name: `paceline_${name}`, help, type, samples };
}

/** One value without labels, or none where it is not known. */
export function single(value: number | boolean | null | undefined): Metric["samples"] {
  return value === null || value === undefined ? [] : [sample({}, value)];
}

export function sample(labels: Labels, value: number | boolean): Sample {
  return { labels, value: Number(value) };
}

/** A Prometheus summary of durations: their count and their sum in seconds. */
export class DurationSums {
  readonly #sums = new Map<string, { labels: Labels; seconds: number; count: number }>();

  add(labels: Labels, ms: number): void {
    const key = keyOf(labels);
    const sum = this.#sums.get(key) ?? { labels, seconds: 0, count: 0 };
    this.#sums.set(key, { labels, seconds: sum.seconds + ms / 1_000, count: sum.count + 1 });
  }

  metric(name: MetricName): Metric {
    const samples = [...this.#sums.values()].flatMap(({ labels, seconds, count }): Sample[] => [
      { labels, value: seconds, suffix: "_sum" },
      { labels, value: count, suffix: "_count" },
    ]);
    return metric(name, samples);
  }
}

/** Events counted by their labels. */
export class Counts {
  readonly #counts = new Map<string, { labels: Labels; count: number }>();

  /** The `expected` series start at 0, so that the first event shows as an increase. */
  constructor(expected: readonly Labels[] = []) {
    for (const labels of expected) this.#counts.set(keyOf(labels), { labels, count: 0 });
  }

  add(labels: Labels): void {
    const key = keyOf(labels);
    this.#counts.set(key, { labels, count: (this.#counts.get(key)?.count ?? 0) + 1 });
  }

  metric(name: MetricName): Metric {
    const all = [...this.#counts.values()];
    return metric(
      name,
      all.map(({ labels, count }) => sample(labels, count)),
    );
  }
}

function keyOf(labels: Labels): string {
  return JSON.stringify(Object.values(labels));
}
