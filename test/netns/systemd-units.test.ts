import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { until } from "../../src/tools/lab/lab-commands.ts";
import { BootedContainer } from "../support/booted-container.ts";
import { CONTAINERS, lacks } from "../support/prerequisites.ts";

const NODE = "pclunits";
/** Units and agents write here what they do, and when. */
const LOG = "/var/tmp/pcl-order";
/** No unit finishes its stop while this file exists. */
const HOLD = "/var/tmp/pcl-hold";

const DEFINITION = `cluster: units
nodes: { ${NODE}: 127.0.0.1 }
messaging: { transport: unicast }
properties: { fencing-enabled: false }
resources:
  lower: { agent: systemd:pcllower }
  middle: { agent: dummy, params: { log: ${LOG} } }
  upper: { agent: systemd:pclupper, operations: { monitor: 1h } }
  spare: { agent: systemd:pclalias, meta: { target-role: Stopped } }
  all: { group: [lower, middle, upper] }
`;

/** Takes a second to stop, so that a stop beside it shows. */
function unit(name: string): string {
  return `[Service]
ExecStart=/bin/sleep 1000000
ExecStop=/bin/sh -c 'echo ${name} stops >>${LOG}; sleep 1; while [ -e ${HOLD} ]; do sleep 0.1; done; echo ${name} stopped >>${LOG}'
Restart=always
`;
}

