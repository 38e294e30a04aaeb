import type { AdvertBody, OutsideReport } from "../model/cluster/peer.ts";

/*
 * Later fields of an advertisement follow the digest, which no release interprets:
 *
 *     DIGEST [TAB seats=HEX] [TAB serves=PRIORITY,COUNT] [TAB STATE=SERIAL] NEWLINE LEVEL
 *
 * Release 0.4 reads the level from the last line. Unknown fields are ignored.
 */

type Extended = Pick<AdvertBody, "activeDigest" | "level" | "seats" | "serves" | "report">;

/** The first level with fields between the digest and the level. */
const FIELDS_LEVEL = 5;

export function writeExtensions({ activeDigest, level, seats, serves, report }: Extended): string {
  if (level === undefined) return activeDigest;
  const fields = [activeDigest];
  if (seats !== undefined) fields.push(`seats=${seats}`);
  if (serves !== undefined) fields.push(`serves=${serves.priority},${serves.count}`);
  if (report !== undefined) fields.push(`${report.state}=${report.serial}`);
  return `${fields.join("\t")}\n${level}`;
}

export function readExtensions(text: string): Extended {
  const [, rest = text, digits] = /^(.*)\n([1-9]\d{0,8})$/s.exec(text) ?? [];
  if (digits === undefined) return { activeDigest: text };
  const level = Number(digits);
  if (level < FIELDS_LEVEL) return { activeDigest: rest, level };
  const [, seats] = /\tseats=([0-9a-f]{1,16})(?:\t|$)/.exec(rest) ?? [];
  const [, priority, count] = /\tserves=(-?\d{1,15}),(\d{1,9})(?:\t|$)/.exec(rest) ?? [];
  const [, state, serial] = /\t(probing|idle|active)=(\d{1,9})(?:\t|$)/.exec(rest) ?? [];
  return {
    activeDigest: rest.split("\t", 1)[0]!,
    level,
    ...(seats && { seats }),
    ...(count && { serves: { priority: Number(priority), count: Number(count) } }),
    ...(state && { report: { state: state as OutsideReport["state"], serial: Number(serial) } }),
  };
}
