import type { EntrySection } from "./entry-section.ts";
import { NONE, prose, REQUIRED } from "./key-default.ts";

export const ALERTS: EntrySection = {
  title: "Alerts and drills",
  tables: [
    {
      places: ["alerts.*"],
      introduction: "An entry of [`alerts`](monitoring.md#alerts) has either `command` or `url`:",
      keys: {
        command: [NONE, "The program to run."],
        url: [NONE, "The webhook to call."],
        on: [NONE, "With `incidents`, one message when an incident begins and one when it ends."],
        select: [
          "nodes, fencing, resources",
          "The kinds of events, instead of `on`. Also `attributes` and `incidents`.",
        ],
        attributes: [prose("all"), "The attributes whose changes are reported."],
        recipients: [NONE, "Each gets its own message, and is named in `CRM_alert_recipient`."],
        env: [NONE, "Environment variables of the command."],
        options: [NONE, "The options below."],
      },
    },
    {
      places: ["alerts.*.options"],
      introduction: "The `options` of an alert:",
      keys: {
        timeout: ["30s", "The time limit for each attempt."],
        retries: [prose("for five minutes"), "How often a failed delivery is repeated."],
        "timestamp-format": ["%H:%M:%S.%06N", "The strftime format of `CRM_alert_timestamp`."],
      },
    },
    {
      places: ["drills.*"],
      introduction: "An entry of [`drills`](operation.md#schedule-drills):",
      keys: {
        target: [REQUIRED, "The resource, node or site to move away and back."],
        schedule: [REQUIRED, "When it runs, as the fields of a `date spec`."],
        probes: [NONE, "The URLs or `tcp:ADDRESS:PORT` at which the outage is measured."],
      },
    },
  ],
};
