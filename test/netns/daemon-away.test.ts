import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, describe, expect, test } from "vitest";
import { readProc } from "../../src/io/process/proc-files.ts";
import { Lab } from "../../src/tools/lab/lab.ts";
import { pidsIn, until } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

/** Logs its operations. With `hang`, that operation detaches processes in three ways and never ends. With `slow`, it waits for a file. */
const AGENT = `#!/bin/sh
state=$HA_RSCTMP/$OCF_RESOURCE_INSTANCE
case $1 in
monitor) [ ! -e $state ] || crm_master -v 5; exit $(cat $state || echo 7) ;;
start | demote) crm_master -v 5 || exit 1; echo 0 >$state ;;
promote) echo 8 >$state ;;
stop) crm_master -D && crm_mon -1 || exit 1; rm -f $state ;;
notify) exit 0 ;;
*) exit 3 ;;
esac
if [ $1 = "$OCF_RESKEY_hang" ]; then
  (env -i sleep 600 &)
  setsid -f sleep 600
  env -i setsid sleep 600 &
fi
echo $OCF_RESOURCE_INSTANCE $1 $OCF_RESKEY_CRM_meta_timeout $OCF_RESKEY_password $OCF_RESKEY_mode $OCF_RESKEY_CRM_meta_notify_stop_uname >>$HA_RSCTMP/log
[ $1 != "$OCF_RESKEY_slow" ] || { until [ -e $state.go ]; do sleep 0.1; done; echo finished >&2; echo finished >>$HA_RSCTMP/log; }
[ $1 != "$OCF_RESKEY_hang" ] || exec sleep 600
`;

