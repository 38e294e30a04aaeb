import {
  type CapacityCheck,
  type FreeSpace,
  parseFreeSpace,
} from "../../model/definition/capacity-check.ts";
import type { LoadContext } from "../values/load-context.ts";
import type { MapFields } from "../values/map-fields.ts";
import { quote } from "../values/value-readers.ts";

const DEFAULT_FREE: FreeSpace = { percent: 5 };
const FREE_HINT = "the amount that must be available, such as 10% or 512MB";
const LOAD_HINT = "the highest acceptable load average per processor, such as 2.5";

/** Reads the keys that are specific to a disk, memory or load check. */
export function readCapacityCheck(
  { report }: LoadContext,
  fields: MapFields,
  kind: CapacityCheck["kind"],
): CapacityCheck | undefined {
  const read = <Value>(key: string, parse: (text: string) => Value | undefined, hint: string) => {
    const text = fields.text(key, hint);
    if (text === undefined) return undefined;
    const value = parse(text);
    const message = `${fields.label}: ${key} cannot be ${quote(text)}`;
    if (value === undefined) report.error("CHECK_TARGET", fields.value(key)?.span, message, hint);
    return value;
  };
  switch (kind) {
    case "disk": {
      const path = read(kind, parsePath, "an absolute path on the file system, such as /var");
      const free = read("free", parseFreeSpace, FREE_HINT) ?? DEFAULT_FREE;
      const isMountPoint = fields.boolean("mounted");
      return path === undefined
        ? undefined
        : { kind, path, free, ...(isMountPoint !== undefined && { isMountPoint }) };
    }
    case "memory": {
      const free = read(kind, parseFreeSpace, FREE_HINT);
      return free && { kind, free };
    }
    case "load": {
      const perCore = read(kind, parseLoad, LOAD_HINT);
      return perCore === undefined ? undefined : { kind, perCore };
    }
  }
}

function parsePath(text: string): string | undefined {
  return /^\/\P{Cc}*$/u.test(text) ? text : undefined;
}

function parseLoad(text: string): number | undefined {
  return /^\d{1,6}(\.\d+)?$/.test(text) && Number(text) > 0 ? Number(text) : undefined;
}
