import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { Lab } from "../../src/tools/lab/lab.ts";
import { until } from "../../src/tools/lab/lab-commands.ts";
import { nameOf } from "../../src/tools/lab/process-tree.ts";
import { BootedContainer } from "../support/booted-container.ts";
import { builtPackage } from "../support/built-package.ts";
import { debianRoot } from "../support/debian-root.ts";
import { CONTAINERS, lacks } from "../support/prerequisites.ts";

const SECRET = "7c".repeat(32);
const PASSWORD = "hidden-from-logs";
const ONE_NODE = `cluster: shop
nodes: { node1: 10.77.0.1 }
messaging: { advert-interval: 500ms }
properties: { fencing-enabled: false, no-quorum-policy: stop }
resources:
  work: { agent: dummy, params: { log: /run/work.log, password: ${PASSWORD} }, prefer: node1 }
`;
const TWO_NODES = ONE_NODE.replace("0.1 }", "0.1, node2: 10.77.0.2 }");

let lab: Lab;
let machines: BootedContainer[] = [];
/** The variables of the previous run are the defaults of the next. */
const variables: Record<string, string | number> = {};

/** Repacks the current package with a higher version, and with a further command at the end of its installation. */
function laterPackage(command: string): string {
  const tree = `${variables["paceline_package"]}.next`;
  execFileSync("dpkg-deb", ["--raw-extract", String(variables["paceline_package"]), tree]);
  const control = join(tree, "DEBIAN/control");
  writeFileSync(control, readFileSync(control, "utf8").replace(/^Version:.*/m, "$&.1"));
  writeFileSync(join(tree, "DEBIAN/postinst"), `${command}\n`, { flag: "a" });
  execFileSync("dpkg-deb", ["-Znone", "--build", tree]);
  return `${tree}.deb`;
}

function writeInventory(): void {
  const lines = lab.nodes.map(({ name, namespace }) => {
    const pids = execFileSync("ip", ["netns", "pids", namespace], { encoding: "utf8" }).split("\n");
    return `${name} ansible_host=${pids.find((pid) => nameOf(Number(pid)) === "systemd")}\n`;
  });
  writeFileSync(join(lab.directory, "inventory"), `[paceline]\n${lines.join("")}`);
}

function play(code: number, changes: typeof variables, ...options: string[]): string {
  const extra = JSON.stringify(Object.assign(variables, changes));
  const args = ["-i", "inventory", "-e", extra, "--diff", "-v", ...options];
  const site = join(ROOT, "etc/ansible/site.yml");
  const { status, stdout, stderr } = spawnSync("ansible-playbook", [...args, site], {
    cwd: lab.directory,
    encoding: "utf8",
    env: {
      ...{ PATH: process.env["PATH"], HOME: lab.directory, LC_ALL: "C.UTF-8" },
      ANSIBLE_SSH_EXECUTABLE: join(import.meta.dirname, "nsenter-ssh"),
      ANSIBLE_SSH_TRANSFER_METHOD: "piped",
      ANSIBLE_PIPELINING: "true",
      ANSIBLE_REMOTE_USER: "root",
      ANSIBLE_PYTHON_INTERPRETER: "/usr/bin/python3",
    },
  });
  expect(status, stdout.slice(-3000) + stderr).toBe(code);
  for (const secret of [SECRET, PASSWORD]) expect(stdout).not.toContain(secret);
  return stdout;
}

const onAll = (...command: string[]) => Promise.all(machines.map((each) => each.must(...command)));
const CHANGED = /changed=[1-9]/;

