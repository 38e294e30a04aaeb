import { existsSync } from "node:fs";
import { readOfflineSettings } from "../../io/storage/offline-settings-file.ts";
import type { Definition } from "../../model/definition/definition.ts";
import type { StoppedValues } from "../../model/definition/stopped-settings.ts";

export interface StartSettings {
  readonly keyFile: string;
  /** The values that this daemon uses whatever the committed definition says. */
  readonly offline: StoppedValues;
}

/**
 * Chooses the settings that are fixed while the daemon runs. `last` is the definition that was last in force here.
 * An edited path counts only if the key has been moved, since another key would cut this node off.
 */
export function startSettings(
  stateDir: string,
  local: Definition,
  last: Definition = local,
): StartSettings {
  const { "messaging.key-file": given, ...others } = readOfflineSettings(stateDir);
  const known = last.messaging.keyFile;
  const existing = [given, known, local.messaging.keyFile].find((path) => path && existsSync(path));
  const keyFile = existing ?? given ?? known;
  const offline = keyFile === known ? others : { ...others, "messaging.key-file": keyFile };
  return { keyFile, offline };
}
