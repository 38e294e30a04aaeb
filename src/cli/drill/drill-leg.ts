import type { Millis } from "../../core/units.ts";
import type { ControlClient } from "../../io/control/control-client.ts";
import type { OutageProbe } from "../../io/probes/outage-probe.ts";
import type { TimelineEntry } from "../../model/reports/control.ts";
import { summaryOf } from "../../monitoring/availability.ts";
import { incidentsOf } from "../../monitoring/incidents.ts";
import type { DrillLeg, DrillOperation } from "../../views/reports/drill-view.ts";
import { CliError } from "../common/cli-error.ts";
import type { Interruption } from "../common/interruption.ts";

/** A service that is probed during the drill. */
export interface NamedProbe {
  readonly name: string;
  readonly probe: OutageProbe;
}

/** The sources of a move's measurements. */
export interface Observers {
  readonly client: ControlClient;
  readonly probes: readonly NamedProbe[];
}

/** A service may need time to answer after its start. */
const ANSWER_MS: Millis = 30_000;

/** As many entries as a daemon keeps. */
const TIMELINE_LIMIT = 500;

/** Performs a move and measures it with the probes and the cluster's timeline. */
export async function measureLeg(
  { client, probes }: Observers,
  interruption: Interruption,
  move: () => Promise<void>,
): Promise<DrillLeg> {
  const before = new Set((await timeline(client)).map(keyOf));
  for (const { probe } of probes) probe.reset();
  const started = performance.now();
  await move();
  const settledMs = Math.round(performance.now() - started);
  await interruption.during(requireAnswers(probes, ANSWER_MS));
  const seen = probes.map(({ name, probe }) => {
    const { longestGapMs, lost } = probe.outage;
    return { probe: name, longestGapMs: Math.round(longestGapMs), lost };
  });
  const news = (await timeline(client)).filter((entry) => !before.has(keyOf(entry)));
  const [incident] = incidentsOf(news);
  return {
    ...{ settledMs, probes: seen, operations: operationsIn(news) },
    ...(incident === undefined ? {} : { phases: summaryOf(incident).phases }),
  };
}

/** Throws unless every probe gets an answer within the given time. */
export async function requireAnswers(
  probes: readonly NamedProbe[],
  withinMs: Millis,
): Promise<void> {
  const answers = await Promise.all(probes.map(({ probe }) => probe.answers(withinMs)));
  const silent = probes.filter((_, index) => answers[index] === false).map(({ name }) => name);
  if (silent.length === 0) return;
  throw new CliError("NO_SERVICE", `no answer from ${silent.join(", ")}`);
}

async function timeline(client: ControlClient): Promise<readonly TimelineEntry[]> {
  return await client.request({ method: "timeline", limit: TIMELINE_LIMIT });
}

function keyOf({ origin, number }: TimelineEntry): string {
  return `${origin}#${number}`;
}

/**
 * The DC records its decision and then each operation's result, so all times come from one clock.
 */
function operationsIn(entries: readonly TimelineEntry[]): DrillOperation[] {
  const steps = entries.filter(({ phase }) => phase !== "note");
  const decidedAt = steps[0]?.at ?? 0;
  return steps.flatMap(({ at, node, resource, message }) =>
    node === undefined || resource === undefined
      ? []
      : [{ resource, node, afterMs: Math.max(0, at - decidedAt), message }],
  );
}