describe.skipIf(lacks(CONTAINERS))("units of systemd as resources", { timeout: 120_000 }, () => {
  const container = new BootedContainer(NODE);
  const write = async (path: string, text: string): Promise<void> => {
    await container.must("sh", "-c", 'printf %s "$1" >"$2"', "sh", text, path);
  };
  const writeUnit = async (name: string, text: string): Promise<void> => {
    await write(`/etc/systemd/system/${name}.service`, text);
    await container.must("systemctl", "daemon-reload");
  };
  /** Runs an action as the daemon would, and kills it at its timeout. */
  const act = async (action: string, name: string, timeoutMs = 20_000) => {
    const script = join(ROOT, "agents/lib/systemd-unit");
    const variable = `OCF_RESKEY_CRM_meta_timeout=${timeoutMs}`;
    const limit = ["timeout", "--signal=KILL", `${timeoutMs / 1000}`];
    return await container.run("env", variable, ...limit, script, action, name);
  };

  beforeAll(async () => {
    await container.boot();
  }, 120_000);
  afterAll(async () => {
    await container.close();
  });

  describe("a start", () => {
    test.each([
      ["of a program that ends by itself", "exit 0", "ended right after its start (success)"],
      ["of one that fails within a second", "sleep 0.7; exit 3", "ended right after its start"],
    ])("%s has failed, and shows its last words", async (_, command, reason) => {
      await writeUnit(
        "pclshort",
        `[Service]\nExecStart=/bin/sh -c 'echo no such table; ${command}'\nRestart=always\n`,
      );
      const { code, stderr } = await act("start", "pclshort");
      expect(code).toBe(1);
      expect(stderr).toContain(`ocf-exit-reason:unit pclshort.service ${reason}`);
      expect(stderr).toMatch(/: no such table \[journalctl -u pclshort.service\]\n$/);
      expect((await act("monitor", "pclshort")).code).toBe(7);
      expect((await act("stop", "pclshort")).code).toBe(0);
    });

    test("of a program that does not exist says how it ended", async () => {
      await writeUnit("pclnone", "[Service]\nExecStart=/usr/bin/nowhere-to-be-found\n");
      const { code, stderr } = await act("start", "pclnone");
      expect(code).toBe(1);
      // Two lines of the journal say why, and either may be the last.
      expect(stderr).toMatch(
        /ocf-exit-reason:.*(203.EXEC|nowhere-to-be-found).*journalctl -u pclnone/,
      );
    });

    test("that is not done in time says so before it is killed", async () => {
      const command = "/bin/sh -c 'echo waiting for the disk; sleep 1000'";
      await writeUnit("pclslow", `[Service]\nType=notify\nExecStart=${command}\n`);
      const { code, stderr } = await act("start", "pclslow", 5000);
      expect(code).toBe(1);
      expect(stderr).toMatch(/is not up after 2 s .*: waiting for the disk \[journalctl/);
      expect((await act("stop", "pclslow")).code).toBe(0);
    });
  });

  test.each([
    ["was masked", "ln -sf /dev/null"],
    ["was removed", "rm"],
  ])("a unit that %s while it runs is found, and stopped", async (_, change) => {
    await writeUnit("pclgone", "[Service]\nExecStart=/bin/sleep 1000000\n");
    expect((await act("start", "pclgone")).code).toBe(0);
    await container.must("sh", "-c", `${change} /etc/systemd/system/pclgone.service`);
    await container.must("systemctl", "daemon-reload");
    for (const action of ["monitor", "start", "stop"]) {
      expect((await act(action, "pclgone")).code, action).toBe(0);
    }
    const { stdout } = await container.run("systemctl", "is-active", "pclgone");
    expect(stdout).toBe("inactive\n");
    expect((await act("monitor", "pclgone")).code).toBe(5);
    expect((await act("stop", "pclgone")).code).toBe(0);
    await container.must("rm", "-f", "/etc/systemd/system/pclgone.service");
  });

  test("a template without an instance is a mistake, and nothing that runs", async () => {
    const { code, stderr } = await act("monitor", "pcl@");
    expect([code, stderr]).toEqual([
      6,
      "ocf-exit-reason:pcl@.service is a template: name an instance, such as pcl@1\n",
    ]);
    expect((await act("stop", "pcl@")).code).toBe(0);
  });

  test("a drop-in of an earlier release gets today's order by the next monitor", async () => {
    await writeUnit("pclolder", unit("older"));
    expect((await act("start", "pclolder")).code).toBe(0);
    const directory = "/run/systemd/system/pclolder.service.d";
    await write(`${directory}/50-paceline.conf`, "[Unit]\nBefore=paceline.service\n");
    await container.must("systemctl", "daemon-reload");
    expect((await act("monitor", "pclolder")).code).toBe(0);
    const before = await container.must("systemctl", "show", "-pBefore", "pclolder");
    expect(before).toContain("paceline-units.target");
    expect((await act("stop", "pclolder")).code).toBe(0);
    expect((await container.run("ls", directory)).code).not.toBe(0);
  });

  test("a unit that is found running gets the order, unless paceline only observes", async () => {
    await writeUnit("pclfound", unit("found"));
    await container.must("systemctl", "start", "pclfound");
    const settings = () => container.must("systemctl", "show", "-pRestart,Before", "pclfound");
    await container.must(
      "env",
      "PACELINE_OBSERVING=true",
      join(ROOT, "agents/lib/systemd-unit"),
      "monitor",
      "pclfound",
    );
    expect(await settings()).not.toContain("paceline");
    expect((await act("monitor", "pclfound")).code).toBe(0);
    expect(await settings()).toMatch(/Restart=always\n.*paceline-units.target/);
    expect((await act("start", "pclfound")).code).toBe(0);
    expect(await settings()).toMatch(/Restart=no\n.*paceline-units.target/);
    expect((await act("stop", "pclfound")).code).toBe(0);
  });

  test("repeated restarts of systemd fail no action on a unit or an init script", async () => {
    const slow = ["ExecStartPre", "ExecStop"].map((key) => `${key}=/bin/sleep 0.5\n`).join("");
    await writeUnit("pclsteady", `[Service]\n${slow}ExecStart=/bin/sleep 1000000\n`);
    await write("/etc/init.d/pclsteady", '#!/bin/sh\nexec systemctl "$1" pclsteady >/dev/null\n');
    await container.must("chmod", "+x", "/etc/init.d/pclsteady");
    const helpers = {
      "systemd-unit": "pclsteady",
      "init-script": "/etc/init.d/pclsteady",
    };
    const loop = "until [ -e /run/pcl-enough ]; do systemctl daemon-reexec; sleep 0.3; done";
    const restarts = container.run("sh", "-c", loop);
    const codes: number[] = [];
    for (const [helper, name] of Object.entries(helpers)) {
      for (const action of ["start", "monitor", "monitor", "monitor", "stop", "monitor"]) {
        codes.push((await container.run(join(ROOT, "agents/lib", helper), action, name)).code);
      }
    }
    await container.must("touch", "/run/pcl-enough");
    await restarts;
    expect(codes).toEqual([0, 0, 0, 0, 0, 7, 0, 0, 0, 0, 0, 7]);
  });

  describe("under the cluster", () => {
    const orderOfStops = [
      ...["upper stops", "upper stopped"],
      "middle stop",
      ...["lower stops", "lower stopped"],
    ];
    const done = (): string[] =>
      readFileSync(join(container.root, LOG), "utf8")
        .split("\n")
        .map((line) => line.replace(/^[\d.]+ /, ""))
        .filter((line) => / stop/.test(line));
    const started = async (): Promise<boolean> => {
      const { stdout } = await container.run("/usr/local/bin/paceline", "status");
      return stdout.match(/^ +(lower|middle|upper) +Started/gm)?.length === 3;
    };

    test("`systemctl stop paceline` ends them in its order, and does not wait for itself", async () => {
      await container.must(process.execPath, join(ROOT, "dist/cli/main.js"), "install");
      await write("/etc/paceline/cluster.yaml", DEFINITION);
      for (const name of ["lower", "upper"]) await writeUnit(`pcl${name}`, unit(name));
      await container.must("ln", "-s", "pclspare.service", "/etc/systemd/system/pclalias.service");
      await writeUnit("pclspare", unit("spare"));
      await container.must("systemctl", "start", "paceline");
      await until("the resources run", started);
      await container.must("rm", "-f", LOG);
      await container.must("systemctl", "stop", "paceline");
      const journal = await container.must("journalctl", "--unit=paceline", "--output=cat");
      expect(journal).toContain("upper");
      expect(journal).not.toMatch(/timed out|did not stop/);
      expect(done()).toEqual(orderOfStops);
    });

    const show = async (property: string, name: string): Promise<string> =>
      (await container.must("systemctl", "show", "--value", `-p${property}`, name)).trim();
    const paceline = (...args: string[]) => container.run("/usr/local/bin/paceline", ...args);
    const isWell = async () => (await paceline("status", "--check")).code === 0;

    test("a daemon that is restarted together with a slow unit does not wait for it", async () => {
      await container.must("systemctl", "start", "paceline");
      await until("the resources run", started);
      await container.must("sh", "-c", `rm ${LOG}; touch ${HOLD}`);
      await container.must("systemctl", "restart", "--no-block", "pcllower");
      await container.must(
        "timeout",
        "60",
        "systemctl",
        "restart",
        "paceline",
        "paceline-resources",
      );
      await until("the new daemon has probed the unit", async () =>
        (await paceline("explain", "lower")).stdout.includes("restarted outside the cluster"),
      );
      expect(await show("ActiveState", "pcllower")).toBe("deactivating");
      await container.must("rm", HOLD);
      await until("it runs", async () => (await show("ActiveState", "pcllower")) === "active");
      await until("all is well", isWell);
      expect(done()).toEqual(["lower stops", "lower stopped"]);
    });

    test("a unit that dies is recovered without waiting for its monitor", async () => {
      const pid = await show("MainPID", "pclupper");
      await container.must("kill", "-9", pid);
      await until(
        "it runs again",
        async () => !["0", pid].includes(await show("MainPID", "pclupper")),
      );
      expect((await paceline("resource", "cleanup", "upper", "--wait")).code).toBe(0);
    });

    test("a unit that is started by hand is found and stopped", async () => {
      await container.must("systemctl", "start", "pclspare");
      await until(
        "it is stopped",
        async () => (await show("ActiveState", "pclspare")) === "inactive",
      );
    });

    test("needrestart is told to leave the daemon and the managed units alone", async () => {
      const script = `do "/etc/needrestart/conf.d/paceline.conf"; die $@ if $@;
        for $unit (@ARGV) { print "$unit " if grep { $unit =~ $_ } keys %{$nrconf{override_rc}} }`;
      const units = ["paceline.service", "pcllower.service", "pclolder.service"];
      const spared = await container.must("perl", "-e", script, ...units);
      expect(spared).toBe("paceline.service pcllower.service ");
    });

    test("a poweroff stops them in the cluster's order", async () => {
      await until("the resources run", started);
      await container.must("rm", "-f", LOG);
      await container.powerOff();
      expect(existsSync(join(container.root, LOG))).toBe(true);
      expect(done()).toEqual(orderOfStops);
    });
  });
});