describe.skipIf(lacks(CONTAINERS, "mmdebstrap", "ansible-playbook"))(
  "the Ansible role",
  { timeout: 600_000 },
  () => {
    beforeAll(async () => {
      lab = new Lab({ nodes: ["node1", "node2"], definition: "" });
      const tree = debianRoot("systemd systemd-sysv dbus iproute2 libatomic1 procps python3");
      variables["paceline_package"] = builtPackage("deb", lab.directory);
      machines = lab.nodes.map(
        ({ name, namespace }) => new BootedContainer(name, { tree, namespace }),
      );
      for (const each of machines) await each.boot();
      writeInventory();
    }, 1_200_000);

    afterAll(async () => {
      await Promise.all(machines.map((each) => each.close()));
      lab?.close();
    }, 120_000);

    test("--check on bare machines reports changes and makes none", () => {
      const first = { paceline_definition: ONE_NODE, paceline_key: `1:${SECRET}` };
      expect(play(0, first, "--check")).toMatch(CHANGED);
      expect(existsSync(join(machines[0]!.root, "etc/paceline"))).toBe(false);
    });

    test("creates a cluster, and adds a node with the existing key", async () => {
      play(0, {}, "--limit", "node1");
      expect(play(0, { paceline_definition: TWO_NODES }, "--check")).toContain("+nodes:");
      expect(await machines[0]!.must("paceline", "config", "show")).toBe(ONE_NODE);
      play(0, { paceline_key: "" });
      await until(
        "all is well",
        async () => (await machines[1]!.run("paceline", "status", "--check")).code === 0,
      );
      expect(await onAll("paceline", "config", "show")).toEqual([TWO_NODES, TWO_NODES]);
    });

    test("refuses another key", async () => {
      expect(play(2, { paceline_key: `1:${"00".repeat(32)}` })).toContain(
        "would split the cluster",
      );
      for (const key of await onAll("cat", "/etc/paceline/key")) expect(key).toBe(`1:${SECRET}\n`);
    });

    test("a second run changes nothing", () => {
      expect(play(0, { paceline_key: `1:${SECRET}` })).not.toMatch(CHANGED);
    });

    test("upgrades one node at a time, and restarts no resource", async () => {
      const starts = () => machines[0]!.must("grep", "-c", "start", "/run/work.log");
      const before = await starts();
      const output = play(0, { paceline_package: laterPackage(":") });
      const steps = [
        ...output.matchAll(
          /: (Wait until the cluster|Install the package,).*\n(?:FAILED.*\n)*\w+: \[(\w+)/g,
        ),
      ];
      expect(steps.map(([, task, node]) => `${task!.split(" ")[0]} ${node}`)).toEqual(
        ["node1", "node2"].flatMap((node) => [`Wait ${node}`, `Install ${node}`, `Wait ${node}`]),
      );
      expect(await starts()).toBe(before);
    });

    test("an upgrade stops at the first node that does not return", async () => {
      const broken = laterPackage("ln -sf false /usr/bin/paceline");
      play(2, { paceline_package: broken, paceline_timeout: 4 });
      const [first, second] = await onAll("dpkg-query", "--show", "paceline");
      expect(first).toBe(second!.replace("\n", ".1\n"));
    });
  },
);

test.skipIf(lacks("ansible-playbook")).each([
  ["free", "not supported in the free strategy"],
  ["linear", "paceline_definition must be"],
])(
  "the role's first complaint with the strategy %s is %j",
  { timeout: 120_000 },
  (strategy, text) => {
    const home = mkdtempSync(join(tmpdir(), "paceline-ansible-"));
    onTestFinished(() => rmSync(home, { recursive: true }));
    const roles = [join(ROOT, "etc/ansible/roles/paceline")];
    writeFileSync(
      join(home, "play.yml"),
      JSON.stringify([{ hosts: "localhost", gather_facts: false, strategy, roles }]),
    );
    const { stdout, stderr } = spawnSync("ansible-playbook", ["--check", "play.yml"], {
      cwd: home,
      encoding: "utf8",
      env: { PATH: process.env["PATH"], HOME: home, LC_ALL: "C.UTF-8" },
    });
    expect(stdout + stderr).toContain(text);
  },
);
