import { numberOf, SECONDS, timeoutIn } from "./keepalived-numbers.ts";
import type { KeepalivedRemarks } from "./keepalived-remarks.ts";
import { has, type KeepalivedBlock, settingOf } from "./keepalived-text.ts";

export interface Tracked {
  readonly check: string;
  /** If undefined, the check's own weight applies. */
  readonly weight: number | undefined;
  /** True for a check of an interface's link. */
  readonly isLink?: boolean;
}

export interface TrackedCheck {
  readonly settings: Readonly<Record<string, string>>;
  readonly weight: number;
}

/** keepalived's defaults. */
const DEFAULTS = { interval: "1s", rise: "1", fall: "1" } as const;

const REVERSED = "`reverse` is not supported: write a check with the opposite command";

const WEIGHT = [-254, 254] as const;

/** Settings that are imported or do not affect the result. */
const READ = new Set(
  "script interval timeout weight rise fall process file init_file full_command init_fail".split(
    " ",
  ),
);

/**
 * Converts a `vrrp_script` or a similar block. Returns undefined for other blocks, and, with a
 * remark, for unsupported ones.
 */
export function checkOf(
  block: KeepalivedBlock,
  remarks: KeepalivedRemarks,
): TrackedCheck | undefined {
  const [kind = "", name = ""] = block.words;
  if (!/^(vrrp_script|vrrp_track_process|(vrrp_)?track_file)$/.test(kind)) return undefined;
  const { inner } = block;
  const leaveOut = (why: string): undefined => {
    remarks.say(block, `${name} is left out: ${why}`);
  };
  if (inner.some(({ words }) => words[0] === "weight" && words[2] === "reverse")) {
    return leaveOut(REVERSED);
  }
  for (const each of inner) {
    const [word = "", value] = each.words;
    if (READ.has(word) || (word === "user" && value === "root")) continue;
    remarks.leaveOut(each, word === "user" ? "checks run as root" : NO_SETTING);
  }
  const isFile = kind.endsWith("track_file");
  const weight = numberOf(inner, "weight", WEIGHT, remarks) ?? (isFile ? 1 : 0);
  if (kind === "vrrp_script") {
    return has(inner, "script")
      ? { settings: scriptSettings(block, remarks), weight }
      : leaveOut("it names no script, and keepalived ignores it");
  }
  if (kind === "vrrp_track_process") {
    const option = has(inner, "full_command") ? "-f" : "-x";
    const command = `pgrep ${option} ${quoted(settingOf(inner, "process") ?? "")}`;
    return { settings: { command, ...DEFAULTS }, weight };
  }
  // With a weight of 0 any value but 0 is a failure (keepalived.conf(5), "Track files").
  const command = `test "$(cat ${settingOf(inner, "file") ?? ""})" = 0`;
  return { settings: { command, ...DEFAULTS }, weight };
}

const NO_SETTING = "checks have no such setting";

const FILE_WEIGHT =
  "the number in the file is added to the priority, which a check can't do; a check with a command can compare it";

function quoted(text: string): string {
  return /^[\w./-]+$/.test(text) ? text : `'${text}'`;
}

/** Converts `</dev/tcp/127.0.0.1/80` to a TCP check, because it needs bash and checks run in sh. */
function questionOf(script: string): Readonly<Record<string, string>> {
  const [, host = "", port] = /^<\s*\/dev\/tcp\/([^/\s]+)\/(\d+)$/.exec(script.trim()) ?? [];
  if (port === undefined) return { command: script };
  return { tcp: host.includes(":") ? `[${host}]:${port}` : `${host}:${port}` };
}

function scriptSettings(
  { inner }: KeepalivedBlock,
  remarks: KeepalivedRemarks,
): Readonly<Record<string, string>> {
  const script = inner.findLast(({ words }) => words[0] === "script")!;
  const command = script.words.slice(1).join(" ");
  if (/\.\w+$/.test(script.words[1]?.split(/\s/)[0] ?? "")) remarks.say(script, STOPS_KEEPALIVED);
  const count = (name: string) => String(numberOf(inner, name, [1, 1000], remarks) ?? 1);
  // keepalived treats 0 as 1.
  const interval = Math.max(0.1, numberOf(inner, "interval", SECONDS, remarks) || 1);
  return {
    ...questionOf(command),
    interval: `${interval}s`,
    ...timeoutIn(inner, "timeout", { interval, timeout: interval }, remarks),
    rise: count("rise"),
    fall: count("fall"),
  };
}

/** Many scripts stop keepalived in order to release the address. */
const STOPS_KEEPALIVED = "must end with exit 1 where it stops keepalived to move the address";

/**
 * Reads tracking lists such as `track_script { check weight 5 }`. Skips the instance's own
 * interface, which vip monitors.
 */
export function trackedIn(
  inner: readonly KeepalivedBlock[],
  checks: Map<string, TrackedCheck>,
  own: string | undefined,
  remarks: KeepalivedRemarks,
): Tracked[] {
  const lists = ["track_script", "track_process", "track_file", "track_interface"];
  return inner
    .filter(({ words }) => lists.includes(words[0] ?? ""))
    .flatMap((list) => list.inner.map((line) => ({ kind: list.words[0]!, line })))
    .flatMap(({ kind, line }): Tracked[] => {
      const [name = "", ...rest] = line.words;
      const leaveOut = (why: string): [] => {
        remarks.leaveOut(line, why, `${kind} ${name}`);
        return [];
      };
      // keepalived reads one name per line (vrrp_track.c, alloc_track_script).
      if (rest.length > 0 && rest[0] !== "weight") {
        return leaveOut(`keepalived ignores it for "${rest[0]}": each line may name only one`);
      }
      const weight = numberOf([{ ...line, words: rest }], "weight", WEIGHT, remarks);
      if (rest.includes("reverse")) return leaveOut(REVERSED);
      const isFile = kind === "track_file" && checks.has(name);
      if (isFile && (weight ?? checks.get(name)?.weight) !== 0) return leaveOut(FILE_WEIGHT);
      if (kind === "track_interface") {
        return name === own ? [] : [linkCheck(name, weight, checks)];
      }
      return checks.has(name)
        ? [{ check: name, weight }]
        : leaveOut("it is not defined earlier in the file, so keepalived ignores it");
    });
}

export function linkCheck(
  nic: string,
  weight: number | undefined,
  checks: Map<string, TrackedCheck>,
): Tracked {
  const command = `grep -q 1 /sys/class/net/${nic}/carrier`;
  const check = `link_${nic}`;
  checks.set(check, { settings: { command, ...DEFAULTS }, weight: 0 });
  return { check, weight, isLink: true };
}
