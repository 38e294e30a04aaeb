import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { STOPPED_PATHS, type StoppedValues } from "../../model/definition/stopped-settings.ts";
import { replaceFile } from "./atomic-file.ts";

/*
 * The values from `paceline config set-offline`, one NAME=VALUE per line. The file stays after the cluster has
 * committed them, because a node that restarts may not know of that commit until it reaches its peers.
 */
const FILE = "offline-settings";

export function readOfflineSettings(stateDir: string): StoppedValues {
  const file = join(stateDir, FILE);
  const lines = existsSync(file) ? readFileSync(file, "utf8").split("\n") : [];
  return Object.fromEntries(
    STOPPED_PATHS.flatMap((path) => {
      const line = lines.find((each) => each.startsWith(`${path}=`));
      return line === undefined ? [] : [[path, line.slice(path.length + 1)]];
    }),
  );
}

export function writeOfflineSettings(stateDir: string, values: StoppedValues): void {
  const lines = Object.entries(values).map(([path, value]) => `${path}=${value}\n`);
  replaceFile(join(stateDir, FILE), lines.join(""), { mode: 0o600, lasting: true });
}
