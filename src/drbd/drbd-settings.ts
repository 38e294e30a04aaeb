/** A fault in the configuration of a DRBD resource on this host. */
export interface SettingFault {
  readonly code: string;
  readonly message: string;
  readonly hint: string;
  /** DRBD would freeze or refuse the promotion when it loses its peer. Other faults endanger data or the peer. */
  readonly preventsFailover: boolean;
}

export interface DrbdSettings {
  readonly usesOwnHandler: boolean;
  readonly faults: readonly SettingFault[];
}

export interface HandlerHost {
  /** Whether the kernel could start this program. */
  canRun(program: string): boolean;
  /** Whether the cluster can commit a change after the loss of one node. */
  readonly survivesLoss: boolean;
  /** Whether another primitive uses the same name in DRBD, and therefore the same record. */
  readonly isNameShared?: boolean;
  /** Whether the agent gives a promotion score to a copy that starts without its peer. */
  readonly promotesConsistent?: boolean;
}

const USE_HANDLER = 'set fence-peer "paceline drbd fence-peer"; see: paceline help drbd';

/** Checks the output of `drbdadm dump RESOURCE`, preceded by that for the section `common`. */
export function checkDrbdSettings(dump: string, host: HandlerHost): DrbdSettings {
  const setting = (name: string): string | undefined =>
    [...dump.matchAll(new RegExp(`^\\s*${name}\\s+"?(.*?)"?;$`, "gm"))].at(-1)?.[1];
  const faults: SettingFault[] = [];
  const add = (code: string, preventsFailover: boolean, message: string, hint: string): void =>
    void faults.push({ code, message, hint, preventsFailover });
  const handler = setting("fence-peer") ?? "";
  const fencing = setting("fencing") ?? "dont-care";
  const usesOwnHandler = /\bdrbd\s+fence-peer\b/.test(handler);
  const [program = ""] = handler.split(/\s+/).filter((word) => !/^(\w+=.*|exec|)$/.test(word));
  const broken = (message: string, hint = USE_HANDLER): void =>
    add("DRBD_HANDLER", fencing !== "dont-care", message, hint);

  if (handler === "") {
    if (fencing !== "dont-care") broken("DRBD has no fence-peer handler");
  } else if (/(crm|stonith_admin)-fence-peer|rhcs_fence|drbd-peer-outdater/.test(handler)) {
    broken(`the fence-peer handler ${program} needs another cluster manager, and cannot work`);
  } else if (!host.canRun(program)) {
    broken(
      `the kernel cannot run the fence-peer handler ${program}`,
      "give its full path; /usr/local is not searched",
    );
  } else if (/\bfence\s+(reboot|off)\b/.test(handler)) {
    add(
      "DRBD_HANDLER",
      false,
      "the fence-peer handler cuts the power of a healthy peer, even for a standby",
      USE_HANDLER,
    );
  } else if (usesOwnHandler && !/\bdrbd\s+fence-peer[^;&|]*(>&\d)?$/.test(handler)) {
    broken("DRBD does not get the exit code of its fence-peer handler");
  } else if (usesOwnHandler && !host.survivesLoss) {
    broken(
      "the fence-peer handler needs quorum, which one of these two nodes lacks alone",
      "add fencing: paceline help fencing",
    );
  } else if (!usesOwnHandler && /(^|\/)paceline$/.test(program)) {
    broken(`"${handler}" is not a fence-peer handler`);
  }
  if (usesOwnHandler && host.isNameShared) {
    broken("the handler cannot tell two DRBD resources of one name apart", "rename one in DRBD");
  }
  return { usesOwnHandler, faults: [...faults, ...lossRisks(setting, host)] };
}

/** The settings with which a failover works, but can lose writes. */
function lossRisks(
  setting: (name: string) => string | undefined,
  host: HandlerHost,
): SettingFault[] {
  const faults: SettingFault[] = [];
  const add = (code: string, message: string, hint: string): void =>
    void faults.push({ code, message, hint, preventsFailover: false });
  const fencing = setting("fencing") ?? "dont-care";
  // DRBD 9 can use its own quorum instead of a handler.
  const hasQuorum = (setting("quorum") ?? "off") !== "off";
  if (fencing !== "resource-and-stonith" && !hasQuorum) {
    add(
      "DRBD_FENCING",
      `with "fencing ${fencing}", DRBD confirms writes before the peer is marked as outdated`,
      'set "fencing resource-and-stonith;" and a handler: paceline help drbd',
    );
  }
  const protocol = setting("protocol")?.toUpperCase() ?? "C";
  if (protocol !== "C") {
    add(
      "DRBD_PROTOCOL",
      `with DRBD's protocol ${protocol}, a failover can lose synced writes`,
      'set "protocol C;"',
    );
  }
  if (host.promotesConsistent) {
    add(
      "DRBD_SCORE",
      "a copy that starts without its peer can be promoted, which loses writes if its disk failed just before the peer was lost",
      "make the first number of adjust_master_score 0",
    );
  }
  return faults;
}
