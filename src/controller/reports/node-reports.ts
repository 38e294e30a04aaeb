import { OutageWatch } from "../../health/outage-watch.ts";
import type { TimelineEntry } from "../../model/reports/control.ts";
import type { NodeOptions } from "../contracts/node-start.ts";
import { IncidentRecorder } from "../timeline/incident-recorder.ts";
import { TimelineSync } from "../timeline/timeline-sync.ts";

/** The parts that record and replicate this node's timeline. */
export class Reports {
  readonly version: string;
  readonly incidents: IncidentRecorder;
  readonly sharing: TimelineSync;
  readonly outages = new OutageWatch();

  constructor(
    { self, incarnation, version, timeline = [] }: NodeOptions,
    publish: (entry: TimelineEntry) => void,
  ) {
    this.version = version;
    this.incidents = new IncidentRecorder(`${self}/${incarnation}`, publish);
    this.incidents.timeline.merge(timeline);
    this.sharing = new TimelineSync(self, this.incidents.timeline);
  }
}
