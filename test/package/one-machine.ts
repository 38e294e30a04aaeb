import { copyFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { scratchDirectory } from "../../src/tools/lab/at-end.ts";
import { until } from "../../src/tools/lab/lab-commands.ts";
import { buildDeb, DEBIAN_DEFAULTS } from "../../src/tools/package/debian-package.ts";
import { currentRelease } from "../../src/tools/package/release.ts";
import { buildRpm, RPM_DEFAULTS } from "../../src/tools/package/rpm-package.ts";
import { fetchRuntime } from "../../src/tools/package/runtime.ts";
import { packagedFiles } from "../../src/tools/package/staged-tree.ts";
import { BootedContainer } from "../support/booted-container.ts";
import { CONTAINERS, lacks } from "../support/prerequisites.ts";

const NODE = "pclpackage";

export const DEB = {
  name: "Debian package",
  tool: "/usr/bin/dpkg-deb",
  build: buildDeb,
  defaults: DEBIAN_DEFAULTS,
  install: ["dpkg", "--install"],
  removeProgram: ["dpkg", "--remove", "paceline"],
  remove: ["dpkg", "--purge", "paceline"],
  forget: "true",
};

/** Debian's rpm knows nothing of the packages that are installed by dpkg: hence --nodeps. */
export const RPM = {
  name: "RPM package",
  tool: "/usr/bin/rpmbuild",
  build: buildRpm,
  defaults: RPM_DEFAULTS,
  install: ["rpm", "--force-debian", "--nodeps", "--upgrade"],
  removeProgram: ["rpm", "--force-debian", "--erase", "paceline"],
  remove: ["rpm", "--force-debian", "--erase", "paceline"],
  // As the manual says.
  forget: "rm -r /etc/paceline /var/lib/paceline /run/paceline*",
};

/** One machine; lifecycle.test.ts uses three bare ones. */
export function testInstallation({ build, defaults, ...format }: typeof DEB): void {
  describe.skipIf(lacks(CONTAINERS, format.tool))(
    `the ${format.name}`,
    { timeout: 120_000 },
    () => {
      const scratch = scratchDirectory("paceline-package");
      const container = new BootedContainer(NODE);
      const install = async (file: string): Promise<string> =>
        await container.must(...format.install, `/opt/${file}`);
      const traces = async (): Promise<string> =>
        await container.must(
          ...["find", "/etc", "/usr", "/var/lib", "/run", "-xdev", "-iname", "*paceline*"],
          ...["-not", "-path", "/run/systemd/*"],
        );
      const startedAt = async (): Promise<string> =>
        await container.must("sh", "-c", "stat -c '%i %Y' /run/resource-agents/paceline-dummy-*");
      const isWell = async (): Promise<boolean> =>
        (await container.run("paceline", "status")).stdout.includes("Started");
      let [earlier, later, before] = ["", "", ""];

      beforeAll(async () => {
        const architecture = process.arch === "arm64" ? "arm64" : "x64";
        const runtime = fetchRuntime(architecture);
        const files = packagedFiles(ROOT, runtime, defaults);
        const release = currentRelease(true);
        [earlier, later] = [release.version, `${release.version}.1`].map((version) => {
          const each = { ...release, version };
          return build(each, architecture, files, join(scratch.path, version), scratch.path);
        }) as [string, string];
        await container.boot();
        for (const file of [earlier, later]) {
          copyFileSync(join(scratch.path, file), join(container.root, "opt", file));
        }
        before = await traces();
      }, 120_000);
      afterAll(async () => {
        await container.close();
        scratch.remove();
      });

      test("starts nothing, and says the next two steps", async () => {
        expect(await install(earlier)).toMatch(
          /1\. paceline init .*\n +2\. .*systemctl enable --now paceline/,
        );
        expect((await container.run("systemctl", "is-active", "paceline")).stdout).toBe(
          "inactive\n",
        );
      });

      test("leaves running what runs when it is upgraded", async () => {
        const how = ["--cluster", "one", "--node", `${NODE}=127.0.0.1`, "--write"];
        await container.must("paceline", "init", ...how);
        const file = "/etc/paceline/cluster.yaml";
        await container.must("sh", "-c", `echo '  work: { agent: dummy }' >>${file}`);
        await container.must("systemctl", "start", "paceline");
        await until("the resource runs", isWell);
        const started = await startedAt();
        const pid = await container.must("systemctl", "show", "-pMainPID", "paceline");
        expect(await install(later)).not.toContain("init");
        expect(await container.must("systemctl", "show", "-pMainPID", "paceline")).not.toBe(pid);
        await until("the new daemon has found it", isWell);
        expect(await startedAt()).toBe(started);
        const releases = await container.must("sh", "-c", "ls -d /usr/lib/paceline/release.*");
        expect(releases.trim().split("\n")).toHaveLength(1);
      });

      test("says that the service is disabled when it is removed and installed again", async () => {
        await container.must("systemctl", "enable", "paceline");
        await container.must(...format.removeProgram);
        expect(await install(later)).toMatch(/is disabled.*\n.*systemctl enable --now paceline/);
        await container.must("systemctl", "start", "paceline");
        await until("the resource runs", isWell);
      });

      test("leaves nothing when it is removed with its state", async () => {
        expect(await container.must(...format.remove)).toContain("Stopping paceline");
        expect((await container.run("pgrep", "-f", "^(/usr/lib/paceline|pacelined)")).stdout).toBe(
          "",
        );
        await container.must("sh", "-c", format.forget);
        expect(await traces()).toBe(before);
      });
    },
  );
}
