import { FORMER_PROPERTIES } from "../../model/definition/former-options.ts";
import { IGNORED_PROPERTIES } from "../../model/settings/ignored-properties.ts";
import { PROPERTIES } from "../../model/settings/property-table.ts";
import { hintsOf, kindsOf } from "../../model/settings/setting.ts";
import type { OptionTable } from "./option-table.ts";

/** Pacemaker Explained, "Cluster-Wide Configuration", in the spelling of Pacemaker 3. */
export const CLUSTER_OPTIONS: OptionTable = {
  noun: "cluster option",
  otherwise: "options of resources belong under defaults: { resource: … }",
  unknownWarnsInSimulation: true,
  formerValues: { poweroff: "off", fence: "suicide" },
  ignored: hintsOf(IGNORED_PROPERTIES),
  withoutRules: Object.entries(PROPERTIES).flatMap(([name, { rules }]) => (rules ? [] : name)),
  kinds: kindsOf({ ...PROPERTIES, ...IGNORED_PROPERTIES }),
  formerNames: FORMER_PROPERTIES,
};
