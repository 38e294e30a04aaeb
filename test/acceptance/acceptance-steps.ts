import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, expect, onTestFailed, test } from "vitest";
import { shellWord } from "../../src/core/shell-word.ts";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { scratchDirectory } from "../../src/tools/lab/at-end.ts";
import { ip, run } from "../../src/tools/lab/lab-commands.ts";
import { builtPackage } from "../support/built-package.ts";
import { IPMI_PASSWORD, IpmiSim } from "../support/ipmi-sim.ts";
import { commandLines, fenced, manualPage, manualSection } from "../support/manual-blocks.ts";
import { IPMI } from "../support/prerequisites.ts";
import { GIT_HISTORY, RELEASE_0_4 } from "../support/released-build.ts";
import { CHROMIUM, openPage } from "./installed-page.ts";
import type { Answers, RoomMachine as Machine, Room } from "./room.ts";

/*
 * The acceptance test: two machines with systemd get the .deb and its declared dependencies. Other software is
 * installed only in the step that uses it. Commands and definitions come from the README and the manual. Each test
 * continues from the previous one. Set PACELINE_DEB to test a package that is already built.
 */

const README = readFileSync(join(ROOT, "README.md"), "utf8");

/** The command line of a page that begins with these words. */
function lineOf(page: string, start: string): string {
  const line = commandLines(page).find((each) => each.startsWith(start));
  if (line === undefined) throw new Error(`the page has no command "${start}"`);
  return line;
}

const PAGE_MS = 120_000;
const YES: Answers = [[/\[(Y\/n|y\/N)\]/, "y"]];

export const ACCEPTANCE_NEEDS = ["mmdebstrap", "curl", CHROMIUM, IPMI, GIT_HISTORY];

