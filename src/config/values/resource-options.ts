import {
  CLONE_SETTINGS,
  FORMER_META,
  OPERATION_SETTINGS,
  PLACEMENT_SETTINGS,
  RESOURCE_SETTINGS,
} from "../../model/settings/resource-settings.ts";
import { hintsOf, kindsOf } from "../../model/settings/setting.ts";
import type { OptionTable } from "./option-table.ts";

const FORMER_VALUES = { Master: "Promoted", Slave: "Unpromoted" };

/** Pacemaker Explained, "Resource Options", plus paceline's extensions. */
export const RESOURCE_META: OptionTable = {
  noun: "meta attribute",
  otherwise: "parameters of the agent belong under params",
  unknownWarnsInSimulation: true,
  kinds: kindsOf(RESOURCE_SETTINGS),
  withoutRules: ["harmless-twice", "retry-failed"],
  formerNames: FORMER_META,
  formerValues: FORMER_VALUES,
  elsewhere: {
    ...Object.fromEntries(
      Object.keys(CLONE_SETTINGS).map((name) => [name, "that belongs in the meta of the clone"]),
    ),
    failback: "that goes beside meta, not in it",
  },
};

/** Clones accept their own options, and resource options that their instances inherit. */
export const CLONE_META: OptionTable = {
  ...RESOURCE_META,
  kinds: kindsOf({ ...RESOURCE_SETTINGS, ...CLONE_SETTINGS }),
  elsewhere: {},
};

/** The options allowed in resource defaults. */
export const RESOURCE_DEFAULTS: OptionTable = {
  ...CLONE_META,
  kinds: { ...CLONE_META.kinds, ...kindsOf(PLACEMENT_SETTINGS) },
};

/** Pacemaker Explained, "Operation Properties". */
export const OPERATION_OPTIONS: OptionTable = {
  noun: "operation option",
  otherwise: "parameters of the agent belong under params of the operation",
  unknownWarnsInSimulation: true,
  formerValues: FORMER_VALUES,
  ignored: hintsOf(OPERATION_SETTINGS),
  kinds: kindsOf(OPERATION_SETTINGS),
};

/** Operations of the agent classes; anything else counts as a typing mistake. */
export const OPERATION_NAMES: readonly string[] = [
  "monitor",
  "start",
  "stop",
  "promote",
  "demote",
  "notify",
  "reload",
  "reload-agent",
  "migrate_to",
  "migrate_from",
  "meta-data",
  "validate-all",
  "status",
];
