import { isBrokenAddress } from "../../model/definition/vip-addresses.ts";
import { accountFor } from "./keepalived-accounting.ts";
import { addressesIn, routeText, ruleText } from "./keepalived-addresses.ts";
import { mailOf } from "./keepalived-alerts.ts";
import { checkOf, linkCheck, type TrackedCheck, trackedIn } from "./keepalived-checks.ts";
import type { KeepalivedHost, Notify, SyncGroup, VrrpInstance } from "./keepalived-model.ts";
import { numberOf } from "./keepalived-numbers.ts";
import { isAddress } from "./keepalived-places.ts";
import type { KeepalivedRemarks } from "./keepalived-remarks.ts";
import { servicesOf } from "./keepalived-services.ts";
import { has, type KeepalivedBlock, linesOf, settingOf, switchOf } from "./keepalived-text.ts";
import { readVirtualMac } from "./keepalived-vmac.ts";

/** The global settings and checks that instances and groups use. */
interface Known {
  readonly checks: Map<string, TrackedCheck>;
  /** `vrrp_strict`: no `preempt_delay` (vrrp.c, vrrp_complete_instance). */
  readonly isStrict: boolean;
  /** `vrrp_garp_master_refresh`, the default of the instances. */
  readonly refresh: number | undefined;
}

const REFRESH_RANGE = [0, 2 ** 32 - 1] as const;

/** The priority of the address owner, which always preempts and ignores the weights of checks. */
export const OWNER = 255;

export function readHost(
  name: string,
  blocks: readonly KeepalivedBlock[],
  remarks: KeepalivedRemarks,
): KeepalivedHost {
  const checks = new Map<string, TrackedCheck>();
  const instances: VrrpInstance[] = [];
  const groups: SyncGroup[] = [];
  const globals = blocks.filter(({ words }) => words[0] === "global_defs").flatMap((b) => b.inner);
  accountFor(blocks, remarks);
  const refresh = numberOf(globals, "vrrp_garp_master_refresh", REFRESH_RANGE, remarks);
  const strict = globals.find(({ words }) => words[0] === "vrrp_strict");
  if (strict !== undefined) remarks.say(strict, "no longer blocks packets to the addresses");
  const known = { checks, refresh, isStrict: strict !== undefined };
  // Order matters: keepalived tracks only checks defined earlier (vrrp_track.c,
  // find_script_by_name).
  for (const block of distinct(blocks, remarks)) {
    const [kind, id = ""] = block.words;
    const check = checkOf(block, remarks);
    if (check !== undefined && checks.has(id))
      remarks.leaveOut(block, `another check is named ${id}`);
    else if (check !== undefined) checks.set(id, check);
    else if (kind === "vrrp_instance") instances.push(...instanceOf(block, known, remarks));
    else if (kind === "vrrp_sync_group") groups.push(groupOf(block, known, remarks));
  }
  remarkUnused(blocks, remarks);
  const services = servicesOf(blocks, remarks);
  const asked = [...instances, ...groups].map(({ notify }) => notify.mails);
  const mail = mailOf(globals, asked, services.length > 0, remarks);
  return {
    name,
    instances,
    groups,
    checks,
    services,
    mail,
  };
}

/** keepalived uses the first of several blocks with one name. */
function distinct(blocks: readonly KeepalivedBlock[], remarks: KeepalivedRemarks) {
  const seen = new Set<string>();
  return blocks.filter((block) => {
    const title = block.words.join(" ");
    const isRepeated = title.startsWith("vrrp_") && seen.has(title);
    if (isRepeated) remarks.leaveOut(block, "keepalived uses the first block of that name", title);
    seen.add(title);
    return !isRepeated;
  });
}

/** Reports scripts that nothing tracks, and members of sync groups that do not exist. */
function remarkUnused(blocks: readonly KeepalivedBlock[], remarks: KeepalivedRemarks): void {
  const inner = blocks.flatMap((block) => block.inner);
  const named = (kind: string) => blocks.filter(({ words }) => words[0] === kind);
  const tracked = new Set(linesOf(inner, "track_script").flatMap(({ words }) => words));
  for (const script of named("vrrp_script").filter(({ words }) => !tracked.has(words[1] ?? ""))) {
    remarks.leaveOut(script, "no track_script names it", script.words.join(" "));
  }
  const instances = new Set(named("vrrp_instance").map(({ words }) => words[1]));
  for (const line of linesOf(inner, "group")) {
    for (const member of line.words.filter((each) => !instances.has(each))) {
      remarks.lose(line, "there is no vrrp_instance of that name", member);
    }
  }
}