/** Defines the tests. `openRoom` returns two machines that have booted. */
export function testInstalledPackage(openRoom: () => Promise<Room>): void {
  const scratch = scratchDirectory("paceline-acceptance");
  const bmcs = new Map<Machine, IpmiSim>();
  let room: Room;
  let node1: Machine;
  let node2: Machine;
  let deb: string;
  let definition = "";
  let hasFailed = false;

  beforeAll(async () => {
    deb = process.env["PACELINE_DEB"] ?? builtPackage("deb", scratch.path, { isQuick: false });
    room = await openRoom();
    [node1, node2] = room.machines as [Machine, Machine];
  }, 3_600_000);

  beforeEach(() => {
    if (hasFailed) throw new Error("an earlier step has failed");
    onTestFailed(async () => {
      hasFailed = true;
      const log = "paceline status; journalctl --no-pager -u paceline -n 40; true";
      for (const machine of room.machines) console.log(await machine.shell(log).catch(String));
    });
  });

  afterAll(async () => {
    for (const bmc of bmcs.values()) bmc.stop();
    await room?.close();
    scratch.remove();
  });

  const peerOf = (machine: Machine): Machine => (machine === node1 ? node2 : node1);
  const vip = (): string => `${room.subnet}100`;

  function onAll<Result>(work: (machine: Machine) => Promise<Result>): Promise<Result[]> {
    return Promise.all(room.machines.map(work));
  }

  async function write(machine: Machine, path: string, text: string, mode = 644): Promise<void> {
    await machine.shell(`printf %s ${shellWord(text)} | install -m ${mode} /dev/stdin ${path}`);
  }

  function holder(): Promise<Machine> {
    return room.eventually(async () => {
      const has = await onAll((machine) => machine.hasAddress());
      expect(has.filter(Boolean), "machines with the address").toHaveLength(1);
      return room.machines[has.indexOf(true)]!;
    });
  }

  async function untilPrints(machine: Machine, line: string, text: string | RegExp): Promise<void> {
    await room.eventually(async () => expect(await machine.shell(line)).toMatch(text));
  }

  async function isWorking(): Promise<void> {
    for (const machine of room.machines)
      await untilPrints(machine, "paceline status --check", "2 of 2 nodes up");
  }

  /** Waits until a client gets this machine's page from nginx at the virtual address. */
  async function servedBy({ name }: Machine): Promise<void> {
    const curl = ["curl", "--silent", "--noproxy", "*", "--max-time", "1", `http://${vip()}/`];
    const answer = async () => (await run("ip", ["netns", "exec", room.switch, ...curl])).stdout;
    await room.eventually(async () => expect(await answer()).toBe(`${name}\n`));
  }

  async function apply(text: string): Promise<void> {
    definition = text;
    await write(node1, "cluster.yaml", text.replaceAll("10.0.0.", room.subnet) + room.settings);
    await node1.type(lineOf(README, "paceline config apply"), YES);
    await isWorking();
  }

  async function install(machine: Machine, file: string, page = README): Promise<string> {
    await machine.shell("rm -f paceline_*.deb");
    await machine.receive(file);
    return await machine.type(lineOf(page, "apt install"), YES);
  }

  async function formCluster(): Promise<void> {
    await node1.type(lineOf(README, "paceline init --write"), [
      [/Name of the cluster/, "edge"],
      [/Node 1 as/, ""],
      [/Node 2 as/, `node2=${room.subnet}2`],
      [/Node 3 as/, ""],
      [/What decides a split/, "ignore"],
      [/Virtual IP \(/, `${vip()}/24`],
    ]);
    await write(node2, "edge.join", await node1.shell("cat /etc/paceline/edge.join"), 600);
    await node2.shell(lineOf(README, "paceline init --join"));
    const settings = `printf %s ${shellWord(room.settings)} >>/etc/paceline/cluster.yaml`;
    await onAll((machine) => machine.shell(`${settings}; ${lineOf(README, "systemctl enable")}`));
    expect(await node1.shell(lineOf(README, "paceline status"))).toContain("edge");
    await isWorking();
    await holder();
  }

  async function purge(): Promise<void> {
    for (const machine of room.machines) {
      await machine.type("apt purge paceline", YES);
      const find =
        "find /etc /usr /var/lib /run -xdev -iname '*paceline*' ! -path '/run/systemd/*' ! -path '/var/lib/selinux/*' ! -name paceline-mail";
      expect(await machine.shell(find)).toBe("");
      const processes = "grep -lsa '/usr/lib/[p]aceline\\|^[p]acelined' /proc/[0-9]*/cmdline";
      await untilPrints(machine, `${processes} || true`, /^$/);
      expect(await machine.hasAddress()).toBe(false);
    }
  }

  test("the README's commands install and start a cluster", async () => {
    const absent = room.isBare ? "node ip ping arping ps dbus-daemon python3" : "node";
    expect(await node1.shell(`command -v ${absent} || true`)).toBe("");
    for (const output of await onAll((machine) => install(machine, deb))) {
      expect(output).toContain("1. paceline init --write");
    }
    await formCluster();
    await node1.shell("paceline node check");
  });

  test("the README's definitions apply, and nginx answers at the address", async () => {
    await onAll(async (machine) => {
      await machine.type("apt install nginx", YES);
      await machine.shell("systemctl disable --now nginx; hostname >/var/www/html/index.html");
    });
    for (const text of fenced(README, "yaml")) await apply(text);
    await servedBy(await holder());
  });

  test("the address and nginx fail over when their machine loses power", async () => {
    const lost = await holder();
    await run("sh", ["-c", lost.powerCut]);
    await servedBy(peerOf(lost));
    await lost.powerOn();
    await isWorking();
    const survivor = peerOf(lost);
    // The node that has returned may be the DC, which gets the survivor's entries in a later batch.
    await untilPrints(survivor, lineOf(README, "paceline history"), `${lost.name} is lost`);
    expect(await survivor.shell(lineOf(README, "paceline explain"))).toContain(survivor.name);
  });

  test("migrate and standby move the service", async () => {
    for (const machine of [node2, node1]) {
      await node1.shell(`paceline resource migrate web ${machine.name} --wait`);
      await servedBy(machine);
    }
    await node1.shell("paceline resource clear web --wait");
    await node2.shell(lineOf(README, "paceline node standby"));
    await servedBy(node2);
    await node2.shell("paceline node online node1 --wait");
    await isWorking();
  });

  test("the status page puts a node in standby", async () => {
    const section = manualPage("monitoring").split("## Control from the page")[1] ?? "";
    await node1.shell(lineOf(section, "(umask 077"));
    const token = (await node1.shell("cat /etc/paceline/page-token")).trim();
    await write(node2, "/etc/paceline/page-token", `${token}\n`, 600);
    await apply(`${definition}${/^monitoring:.*control.*\n/m.exec(manualPage("monitoring"))?.[0]}`);
    const { name } = await holder();
    const page = await openPage(node1, PAGE_MS);
    await page.evaluate(`{
      for (const [id, start] of [["#control-of", "node ${name}"], ["#control-do", "put in standby"]]) {
        const select = document.querySelector(id);
        select.selectedIndex = [...select.options].findIndex(({ text }) => text.startsWith(start));
        select.dispatchEvent(new Event("change"));
      }
      document.querySelector("#control-token").value = "${token}";
      document.querySelector("#control button").click();
    }`);
    await room.eventually(async () => expect(await page.text("#ask-body")).toMatch(/move\s+vip/));
    await page.evaluate(`document.querySelector("#ask-do").click()`);
    await room.eventually(async () =>
      expect(await page.text(`[aria-label=${name}] .head`)).toMatch(/standby/),
    );
    await servedBy(name === "node1" ? node2 : node1);
    await node1.shell(`paceline node online ${name} --wait`);
  });

  test("metrics name the holder of the address, and the alert rules are where the manual says", async () => {
    const curl = ["curl", "--fail", "--noproxy", "*", "http://localhost:9770/metrics"];
    const { stdout } = await run("ip", ["netns", "exec", await node1.reachLoopback(9770), ...curl]);
    const labels = `(?=[^}]*resource="vip")(?=[^}]*node="${(await holder()).name}")`;
    expect(stdout).toMatch(new RegExp(`^paceline_resource_active\\{${labels}.*\\} 1$`, "m"));
    const [rules] = JSON.parse(fenced(manualPage("monitoring"), "json")[0] ?? "").rule_files;
    expect(await node1.shell(`cat ${rules}`)).toContain("PacelineProblem");
  });

  test("a node that is cut off is fenced by IPMI, and an alert reports it", async () => {
    const text = fenced(manualPage("fence-devices"), "yaml")[0] ?? "";
    for (const [index, machine] of room.machines.entries()) {
      const address = `${room.subnet}20${index + 1}`;
      ip("-n", room.switch, "addr", "add", `${address}/32`, "dev", room.bridge);
      const directory = join(scratch.path, `bmc-${machine.name}`);
      const options = { directory, address, port: 623, namespace: room.switch };
      bmcs.set(machine, new IpmiSim({ ...options, onOff: machine.powerCut }));
      bmcs.get(machine)?.start();
    }
    await onAll(async (machine) => {
      await machine.type("apt install ipmitool", YES);
      await machine.shell(`umask 077; echo ${IPMI_PASSWORD} | tee /etc/paceline/bmc{1,2}.pass`);
      const script = 'echo "$CRM_alert_recipient $CRM_alert_task $CRM_alert_desc" >>/root/mails';
      await write(machine, "/usr/local/bin/paceline-mail", `#!/bin/sh\n${script}\n`, 755);
    });
    // ipmi_sim does not list its cipher suites, and ipmitool would wait 10 s for that in each call.
    const fencing = text
      .slice(text.indexOf("quorum:"))
      .replaceAll("10.9.0.", "10.0.0.20")
      .replaceAll("admin", "fence, cipher-suite: 3");
    await apply(
      `${definition}${fencing}${/^alerts:\n.*\n/m.exec(manualSection("monitoring", "Alerts"))?.[0]}`,
    );
    await node1.shell(lineOf(manualPage("fence-devices"), "paceline fence test"));

    const lost = await holder();
    const survivor = peerOf(lost);
    lost.setCable(false);
    await servedBy(survivor);
    await room.eventually(() => expect(bmcs.get(lost)?.orders).toEqual(["0", "1"]));
    expect(bmcs.get(survivor)?.orders).toEqual([]);
    lost.setCable(true);
    await lost.powerOn();
    await isWorking();
    expect(
      await survivor.shell(lineOf(manualPage("fence-devices"), "paceline fence history")),
    ).toContain(lost.name);
    const mails = `^ops@example.org fault .*${lost.name}[^]*^ops@example.org stable`;
    await untilPrints(survivor, "cat mails", new RegExp(mails, "m"));
  });

  test("help, man and completion work", async () => {
    expect(await node1.shell("paceline help quorum")).toContain("witness");
    expect(await node1.shell("paceline help reference")).toContain("advert-interval");
    await node1.type("apt install man-db", YES);
    for (const page of ["paceline", "pacelined", "paceline-quorum"]) {
      expect(await node1.shell(`man ${page}`)).toMatch(/^NAME$/m);
    }
    const completed = await node1.shell(`set +e
      . /usr/share/bash-completion/completions/paceline
      COMP_WORDS=(paceline node standby no) COMP_CWORD=3
      $(complete -p paceline | sed -E 's/.*-F ([^ ]+).*/\\1/')
      echo "\${COMPREPLY[@]}"`);
    expect(completed).toBe("node1 node2\n");
  });

  test("an imported keepalived configuration passes the check", async () => {
    for (const name of ["01-basic", "01-basic-node2"]) {
      await node1.receive(join(ROOT, `test/interop/keepalived-samples/${name}.conf`));
    }
    const files = "node1=01-basic.conf node2=01-basic-node2.conf";
    const addresses = "--address node1=10.77.0.1 --address node2=10.77.0.2";
    await node1.shell(`paceline import keepalived ${files} ${addresses} >imported.yaml`);
    expect(await node1.shell("cat imported.yaml")).toContain("10.77.0.100");
    await node1.shell("paceline config check imported.yaml");
  });

  test("a support bundle has the logs of both nodes", async () => {
    await node1.shell(lineOf(manualPage("operation"), "paceline report --bundle"));
    const names = await node1.shell("tar -xvf cluster.tar.gz");
    expect(names).toContain("definition.yaml");
    expect(names).not.toContain("missing.txt");
    const log = await node1.shell("cat paceline-node1/log.txt");
    for (const { name } of room.machines) expect(log).toContain(`runs as ${name} of cluster edge`);
  });

  test("purging leaves no file, process or address", purge);

  test("an upgrade from 0.4 leaves the service running", async () => {
    const earlier = builtPackage("deb", scratch.path, { checkout: RELEASE_0_4.directory });
    await onAll((machine) => install(machine, earlier));
    await formCluster();
    await apply(`${fenced(README, "yaml").at(-1)}monitoring: { listen: 127.0.0.1:9770 }\n`);
    const serving = await holder();
    const nginx = () => serving.shell("systemctl show -p InvocationID nginx");
    await servedBy(serving);
    const before = await nginx();
    for (const machine of room.machines) {
      const daemon = () =>
        machine.shell("readlink /proc/$(systemctl show -P MainPID paceline)/exe");
      const program = await daemon();
      expect(await machine.shell("paceline --version")).toContain(RELEASE_0_4.commit);
      await install(machine, deb, manualPage("upgrades"));
      await machine.shell(lineOf(manualPage("upgrades"), "paceline wait"));
      expect(await daemon()).not.toBe(program);
    }
    await isWorking();
    expect(await holder()).toBe(serving);
    expect(await nginx()).toBe(before);
    await openPage(node2, PAGE_MS);
  });

  test("removal moves the service to the other node", async () => {
    const serving = await holder();
    await serving.type("apt remove paceline", YES);
    await servedBy(peerOf(serving));
    await purge();
  });
}
