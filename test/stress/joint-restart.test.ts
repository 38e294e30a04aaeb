import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { Lab } from "../../src/tools/lab/lab.ts";
import { until } from "../../src/tools/lab/lab-commands.ts";
import { BootedContainer } from "../support/booted-container.ts";
import { CONTAINERS, lacks, NAMESPACES } from "../support/prerequisites.ts";

const DEFINITION = `cluster: edge
nodes: { web1: 10.77.0.1, web2: 10.77.0.2 }
messaging: { advert-interval: 500ms }
properties: { no-quorum-policy: ignore, fencing-enabled: false }
resources:
  db: { agent: systemd:slow-stop }
`;

const FILES = {
  "etc/paceline/cluster.yaml": DEFINITION,
  "etc/paceline/key": `1:${"5a".repeat(32)}\n`,
  // Its stop takes longer than the other node waits for a restarting daemon.
  "etc/systemd/system/slow-stop.service":
    "[Service]\nExecStart=/bin/sleep infinity\nExecStop=/bin/sleep 15\n",
};

const show = async (host: BootedContainer, property: string): Promise<string> =>
  (await host.must("systemctl", "show", "--value", `-p${property}`, "slow-stop")).trim();
const reaches = (host: BootedContainer, state: string) =>
  until(
    `${state} on ${host.name}`,
    async () => (await show(host, "ActiveState")) === state,
    60_000,
  );
const isWell = async (host: BootedContainer): Promise<boolean> =>
  (await host.run("/usr/local/bin/paceline", "status", "--check")).code === 0;

describe.skipIf(lacks(CONTAINERS, NAMESPACES))(
  "two hosts with a slow unit",
  { timeout: 180_000 },
  () => {
    let lab: Lab;
    let active: BootedContainer;
    let spare: BootedContainer;

    beforeAll(async () => {
      lab = new Lab({ nodes: ["web1", "web2"], definition: DEFINITION });
      // The spare node comes first by name, so a tie would move the unit.
      active = new BootedContainer("web2", { namespace: lab.node("web2").namespace });
      spare = new BootedContainer("web1", { namespace: lab.node("web1").namespace });
      for (const host of [active, spare]) {
        await host.boot();
        await host.must(process.execPath, join(ROOT, "dist/cli/main.js"), "install");
        for (const [path, text] of Object.entries(FILES))
          writeFileSync(join(host.root, path), text);
        await host.must("systemctl", "start", "paceline");
        await reaches(active, "active");
      }
      await until("all is well", () => isWell(spare), 60_000);
    }, 240_000);
    beforeEach(({ onTestFailed }) =>
      onTestFailed(async () => {
        const units = ["--unit=paceline*", "--unit=slow-stop", "--output=short-precise"];
        for (const host of [active, spare]) console.error(await host.must("journalctl", ...units));
      }),
    );
    afterAll(async () => {
      for (const host of [active, spare]) await host.close();
      lab.close();
    });

    test("a joint restart of the daemon and the unit moves nothing", async () => {
      await active.must("systemctl", "restart", "paceline.service", "slow-stop.service");
      await until("all is well", () => isWell(spare));
      expect(await show(active, "ActiveState")).toBe("active");
      expect(await spare.must("journalctl", "--quiet", "--unit=slow-stop")).toBe("");
    });

    test("a copy that is started by hand is stopped, and the original keeps running", async () => {
      const pid = await show(active, "MainPID");
      await spare.must("systemctl", "start", "slow-stop");
      await reaches(spare, "inactive");
      await until("all is well", () => isWell(spare));
      expect(await show(active, "MainPID")).toBe(pid);
    });

    test("the guardian stops the unit of a daemon that stays away", async () => {
      await active.must("chmod", "644", "/etc/paceline/key");
      await active.must("systemctl", "kill", "--kill-who=main", "--signal=KILL", "paceline");
      await reaches(active, "inactive");
      await reaches(spare, "active");
    });
  },
);
