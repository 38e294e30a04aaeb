import { execFileSync } from "node:child_process";
import { cpSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { installerFiles } from "../../src/cli/setup/program-files.ts";
import { VERSION } from "../../src/core/version.ts";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { scratchDirectory } from "../../src/tools/lab/at-end.ts";
import { until } from "../../src/tools/lab/lab-commands.ts";
import { builtPackage } from "../support/built-package.ts";
import { CONTAINERS, lacks } from "../support/prerequisites.ts";
import { CHROMIUM, openPage } from "./installed-page.ts";
import { bareDebian, type Machine, MachineRoom, VIP } from "./machines.ts";

/* The short form of the acceptance test, for the other ways to install: one machine, an address and the page. */

const NODE = readFileSync(join(ROOT, ".node-version"), "utf8").trim();
const NPM = "12.2.3";

const needs = [CONTAINERS, "mmdebstrap", "git", "xz", CHROMIUM];
describe.skipIf(lacks(...needs))("paceline runs", { timeout: 300_000 }, () => {
  const scratch = scratchDirectory("paceline-installs");
  const [repository, prefix, cache] = ["repository", "node", "npm-cache"].map((name) =>
    join(scratch.path, name),
  ) as [string, string, string];
  let tree: string;

  function inRepository(program: string, ...args: string[]): string {
    const PATH = `${prefix}/bin:${process.env["PATH"]}`;
    const env = { ...process.env, PATH, npm_config_cache: cache };
    return execFileSync(program, args, { cwd: repository, env, encoding: "utf8", stdio: "pipe" });
  }

  beforeAll(() => {
    tree = bareDebian();
    execFileSync(join(ROOT, "test/roots/install-node.sh"), [prefix, NODE, NPM]);
    // The build must not need `test`.
    const leftOut = /^\/(\.git|test|node_modules|dist.*)$/;
    const filter = (path: string) => !leftOut.test(path.slice(ROOT.length));
    cpSync(ROOT, repository, { recursive: true, verbatimSymlinks: true, filter });
    inRepository("git", "init");
    inRepository("git", "add", ".");
    const author = ["-c", "user.name=test", "-c", "user.email=test@localhost"];
    inRepository("git", ...author, "commit", "-m", "Test");
    // This also fills the cache for the installation from git.
    inRepository("npm", "pack");
  }, 900_000);
  afterAll(scratch.remove);

  async function newMachine(...packages: string[]): Promise<Machine> {
    const room = new MachineRoom(["node1"], tree);
    onTestFinished(() => room.close());
    const [machine] = room.machines as [Machine];
    await machine.boot();
    await machine.shell(`apt-get install --yes iproute2 libatomic1 ${packages.join(" ")}`);
    return machine;
  }

  function copy(from: string, { root }: Machine, to: string): void {
    execFileSync("cp", ["-aT", from, join(root, to)]);
  }

  async function runAndRemove(machine: Machine): Promise<void> {
    const cluster = `--cluster edge --node node1=${machine.address} --vip ${VIP}/24`;
    await machine.shell(`paceline init --write ${cluster}
      echo 'monitoring: { listen: 127.0.0.1:9770 }' >>/etc/paceline/cluster.yaml
      systemctl enable --now paceline`);
    await until("the machine has the address", () => machine.hasAddress());
    await machine.shell("paceline wait --check");
    expect(await (await openPage(machine)).text("body")).toContain(VIP);
    expect(await machine.shell("paceline help quorum")).toContain("witness");
    await machine.shell("systemctl disable --now paceline; paceline uninstall --purge --yes");
    expect(await machine.hasAddress()).toBe(false);
    expect(await machine.shell("find /etc /var/lib /usr/lib -iname '*paceline*'")).toBe("");
  }

  async function expectInstalledByNpm(machine: Machine): Promise<void> {
    const commit = inRepository("git", "rev-parse", "HEAD").slice(0, 8);
    for (const program of ["paceline", "pacelined"]) {
      expect(await machine.shell(`${program} --version`)).toBe(`${VERSION} (${commit})\n`);
    }
    const home = "/usr/local/lib/node_modules/paceline";
    const read = (file: string) => readFileSync(join(machine.root, home, file), "utf8");
    for (const [name, version] of Object.entries(JSON.parse(read("package.json")).dependencies)) {
      expect(JSON.parse(read(`node_modules/${name}/package.json`)).version).toBe(version);
      expect(read("dist/THIRD-PARTY-LICENSES")).toContain(`==== ${name} ${version} `);
    }
    // npm adds the README, and packs whole dependencies.
    const own = (path: string) => !/^\/(node_modules\/|README)/.test(path);
    const installed = (await machine.shell(`find ${home} -type f -printf '/%P\\n'`)).trim();
    expect(installed.split("\n").filter(own).sort()).toEqual(
      installerFiles(ROOT, "")
        .map(({ path }) => path)
        .filter(own),
    );
  }

  test("from the tarball, without Node.js on the machine", async () => {
    const machine = await newMachine("xz-utils");
    machine.receive(builtPackage("tar", scratch.path));
    await machine.shell("tar -xf paceline-*; cd paceline-*/; ./paceline install; rm -r $PWD");
    await runAndRemove(machine);
  });

  test("from the file that npm pack writes, offline and with an empty cache", async () => {
    const machine = await newMachine();
    copy(prefix, machine, "usr/local");
    machine.receive(join(repository, `paceline-${VERSION}.tgz`));
    await machine.shell("npm install -g --offline ./paceline-*.tgz");
    await expectInstalledByNpm(machine);
    await machine.shell("paceline install");
    await runAndRemove(machine);
  });

  test("from a git URL", async () => {
    const machine = await newMachine("git");
    copy(prefix, machine, "usr/local");
    copy(join(repository, ".git"), machine, "srv/paceline.git");
    copy(cache, machine, "root/.npm");
    const registry = inRepository("npm", "config", "get", "registry").trim();
    const offline = `export npm_config_offline=true npm_config_registry=${registry}`;
    await machine.shell(`${offline}; npm install -g --allow-git=root git+file:///srv/paceline.git`);
    await expectInstalledByNpm(machine);
    await machine.shell("paceline install");
    await runAndRemove(machine);
  });
});
