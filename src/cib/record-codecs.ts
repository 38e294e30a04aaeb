import { type Check, has, isText, listOf } from "../core/json-fields.ts";
import type { Millis, WallTime } from "../core/units.ts";
import {
  readStartedAtBoot,
  type StartedAtBoot,
  writeStartedAtBoot,
} from "../model/agents/boot-services.ts";
import { blockText, readBlock, type StopBlock } from "../model/agents/stop-block.ts";
import type { LeftActive } from "../model/cluster/cluster-status.ts";
import type { OutsideReport, Share } from "../model/cluster/peer.ts";
import type { BlockRecord } from "./block-records.ts";
import type { Codec } from "./record-row.ts";

/* The values of the records in `records.ts`, and their stored text. A malformed number is read as NaN. */

export const TEXT: Codec<string> = { read: (text) => text, write: (text) => text };

export const NUMBER: Codec<number> = { read: Number, write: String };

export const WORDS: Codec<readonly string[]> = {
  read: (text) => text.split(" "),
  write: (words) => words.join(" "),
};

/** An empty list is stored too, because it differs from a missing record. */
export const KEYS: Codec<readonly string[]> = {
  read: (text) => (text === "" ? [] : text.split(" ")),
  write: WORDS.write,
};

/** Any text means true. */
export function flag(text: string): Codec<boolean> {
  return { read: () => true, write: (isSet) => (isSet ? text : undefined) };
}

export const GRACE_MS: Codec<Millis> = {
  read: (text) => Number(text) || 0,
  write: (ms) => (ms === 0 ? undefined : String(ms)),
};

export const PROBED: Codec<"idle" | "active"> = {
  read: (text) => (text === "idle" ? text : "active"),
  write: TEXT.write,
};

export const BLOCKS: Codec<readonly BlockRecord[]> = jsonList(Array.isArray);

export const STOP_BLOCK: Codec<StopBlock> = { read: readBlock, write: blockText };

export const BOOT_UNITS: Codec<readonly StartedAtBoot[]> = {
  read: readStartedAtBoot,
  write: writeStartedAtBoot,
};

export const SITES: Codec<ReadonlyMap<string, string>> = {
  read: (text) => new Map([...text.matchAll(/(\S+)=(\S+)/g)].map(([, id, site]) => [id!, site!])),
  write: (sites) => unlessEmpty([...sites].map((pair) => pair.join("=")).sort()),
};

export const SHARE: Codec<Share> = {
  read(text) {
    const [priority = 0, count = 0] = text.split(" ").map(Number);
    return { priority, count };
  },
  write: ({ priority, count }) => (count === 0 ? undefined : `${priority} ${count}`),
};

/** Orders the reports of a node in time. */
export interface ReportId {
  readonly incarnation: number;
  readonly serial: number;
}

export const REPORT_ID: Codec<ReportId> = {
  read(text) {
    const [incarnation = 0, serial = 0] = text.split(" ").map(Number);
    return { incarnation, serial };
  },
  write: ({ incarnation, serial }) => `${incarnation} ${serial}`,
};

/** The last report of a node outside the view. */
export interface Sighting extends OutsideReport {
  readonly name: string;
  readonly incarnation: number;
}

export const SIGHTINGS: Codec<readonly Sighting[]> = {
  read: (text) =>
    text.split(" ").map((word) => {
      const [name = "", incarnation, serial, state] = word.split(":");
      const known = state === "idle" || state === "probing" ? state : "active";
      return { name, incarnation: Number(incarnation), serial: Number(serial), state: known };
    }),
  write: (all) =>
    unlessEmpty(all.map((each) => `${each.name}:${each.incarnation}:${each.serial}:${each.state}`)),
};

export const JOINED_IN: Codec<{ readonly boot: string; readonly incarnation: number }> = {
  read(text) {
    const [boot = "", first] = text.split(" ");
    return first === undefined ? undefined : { boot, incarnation: Number(first) };
  },
  write: ({ boot, incarnation }) => `${boot} ${incarnation}`,
};

export const LEFT_ACTIVE: Codec<readonly LeftActive[]> = {
  read: (text) =>
    text.split(" ").flatMap((word) => {
      const [resource, role] = word.split("=");
      return resource && role ? [{ resource, role: role as LeftActive["role"] }] : [];
    }),
  write: (active) => unlessEmpty(active.map(({ resource, role }) => `${resource}=${role}`)),
};

export interface KeptEntry extends LeftActive {
  /** The guardian must stop it again, but may not know that yet. */
  readonly isReleased: boolean;
}

/** The serial differs from that of every earlier record. */
export const KEPT: Codec<{ readonly serial: string; readonly entries: readonly KeptEntry[] }> = {
  read(text) {
    const [serial = "", ...words] = text.split(" ");
    const entries = words.map((word) => {
      const [resource = "", role, mark] = word.split("=");
      return { resource, role: role as LeftActive["role"], isReleased: mark !== undefined };
    });
    return { serial, entries };
  },
  write({ serial, entries }) {
    const words = entries.map(
      ({ resource, role, isReleased }) => `${resource}=${role}${isReleased ? "=released" : ""}`,
    );
    return words.length === 0 ? undefined : [serial, ...words.sort()].join(" ");
  },
};

