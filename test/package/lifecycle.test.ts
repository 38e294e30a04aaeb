import { copyFileSync, existsSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFailed, test } from "vitest";
import { scratchDirectory } from "../../src/tools/lab/at-end.ts";
import { until } from "../../src/tools/lab/lab-commands.ts";
import { type Machine, MachineRoom, VIP } from "../acceptance/machines.ts";
import { builtPackage } from "../support/built-package.ts";
import { debianRoot } from "../support/debian-root.ts";
import { CONTAINERS, lacks } from "../support/prerequisites.ts";
import { GIT_HISTORY, RELEASE_0_4 } from "../support/released-build.ts";

/** Three bare Debian 13 machines, without Node.js, that begin with release 0.4. */
const scratch = scratchDirectory("paceline-lifecycle");
let room: MachineRoom;
let containers: readonly Machine[] = [];

describe.skipIf(lacks(CONTAINERS, "mmdebstrap", GIT_HISTORY))(
  "a package on bare machines",
  { timeout: 300_000 },
  () => {
    let today = "";
    let earlier = "";

    const must = async (index: number, ...command: string[]): Promise<string> =>
      await containers[index]!.must(...command);
    const all = async (...command: string[]): Promise<void> => {
      await Promise.all(containers.map(async (each) => await each.must(...command)));
    };
    const install = async (deb: string): Promise<string[]> =>
      await Promise.all(
        containers.map(async (each) => {
          mkdirSync(join(each.root, "opt"), { recursive: true });
          copyFileSync(deb, join(each.root, "opt/paceline.deb"));
          return await each.must("dpkg", "--install", "/opt/paceline.deb");
        }),
      );
    /** The machine that has the address. */
    const holder = async (): Promise<number | undefined> => {
      const found = await Promise.all(
        containers.map(async (each) => (await each.run("ip", "-o", "addr")).stdout.includes(VIP)),
      );
      const index = found.indexOf(true);
      return index < 0 || found.indexOf(true, index + 1) >= 0 ? undefined : index;
    };
    const settled = async (by: number): Promise<void> => {
      await until(
        "all is well",
        async () => (await containers[by]!.run("paceline", "status", "--check")).code === 0,
        60_000,
      );
    };

    beforeAll(async () => {
      const tree = debianRoot(
        "systemd systemd-sysv dbus iproute2 libatomic1 iputils-arping procps",
      );
      today = builtPackage("deb", scratch.path);
      earlier = builtPackage("deb", scratch.path, { checkout: RELEASE_0_4.directory });
      room = new MachineRoom(["web1", "web2", "web3"], tree);
      containers = room.machines;
      await room.onAll((machine) => machine.boot());
    }, 1_200_000);

    afterAll(async () => {
      await room?.close();
      scratch.remove();
    }, 300_000);

    test("installing starts nothing, asks nothing and says the next two steps", async () => {
      expect((await containers[0]!.run("sh", "-c", "command -pv node")).code).not.toBe(0);
      for (const said of await install(earlier)) expect(said).toContain("1. paceline init");
      for (const each of containers) {
        expect((await each.run("systemctl", "is-active", "paceline")).stdout).toBe("inactive\n");
        expect((await each.run("systemctl", "is-enabled", "paceline")).stdout).toBe("disabled\n");
      }
    });

    test("three nodes run what they are to run, and one takes over from another", async () => {
      const nodes = containers.flatMap(({ name, address }) => ["--node", `${name}=${address}`]);
      const how = ["--cluster", "shop", "--vip", `${VIP}/24`, "--write"];
      await must(0, "paceline", "init", ...nodes, ...how);
      for (const each of containers.slice(1)) {
        const carried = "etc/paceline/shop.join";
        copyFileSync(join(containers[0]!.root, carried), join(each.root, "etc/shop.join"));
        await each.must("paceline", "init", "--join", "/etc/shop.join");
        await each.must("rm", "/etc/shop.join");
      }
      await all("systemctl", "enable", "--quiet", "--now", "paceline");
      await settled(0);
      const file = "/etc/paceline/cluster.yaml";
      // As the release notes advise: without stickiness, a DC of 0.4 may move it during the upgrade.
      const work = "work: { agent: dummy, meta: { resource-stickiness: 100 } }";
      await must(0, "sh", "-c", `echo '  ${work}' >>${file}`);
      await must(0, "paceline", "config", "apply", "--yes", "--wait");
      await settled(0);
      const before = await until("one has the address", holder);
      await must(before, "systemctl", "stop", "paceline");
      const after = await until("another has the address", holder);
      expect(after).not.toBe(before);
      await must(before, "systemctl", "start", "paceline");
      await settled(before);
    });

    test("an upgrade leaves running what runs, on every node", async () => {
      onTestFailed(async () => {
        for (const each of containers)
          console.error(await each.must("journalctl", "-u", "paceline", "-o", "short-precise"));
      });
      const at = await until("one has the address", holder);
      /** When and where it was started: a stop and a start would make another file. */
      const started = async (): Promise<string[]> =>
        await Promise.all(
          containers.map(async (each) => {
            const files = "/run/resource-agents/paceline-dummy-*";
            return (await each.run("sh", "-c", `stat -c '%i %Y' ${files}`)).stdout;
          }),
        );
      const before = await started();
      const pids = async (): Promise<string[]> =>
        await Promise.all(
          containers.map(
            async (each) => await each.must("systemctl", "show", "-pMainPID", "paceline"),
          ),
        );
      const old = await pids();
      for (const each of containers) {
        copyFileSync(today, join(each.root, "opt/paceline.deb"));
        await each.must("dpkg", "--install", "/opt/paceline.deb");
      }
      for (const pid of await pids()) expect(old).not.toContain(pid);
      await settled(at);
      expect(await holder()).toBe(at);
      expect(await started()).toEqual(before);
      expect(before.join("")).not.toBe("");
      const releases = await must(at, "sh", "-c", "ls -d /usr/lib/paceline/release.*");
      expect(releases.trim().split("\n")).toHaveLength(1);
    });

    test("after a reboot of all machines the cluster is back by itself", async () => {
      await Promise.all(containers.map(async (each) => await each.reboot()));
      await settled(0);
      await until("one has the address", holder);
    });

    test("purging leaves nothing", async () => {
      await all("dpkg", "--purge", "paceline");
      for (const each of containers) {
        const left = await each.must(
          ...["find", "/etc", "/usr", "/var", "/run", "/opt", "-xdev", "-iname", "*paceline*"],
          ...["-not", "-path", "/opt/paceline.deb", "-not", "-path", "/var/log/*"],
        );
        expect(left).toBe("");
        // The hang watch notices the end of its daemon within half a second.
        await expect.poll(async () => (await each.run("pgrep", "-fa", "paceline")).stdout).toBe("");
        expect(await each.must("ip", "-o", "addr")).not.toContain(VIP);
      }
      expect(existsSync(join(containers[0]!.root, "usr/lib/ocf"))).toBe(false);
    });
  },
);