/** Returns an empty list, with a remark, if all addresses of the instance are invalid. */
function instanceOf(
  block: KeepalivedBlock,
  { checks, isStrict, refresh }: Known,
  remarks: KeepalivedRemarks,
): VrrpInstance[] {
  const { inner, virtualMac } = readVirtualMac(block.inner, remarks);
  const nic = settingOf(inner, "interface");
  const addresses = addressesIn(inner, remarks);
  const name = block.words[1] ?? "VRRP";
  const [wrong] = linesOf(inner, "virtual_ipaddress");
  if (addresses.length === 0 && wrong !== undefined) {
    const why = `"${wrong.words.join(" ")}" (line ${wrong.line}) is not an address`;
    remarks.leaveOutWhole(block, why, `vrrp_instance ${name}`);
    return [];
  }
  const own = ["unicast_src_ip", "mcast_src_ip"].flatMap((word) => {
    return inner.filter((each) => each.words[0] === word && isHostAddress(each, 1, remarks));
  });
  // A vip monitors its own interface.
  const ignoresLink = has(inner, "dont_track_primary");
  const isWatched = !ignoresLink && addresses.some((each) => (each.nic ?? nic) === nic);
  const ownLink = isWatched || ignoresLink || nic === undefined ? [] : [linkCheck(nic, 0, checks)];
  for (const each of addresses.length === 0 ? inner : []) {
    if (!/^virtual_(routes|rules)$/.test(each.words[0] ?? "")) continue;
    remarks.lose(each, "a vip needs an address; use ocf:heartbeat:Route, or a notify script");
  }
  const instance = {
    name,
    interface: nic,
    routerId: settingOf(inner, "virtual_router_id") ?? "",
    priority: numberOf(inner, "priority", [1, OWNER], remarks) ?? 100,
    failback: failbackOf(inner, isStrict, remarks),
    addresses,
    virtualMac,
    ignoresLink,
    routes: readRoutesOrRules(inner, "virtual_routes", remarks),
    rules: readRoutesOrRules(inner, "virtual_rules", remarks),
    tracked: [...trackedIn(inner, checks, isWatched ? nic : undefined, remarks), ...ownLink],
    refresh: numberOf(inner, "garp_master_refresh", REFRESH_RANGE, remarks) ?? refresh,
    ownAddress: own[0]?.words[1]?.split("/")[0],
    peers: linesOf(inner, "unicast_peer")
      .filter((line) => isHostAddress(line, 0, remarks))
      .map((line) => line.words[0]!.split("/")[0]!),
    notify: notifyOf(inner, remarks),
  };
  return [instance];
}

/** keepalived does not accept host names. */
function isHostAddress(line: KeepalivedBlock, at: number, remarks: KeepalivedRemarks): boolean {
  const text = line.words[at] ?? "";
  if (isAddress(text)) return true;
  remarks.leaveOut(line, `"${text}" is not an address`);
  return false;
}

/** Skips entries with an invalid address, as keepalived does. */
function readRoutesOrRules(
  inner: readonly KeepalivedBlock[],
  list: "virtual_routes" | "virtual_rules",
  remarks: KeepalivedRemarks,
): string[] {
  return linesOf(inner, list).flatMap((line) => {
    const { words } = line;
    const text = list === "virtual_routes" ? routeText(words) : ruleText(words);
    const broken = words.find(isBrokenAddress);
    if (text !== undefined && broken === undefined) return text;
    const why =
      broken === undefined
        ? "add it to the host's network configuration by hand"
        : `${broken} is not an address`;
    remarks.leaveOut(line, why, `${list} ${words.join(" ")}`);
    return [];
  });
}

function failbackOf(
  inner: readonly KeepalivedBlock[],
  isStrict: boolean,
  remarks: KeepalivedRemarks,
): VrrpInstance["failback"] {
  const isOwner = Number(settingOf(inner, "priority")) === OWNER;
  if (settingOf(inner, "state") === "MASTER") return "always";
  const last = inner.findLast(({ words }) => /^(no)?preempt$/.test(words[0] ?? ""));
  if (last?.words[0] === "nopreempt" && !isOwner) return "never";
  const seconds = numberOf(inner, "preempt_delay", [0, 1000], remarks) ?? 0;
  return seconds > 0 && !(switchOf(inner, "strict_mode") ?? isStrict)
    ? `after ${seconds}s`
    : "always";
}

function groupOf(block: KeepalivedBlock, { checks }: Known, remarks: KeepalivedRemarks): SyncGroup {
  const { inner } = block;
  return {
    name: block.words[1] ?? "group",
    members: linesOf(inner, "group").flatMap(({ words }) => words),
    notify: notifyOf(inner, remarks),
    tracked: trackedIn(inner, checks, undefined, remarks),
    hasWeights: has(inner, "sync_group_tracking_weight") || has(inner, "global_tracking"),
  };
}

const NOTIFY_WORDS: Readonly<Record<keyof Notify["commands"], string>> = {
  master: "notify_master",
  backup: "notify_backup",
  fault: "notify_fault",
  stop: "notify_stop",
  any: "notify",
};

/** Describes the words that follow a script. */
function userRemark(words: readonly string[]): string {
  if (/^[a-z_][\w.-]*$/i.test(words[0]!))
    return `runs as root here; keepalived ran it as the user ${words[0]}`;
  return `runs without "${words.join(" ")}": keepalived expects a user name after the script; to pass arguments, put them in quotes with the script`;
}

function notifyOf(inner: readonly KeepalivedBlock[], remarks: KeepalivedRemarks): Notify {
  const commands = Object.entries(NOTIFY_WORDS).flatMap(([state, word]) => {
    const [first, ...others] = inner.filter(({ words }) => words[0] === word);
    if (first === undefined) return [];
    for (const each of others) {
      remarks.leaveOut(each, "keepalived runs only the first one; a script can run several");
    }
    // Only the first word is the script, quoted if it has arguments; then come a user and a group (lib/notify.c).
    const [, command = "", ...rest] = first.words;
    if ((rest[0] ?? "root") !== "root") remarks.say(first, userRemark(rest));
    return [[state, command] as const];
  });
  return { commands: Object.fromEntries(commands), mails: switchOf(inner, "smtp_alert") };
}