export interface PairOrder {
  /** Those of both nodes, sorted by the nodes' names. */
  readonly incarnations: readonly number[];
  /** An index into the steps of `fencing-order.ts`. */
  readonly step: number;
  readonly isTie: boolean;
}

export const FENCING_ORDER: Codec<PairOrder> = {
  read(text) {
    const [pair = "", step, tie] = text.split(" ");
    const incarnations = readNumberPair(pair);
    return incarnations && { incarnations, step: Number(step), isTie: tie !== undefined };
  },
  write: ({ incarnations, step, isTie }) =>
    `${incarnations.join("/")} ${step}${isTie ? " tie" : ""}`,
};

export interface PowerStamp {
  readonly incarnation: number | undefined;
  /** That of the definition. */
  readonly version: number | undefined;
}

export const POWER_ON: Codec<PowerStamp> = {
  read(text) {
    const pair = readNumberPair(text);
    return pair && { incarnation: pair[0], version: pair[1] };
  },
  write: ({ incarnation, version }) => `${incarnation}/${version}`,
};

export interface OffSamples {
  /** That of the device's settings. */
  readonly digest: string;
  readonly samples: readonly Millis[];
}

export const OFF_TIMES: Codec<OffSamples> = {
  read(text) {
    const [digest = "", ...times] = text.split(" ");
    return { digest, samples: times.map(Number).filter((ms) => ms > 0) };
  },
  write: ({ digest, samples }) => [digest, ...samples].join(" "),
};

/** A node ran resources that require fencing while it was recorded as off. */
export interface Overlap {
  /** The id of the fencing record. */
  readonly id: string;
  readonly foundAt: WallTime;
  /** The fencing cut the node off from storage or the network. It remains valid although the node runs. */
  readonly isIsolated: boolean;
  readonly resources: readonly string[];
}

export const OVERLAP: Codec<Overlap> = {
  read(text) {
    const [id = "", at, isIsolated, ...resources] = text.split(" ");
    return { id, foundAt: Number(at), isIsolated: isIsolated === "true", resources };
  },
  write: ({ id, foundAt, isIsolated, resources }) =>
    [id, foundAt, isIsolated, ...resources].join(" "),
};

export interface Unfencing {
  /** The time, as the planner gets it. */
  readonly seconds: string;
  readonly boot: string | undefined;
  /** The id of the node's last fencing, if there was one. */
  readonly fencing: string | undefined;
  /** The name of each device, with a digest of its settings. */
  readonly devices: readonly string[];
}

export const UNFENCING: Codec<Unfencing> = {
  read(text) {
    const [seconds = "", boot, fencing, ...devices] = text.split(" ");
    return { seconds, boot, fencing: fencing === "-" ? undefined : fencing, devices };
  },
  write: ({ seconds, boot, fencing = "-", devices }) =>
    [seconds, boot, fencing, ...devices].join(" "),
};

/** Describes a state that a node saved when it yielded. */
export interface Notice {
  readonly id: string;
  readonly directory: string;
  readonly changes: readonly string[];
}

export const NOTICES: Codec<readonly Notice[]> = jsonList(
  listOf(has({ id: isText, directory: isText, changes: listOf(isText) })),
);

export const OPEN_NOTICES: Codec<readonly Notice[] | "acknowledged"> = {
  read: (text) => (text === "acknowledged" ? text : NOTICES.read(text)),
  write: (value) => (value === "acknowledged" ? value : NOTICES.write(value)),
};

/** The number of rounds, and the time of the last. */
export const RETRY: Codec<{ readonly round: number; readonly at: WallTime }> = {
  read(text) {
    const found = /^(\d{1,4}) (\d{1,15})$/.exec(text);
    return found === null ? undefined : { round: Number(found[1]), at: Number(found[2]) };
  },
  write: ({ round, at }) => `${Math.min(round, 9_999)} ${at}`,
};

function unlessEmpty(words: readonly string[]): string | undefined {
  return words.length === 0 ? undefined : words.join(" ");
}

/** Accepts `A/B` only in the form in which it is written. */
function readNumberPair(text: string): number[] | undefined {
  const numbers = text.split("/").map(Number);
  return numbers.length === 2 && numbers.join("/") === text ? numbers : undefined;
}

/** A malformed list is read as empty. */
function jsonList<Item>(isValid: Check): Codec<readonly Item[]> {
  return {
    read(text) {
      try {
        const parsed: unknown = JSON.parse(text);
        return isValid(parsed) ? (parsed as Item[]) : [];
      } catch {
        return [];
      }
    },
    write: (items) => (items.length === 0 ? undefined : JSON.stringify(items)),
  };
}
