import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { ROOT } from "../../src/tools/build/checkout.ts";

/** The oldest systemd that packages ask for: RHEL 8 has it. */
const OLDEST = 239;

/**
 * The release that brought each directive: systemd's NEWS, and "Added in version" in its manual
 * (https://www.freedesktop.org/software/systemd/man/latest/systemd.directives.html). 0: before 183.
 */
const SINCE: Readonly<Record<string, number>> = {
  After: 0,
  Before: 0,
  CapabilityBoundingSet: 0,
  Delegate: 218,
  Description: 0,
  Environment: 0,
  EnvironmentFile: 0,
  ExecReload: 0,
  ExecStart: 0,
  ExecStartPre: 0,
  KillMode: 0,
  LimitNOFILE: 0,
  LockPersonality: 235,
  MemoryMin: 240,
  MemorySwapMax: 232,
  Nice: 0,
  NoNewPrivileges: 187,
  NotifyAccess: 0,
  OOMPolicy: 243,
  OOMScoreAdjust: 0,
  PrivateDevices: 209,
  PrivateTmp: 0,
  ProtectControlGroups: 232,
  ProtectHome: 214,
  ProtectKernelModules: 232,
  ProtectKernelTunables: 232,
  ProtectSystem: 214,
  RefuseManualStop: 0,
  Restart: 0,
  RestartKillSignal: 244,
  RestartPreventExitStatus: 189,
  RestartSec: 0,
  RestrictAddressFamilies: 211,
  RestrictNamespaces: 233,
  RestrictSUIDSGID: 242,
  RuntimeDirectory: 211,
  RuntimeDirectoryMode: 211,
  RuntimeDirectoryPreserve: 235,
  Slice: 205,
  StartLimitIntervalSec: 230,
  StateDirectory: 235,
  StateDirectoryMode: 235,
  StopWhenUnneeded: 0,
  SyslogIdentifier: 0,
  TasksMax: 227,
  TimeoutStartSec: 188,
  TimeoutStopSec: 188,
  Type: 0,
  UMask: 0,
  WantedBy: 0,
  Wants: 0,
};

/** An older systemd passes over what it does not know, with a line in its log. Why that does no harm: */
const DISPENSABLE: Readonly<Record<string, string>> = {
  MemoryMin: "the daemon then competes for memory like any other process",
  OOMPolicy: "before it, systemd took no notice of what the kernel killed in a service",
  RestartKillSignal: "at SIGTERM the daemon asks systemd whether it is to start again",
  RestrictSUIDSGID: "the arbiter has no other reason to make such files",
};

const units = readdirSync(join(ROOT, "systemd")).filter((name) => /\.(service|target)$/.test(name));
const files = [...units.map((name) => `systemd/${name}`), "agents/lib/systemd-unit"];

describe.each(files)("%s", (file) => {
  const text = readFileSync(join(ROOT, file), "utf8");
  const directives = [...text.matchAll(/(?:^|\$\{nl\}|=)([A-Z][A-Za-z]+)=/gm)].map(
    ([, name]) => name!,
  );

  test(`goes with systemd ${OLDEST}`, () => {
    expect(directives).not.toEqual([]);
    const unknown = directives.filter((name) => !(name in SINCE));
    expect(unknown, "say since when there is").toEqual([]);
    const newer = directives.filter((name) => SINCE[name]! > OLDEST);
    expect(newer.filter((name) => !(name in DISPENSABLE))).toEqual([]);
  });
});