describe.skipIf(lacks(NAMESPACES))("a daemon and its helpers", { timeout: 120_000 }, () => {
  let lab: Lab;
  let node: LabNode;
  afterEach(() => lab.close());

  function start(text: string, properties = "fencing-enabled: false, grace-period: 0s"): void {
    const definition = `cluster: away
nodes: { node1: 10.77.0.1 }
messaging: { key-file: KEYFILE }
properties: { ${properties} }
${text}`;
    const daemonArgs = ["--watchdog", "software-reboot", "--sysrq", "NODEDIR/sysrq"];
    lab = new Lab({ nodes: ["node1"], definition, withAgents: true, daemonArgs });
    node = lab.node("node1");
    writeFileSync(join(lab.agentDir, "logger"), AGENT, { mode: 0o755 });
    writeFileSync(join(lab.directory, "key.pass"), "old\n");
    writeFileSync(join(node.agentRunDir, "log"), "");
    node.start();
  }

  const log = () => readFileSync(join(node.agentRunDir, "log"), "utf8");
  const logged = (text: string) => until(text, async () => log().includes(text));
  const find = (pattern: RegExp) =>
    pidsIn(node.namespace).filter((pid) => pattern.test(readProc(pid, "cmdline")));

  /** Kills the daemon, and returns the operations that ran until the node's last process had ended. */
  async function stopsAfterKill(): Promise<string[]> {
    const before = log().length;
    await node.kill();
    await until("no process is left", async () => pidsIn(node.namespace).length === 0);
    return log().slice(before).trim().split("\n");
  }

  test("the guardian ends a start under way, and stops with the current password", async () => {
    start(`resources:
  db: { agent: ocf:paceline:logger, params: { hang: start, password-file: KEYFILE.pass } }`);
    await logged("db start 20000 old");
    writeFileSync(join(lab.directory, "key.pass"), "new\n");
    expect(await stopsAfterKill()).toEqual(["db stop 20000 new"]);
  });

  test.each(["start", "promote"])("a restarted daemon adopts a running %s", async (slow) => {
    start(`resources:
  db: { agent: ocf:paceline:logger, params: { slow: ${slow} } }
  dbs: { clone: db, meta: { promotable: true } }
  app: { agent: ocf:paceline:logger }
defaults: { operation: { timeout: 90s } }
constraints: { order: [ { first: "dbs:promote", then: "app:start" } ] }`);
    await logged(`db ${slow}`);
    await node.restart();
    await until("only that operation is left", async () => {
      const running = (await node.report())?.transition.running;
      return running?.map(({ operation }) => operation).join() === slow;
    });
    writeFileSync(join(node.agentRunDir, "db.go"), "");
    await logged("app start");
    const expected = "db start\ndb promote\napp start\n".replace(slow, `${slow}\nfinished`);
    expect(log().replaceAll(" 90000", "")).toBe(expected);
  });

  test("the guardian leaves resources in maintenance running, until the maintenance ends", async () => {
    start(
      "resources: { db: { agent: ocf:paceline:logger }, ip: { agent: vip, params: { ip: 10.77.0.100/24 } } }",
    );
    const setMaintenance = async (isOn: boolean): Promise<void> => {
      await until("it is idle", async () => (await node.paceline("wait", "5s")).code === 0);
      await node.paceline("property", "set", `maintenance-mode=${isOn}`);
      const file = join(node.runDir, "guardian.kept");
      await until("the guardian knows", async () => existsSync(file) === isOn);
    };
    await logged("db start");
    await setMaintenance(true);
    expect(await stopsAfterKill()).toEqual([""]);
    expect(await node.hasAddress("10.77.0.100")).toBe(true);
    node.start();
    await setMaintenance(false);
    expect(log()).toBe("db start 20000\n");
    expect(await stopsAfterKill()).toEqual(["db stop 20000"]);
    expect(await node.hasAddress("10.77.0.100")).toBe(false);
  });

  test("the guardian runs the operations of a clean stop", async () => {
    start(`resources:
  app: { agent: ocf:paceline:logger, operations: { start: { timeout: 40s, params: { mode: cold } } } }
  db:
    agent: ocf:paceline:logger
    operations: { demote: { timeout: 50s }, stop: { timeout: 5min, params: { mode: fast } } }
  dbs: { clone: db, meta: { promotable: true, notify: true } }
  disk: { agent: ocf:paceline:logger }
constraints:
  order:
    - { first: "dbs:promote", then: "app:start" }
    - { first: disk, then: dbs, kind: Optional }`);
    const stops = [
      "app stop 20000",
      "db demote 50000 node1",
      "db stop 300000 fast node1",
      "disk stop 20000",
    ];
    await logged("app start");
    await node.stop();
    expect(log().trim().split("\n").slice(-4)).toEqual(stops);
    writeFileSync(join(node.agentRunDir, "log"), "");
    node.start();
    await logged("app start");
    expect(await stopsAfterKill()).toEqual(stops);
  });

  test("helpers that are stopped or killed are reported and replaced", async () => {
    start(
      "resources: { db: { agent: ocf:paceline:logger }, ip: { agent: vip, params: { ip: 10.77.0.100/24 } } }",
      "fencing-watchdog-timeout: 60s",
    );
    await logged("db start");
    const helpers = {
      guardian: /lib\/guardian\0/,
      "hang watch": /bash\/hang-watch\0/,
      "software watchdog": /bash\/watchdog\0/,
      "address helper": /perl\/address-keeper\0/,
      "network monitor": /^ip\0-o\0monitor/,
    };
    const named = (event: string) =>
      node.logEntries().flatMap((each) => (each.event === event ? [each["helper"]] : []));
    const expected: string[] = [];
    for (const signal of ["SIGSTOP", "SIGKILL"] as const) {
      const pids = await until("each helper runs once", async () => {
        const found = Object.values(helpers).map(find);
        return found.every((each) => each.length === 1) && found.flat();
      });
      for (const pid of pids) process.kill(pid, signal);
      expected.push(...Object.keys(helpers));
      await until("all run again", async () => named("helper-restored").length === expected.length);
      expect(named("helper-lost").sort()).toEqual(expected.sort());
      await expect
        .poll(() => pidsIn(node.namespace).filter((pid) => pids.includes(pid)))
        .toEqual([]);
    }
    const report = await node.report();
    expect(report?.warnings.map(({ code }) => code)).not.toContain("HELPER_LOST");
    expect(log()).toBe("db start 20000\n");
    await node.kill();
    await logged("db stop");
  });
});
