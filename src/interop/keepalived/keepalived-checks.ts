import { readableShellWord, shellWord } from "../../core/shell-word.ts";
import { commandByNode } from "./keepalived-commands.ts";
import { numberOf, SECONDS, timeoutIn } from "./keepalived-numbers.ts";
import { withPort } from "./keepalived-places.ts";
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
  readonly command: string;
  readonly timing: Readonly<Record<string, string>>;
  readonly weight: number;
}

/** keepalived's defaults. */
const DEFAULTS = { interval: "1s", rise: "1", fall: "1" } as const;

const REVERSED = "`reverse` is not supported: write a check with the opposite command";

const WEIGHT = [-254, 254] as const;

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
  const isFile = kind.endsWith("track_file");
  const weight = numberOf(inner, "weight", WEIGHT, remarks) ?? (isFile ? 1 : 0);
  if (kind === "vrrp_script") {
    return has(inner, "script")
      ? { ...scriptSettings(block, remarks), weight }
      : leaveOut("it names no script, and keepalived ignores it");
  }
  if (kind === "vrrp_track_process") {
    const line = inner.findLast(({ words }) => words[0] === "process");
    if (line?.words[2] !== undefined) remarks.say(line, "is matched without its parameters");
    const option = has(inner, "full_command") ? "-f" : "-x";
    const command = `pgrep ${option} ${readableShellWord(settingOf(inner, "process") ?? "")}`;
    return { command, timing: DEFAULTS, weight };
  }
  // With a weight of 0 any value but 0 is a failure (keepalived.conf(5), "Track files").
  const file = readableShellWord(settingOf(inner, "file") ?? "");
  const command = `test ! -s ${file} || test "$(cat ${file})" = 0`;
  return { command, timing: DEFAULTS, weight };
}

const FILE_WEIGHT =
  "the number in the file is added to the priority, which a check can't do; a check with a command can compare it";

/** Converts `</dev/tcp/127.0.0.1/80` to a TCP check, because it needs bash and checks run in sh. */
export function questionOf(
  byHost: ReadonlyMap<string, readonly string[]>,
): Readonly<Record<string, string>> {
  const [, host = "", port] = BASH_TCP.exec(commandByNode(byHost)) ?? [];
  if (port !== undefined) return { tcp: withPort(host, port) };
  const inBash = (each: string) => (BASH_TCP.test(each) ? `bash -c ${shellWord(each)}` : each);
  return {
    command: commandByNode(new Map([...byHost].map(([name, own]) => [name, own.map(inBash)]))),
  };
}

const BASH_TCP = /^\s*<\s*\/dev\/tcp\/([^/\s]+)\/(\d+)\s*$/;

function scriptSettings(
  { inner }: KeepalivedBlock,
  remarks: KeepalivedRemarks,
): Omit<TrackedCheck, "weight"> {
  const script = inner.findLast(({ words }) => words[0] === "script")!;
  const command = script.words.slice(1).join(" ");
  if (/\.\w+$/.test(script.words[1]?.split(/\s/)[0] ?? "")) remarks.say(script, STOPS_KEEPALIVED);
  if (script.words.length > 2) {
    remarks.say(script, "gets its unquoted arguments here; keepalived 2 ignores them");
  }
  if (/[|&;>]/.test(command.replace(/'[^']*'|"[^"]*"/g, ""))) {
    remarks.say(
      script,
      "runs in a shell here; keepalived 2 may have passed |, &, ; and > as arguments",
    );
  }
  const count = (name: string) => String(numberOf(inner, name, [1, 1000], remarks) ?? 1);
  // keepalived treats 0 as 1.
  const interval = Math.max(0.1, numberOf(inner, "interval", SECONDS, remarks) || 1);
  const timing = {
    interval: `${interval}s`,
    ...timeoutIn(inner, "timeout", { interval, timeout: interval }, remarks),
    rise: count("rise"),
    fall: count("fall"),
  };
  return { command, timing };
}

/** Many scripts stop keepalived in order to release the address. */
const STOPS_KEEPALIVED =
  "names a file that the import did not read: if that script stops keepalived to move the address, make it exit with 1 instead";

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
      const lose = (why: string): [] => {
        remarks.lose(line, why, `${kind} ${name}`);
        return [];
      };
      // keepalived reads one name per line (vrrp_track.c, alloc_track_script).
      if (rest.length > 0 && rest[0] !== "weight") {
        return leaveOut(`keepalived ignores it for "${rest[0]}": each line may name only one`);
      }
      const weight = numberOf([{ ...line, words: rest }], "weight", WEIGHT, remarks);
      if (rest.includes("reverse")) return lose(REVERSED);
      const isFile = kind === "track_file" && checks.has(name);
      if (isFile && (weight ?? checks.get(name)?.weight) !== 0) return lose(FILE_WEIGHT);
      if (kind === "track_interface") {
        if (name !== own) return [linkCheck(name, weight, checks)];
        return weight
          ? leaveOut("the address leaves a node without this link, whatever the weight")
          : [];
      }
      return checks.has(name)
        ? [{ check: name, weight }]
        : lose("its definition is left out, or does not precede this line as keepalived requires");
    });
}

export function linkCheck(
  nic: string,
  weight: number | undefined,
  checks: Map<string, TrackedCheck>,
): Tracked {
  const command = `grep -q 1 /sys/class/net/${nic}/carrier`;
  const check = `link_${nic}`;
  checks.set(check, { command, timing: DEFAULTS, weight: 0 });
  return { check, weight, isLink: true };
}
