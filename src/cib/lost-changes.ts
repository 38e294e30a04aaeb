import type { Cib } from "../model/cluster/cib.ts";
import { overrideWords } from "../model/text/override-words.ts";

/** Describes the operators' settings in `lost` that `kept` does not have. */
export function lostChanges(lost: Cib, kept: Cib): string[] {
  const changes: string[] = [];
  const { definition } = lost;
  if (definition !== undefined && definition.text !== kept.definition?.text) {
    changes.push(`definition ${definition.version} by ${definition.author}`);
  }
  for (const override of missingIn(kept.overrides, lost.overrides)) {
    changes.push(`the override "${overrideWords(override)}"`);
  }
  for (const override of kept.overrides) {
    if (lost.overrides.some(({ id }) => id === override.id)) continue;
    changes.push(`the end of the override "${overrideWords(override)}"`);
  }
  for (const { id, granted, standby } of missingIn(kept.tickets, lost.tickets)) {
    changes.push(
      `ticket ${id} ${granted ? "granted" : "revoked"}${standby ? " and in standby" : ""}`,
    );
  }
  return changes;
}

function missingIn<Item>(kept: readonly Item[], items: readonly Item[]): Item[] {
  const texts = new Set(kept.map((item) => JSON.stringify(item)));
  return items.filter((item) => !texts.has(JSON.stringify(item)));
}
