/* Follows the tutorials on machines with systemd and the package, and compares their sample output. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { scratchDirectory } from "../../src/tools/lab/at-end.ts";
import { ip, run, until } from "../../src/tools/lab/lab-commands.ts";
import { type Machine, MachineRoom } from "../acceptance/machines.ts";
import { builtPackage } from "../support/built-package.ts";
import { debianRoot } from "../support/debian-root.ts";
import { FollowedPage, type Terminals } from "../support/followed-page.ts";
import { IPMI_PASSWORD, IpmiSim } from "../support/ipmi-sim.ts";
import { CONTAINERS, IPMI, lacks } from "../support/prerequisites.ts";

const PACKAGES =
  "iproute2 libatomic1 nginx ipmitool postgresql mariadb-server mariadb-backup redis-server";
const REPLICAS = ["node2", "node3"];

describe.skipIf(lacks(CONTAINERS, "mmdebstrap", IPMI))(
  "the tutorials",
  { timeout: 900_000 },
  () => {
    const scratch = scratchDirectory("paceline-tutorials");
    let deb = "";
    let tree = "";

    beforeAll(() => {
      deb = process.env["PACELINE_DEB"] ?? builtPackage("deb", scratch.path);
      // In a container, the installation of tzdata could not replace /etc/localtime.
      tree = debianRoot("systemd systemd-sysv tzdata", PACKAGES);
    }, 900_000);
    afterAll(() => scratch.remove());

    /** Empty machines, with the package in root's home. */
    async function bootMachines(count: number) {
      const names = Array.from({ length: count }, (_, i) => `node${i + 1}`);
      const room = new MachineRoom(names, tree);
      onTestFinished(() => room.close());
      await room.onAll(async (machine) => {
        await machine.boot();
        machine.receive(deb);
        writeFileSync(join(machine.root, "etc/apt/apt.conf.d/yes"), 'APT::Get::Assume-Yes "true";');
      });
      return { room, terminals: terminalsOf(room), node1: room.machines[0]! };
    }

    test("first-address, and then fenced-pair", async () => {
      const { room, terminals, node1 } = await bootMachines(2);
      const first = new FollowedPage("first-address", terminals);
      for (const step of ["1.", "2.", "3."]) await first.follow(step);
      await cutPower(node1);
      await first.follow("4.");
      await node1.powerOn();
      for (const step of ["5.", "6."]) await first.follow(step);
      expect(first.sectionsLeft).toEqual([]);

      const bmcs = room.machines.map((machine, index) => {
        const address = `10.9.0.${index + 1}`;
        ip("-n", room.switch, "addr", "add", `${address}/32`, "dev", "br0");
        ip("-n", machine.namespace, "route", "add", "10.9.0.0/24", "dev", "eth0");
        const directory = join(scratch.path, `bmc-${machine.name}`);
        const bmc = new IpmiSim({
          directory,
          address,
          port: 623,
          namespace: room.switch,
          onOff: machine.powerCut,
        });
        onTestFinished(() => bmc.stop());
        bmc.start();
        return bmc;
      });
      const second = new FollowedPage("fenced-pair", terminals);
      for (const step of ["2.", "3.", "4."]) await second.follow(step);
      ip("-n", room.switch, "link", "set", "node1", "nomaster");
      await second.follow("5.");
      expect(bmcs.map(({ orders }) => orders)).toEqual([["0", "1"], []]);
      ip("-n", room.switch, "link", "set", "node1", "master", "br0");
      await node1.powerOn();
      await second.follow("6.");
      expect(second.sectionsLeft).toEqual([]);
    });

    test.each(["postgresql", "mysql", "redis"])("%s", async (name) => {
      const { room, terminals } = await bootMachines(3);
      let primary: Machine | undefined;
      // Redis may promote any node first. The page calls that one node1, and the reader substitutes its name.
      const renamed = (text: string): string => {
        const other = primary?.name ?? "node1";
        return text.replace(
          /node\d/g,
          (each) => ({ node1: other, [other]: "node1" })[each] ?? each,
        );
      };
      const run = async (machine: string, script: string): Promise<string> => {
        primary ??= await room.holder();
        return renamed(await terminals.run(renamed(machine), renamed(script)));
      };
      const page = new FollowedPage(name, { ...terminals, run }, REPLICAS);
      const [failover, back] = page.sectionsLeft.slice(-2) as [string, string];
      for (const step of page.sectionsLeft.slice(0, -2)) await page.follow(step);
      await cutPower(primary!);
      await page.follow(failover);
      await primary!.powerOn();
      await page.follow(back);
      expect(await until("one node has the address", () => room.holder())).toBe(primary);
    });
  },
);

async function cutPower(machine: Machine): Promise<void> {
  await run("sh", ["-c", machine.powerCut]);
}

/** The machines have no SSH, so the host does the work of `scp`. The simulated BMCs have their own login. */
function terminalsOf({ machines }: MachineRoom): Terminals {
  const named = (name: string): Machine => machines.find((each) => each.name === name)!;
  return {
    names: machines.map(({ name }) => name),
    async run(name, script) {
      const copies = [...script.matchAll(/^scp (\S+) (\w+):$/gm)];
      const typed = script
        .replace(/^scp .*/gm, "")
        .replace("echo PASSWORD", `echo ${IPMI_PASSWORD}`);
      const output = await named(name).shell(
        `exec 2>&1; export DEBIAN_FRONTEND=noninteractive\n${typed}`,
      );
      for (const [, file, target] of copies) named(target!).receive(join(named(name).root, file!));
      return output;
    },
    save(definition) {
      // ipmi_sim does not list its cipher suites, and ipmitool would wait 10 s for that in each call.
      const text = definition.replaceAll("username: admin", "username: fence, cipher-suite: 3");
      writeFileSync(join(machines[0]!.root, "root/cluster.yaml"), text);
    },
  };
}
