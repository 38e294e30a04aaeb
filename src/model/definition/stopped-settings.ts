import type { SETTINGS } from "../settings/setting-table.ts";
import type { Definition, MessagingSettings } from "./definition.ts";

type Table = typeof SETTINGS;

/** The paths of the settings that the table declares as `stopped`. */
export type StoppedPath = {
  [Section in keyof Table]: {
    [Key in keyof Table[Section] & string]: Table[Section][Key] extends { change: "stopped" }
      ? `${Section}.${Key}`
      : never;
  }[keyof Table[Section] & string];
}[keyof Table];

export type StoppedValues = { readonly [Path in StoppedPath]?: string };

const FIELDS: Readonly<Record<StoppedPath, keyof MessagingSettings>> = {
  "messaging.port": "port",
  "messaging.key-file": "keyFile",
};

export const STOPPED_PATHS = Object.keys(FIELDS) as readonly StoppedPath[];

export function stoppedValue({ messaging }: Definition, path: StoppedPath): string {
  return String(messaging[FIELDS[path]]);
}

export function changedStoppedPaths(before: Definition, after: Definition): StoppedPath[] {
  return STOPPED_PATHS.filter((path) => stoppedValue(before, path) !== stoppedValue(after, path));
}
