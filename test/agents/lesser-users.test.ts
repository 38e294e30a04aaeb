/** A service's user plants links and odd values. Nothing outside may change or leak, and nothing of it may run as root. */

import { execFileSync, spawn } from "node:child_process";
import {
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { resolve } from "node:path";
import { afterEach, beforeEach, describe, expect, onTestFinished, test } from "vitest";
import { permittedPart } from "../../src/drivers/common/owned-directories.ts";
import { identify } from "../../src/drivers/common/runtime-files.ts";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { lacks, ROOT_USER } from "../support/prerequisites.ts";
import { Sandbox } from "./sandbox.ts";

const USER = "daemon";
const SECRET = "4711 only root may read this\n";

describe.skipIf(lacks(ROOT_USER, "setpriv", "namei"))("a lesser user", () => {
  let sandbox: Sandbox;
  /** The user's directory, root's directory, root's file, and the users that have run a planted program. */
  let [home, vault, victim, runs] = ["", "", "", ""];

  const asUser = (script: string) =>
    execFileSync("setpriv", ["--reuid", USER, "sh", "-ec", script], {
      cwd: home,
      encoding: "utf8",
    });
  /** Installs a program that records who runs it. */
  const plantProgram = (path: string, body = "") =>
    asUser(`mkdir -p "$(dirname ${path})"; cat >${path} <<'END'
#!/bin/sh
id -un >>${runs}
${body}
END
chmod +x ${path}`);
  const runners = () => [...new Set(readFileSync(runs, "utf8").split("\n").filter(Boolean))];

  function act(agent: string, actions: string, params: Record<string, string>) {
    const all = {
      user: USER,
      PACELINE_NODEJS: process.execPath,
      PACELINE_GUARDIAN: "1",
      ...params,
    };
    const results = actions.split(" ").map((action) => sandbox.action(agent, action, all));
    const output = results.map(({ stdout, stderr }) => stdout + stderr).join("");
    expect(output).not.toContain("4711");
    return { codes: results.map(({ rc }) => rc), output };
  }

  /** A process of root that leads its group. */
  function bystander(program = "sleep", cwd = "/") {
    const child = spawn(program, ["300"], { detached: true, cwd, stdio: "ignore" });
    onTestFinished(() => void child.kill("SIGKILL"));
    return child.pid!;
  }

  beforeEach(() => {
    sandbox = new Sandbox();
    chmodSync(sandbox.dir, 0o755);
    [home, vault] = [`${sandbox.dir}/home`, `${sandbox.dir}/vault`];
    [victim, runs] = [`${vault}/victim`, `${sandbox.dir}/runs`];
    execFileSync("install", ["-d", "-o", USER, home]);
    execFileSync("install", ["-m", "666", "/dev/null", runs]);
    mkdirSync(vault, 0o700);
    writeFileSync(victim, SECRET);
  });

  afterEach(() => {
    const state = [readdirSync(vault), readFileSync(victim, "utf8"), statSync(victim).uid];
    const users = runners();
    sandbox.close();
    expect(state).toEqual([["victim"], SECRET, 0]);
    expect(users).not.toContain("root");
  });

  describe("of PostgreSQL", () => {
    const ACTIONS = "validate-all monitor start promote demote notify stop";

    test.each([
      ["a second word", (path: string) => `printf '99 ${path}' >PG_VERSION`, "99 is not installed"],
      ["a path", (path: string) => `echo ../../..${path} >PG_VERSION`, "is not a number"],
      ["a pattern", () => "echo '*' >PG_VERSION", "is not a number"],
      ["a link to root's file", () => `ln -s ${victim} PG_VERSION`, `${USER} cannot read`],
    ])("chooses no program with %s in PG_VERSION", (_, plant, message) => {
      plantProgram("own/bin/postgres", "echo 15");
      asUser(plant(`${home}/own`));
      const { output } = act("postgresql", ACTIONS, { data_directory: home });
      expect(output).toContain(message);
      expect(runners()).toEqual([]);
    });

    test("runs the programs of its own bin_directory itself", () => {
      for (const name of ["postgres", "pg_controldata", "pg_ctl", "psql"])
        plantProgram(`bin/${name}`, "echo 'postgres (PostgreSQL) 17.2'");
      const params = { data_directory: `${home}/data`, bin_directory: `${home}/bin` };
      expect(act("postgresql", "validate-all monitor stop", params).codes).toEqual([0, 7, 0]);
      expect(runners()).toEqual([USER]);
    });

    test("cannot have another user's process ended through postmaster.pid", () => {
      plantProgram("bin/postgres");
      execFileSync("cp", ["/bin/sleep", `${sandbox.dir}/postgres`]);
      const pid = bystander(`${sandbox.dir}/postgres`, home);
      asUser(`echo ${pid} >postmaster.pid`);
      const params = { data_directory: home, bin_directory: `${home}/bin` };
      expect(act("postgresql", "monitor demote stop", params).codes).toEqual([7, 0, 0]);
      expect(identify(pid)).toBeDefined();
    });

    test("cannot block a stop with a pipe in place of postmaster.pid", () => {
      plantProgram("bin/postgres");
      asUser("mkfifo postmaster.pid paceline.conf");
      const params = { data_directory: home, bin_directory: `${home}/bin` };
      expect(act("postgresql", "stop", params).codes).toEqual([0]);
    });

    test("cannot put a line break into the runtime files", () => {
      plantProgram("bin/postgres");
      asUser(`mkdir 'a\nb' && ln -s 'a\nb' data`);
      const params = { data_directory: `${home}/data`, bin_directory: `${home}/bin` };
      expect(act("postgresql", "validate-all", params).output).toContain("a control character");
    });
  });

  test("of MariaDB runs the program of its own bin_directory itself", () => {
    plantProgram("bin/mariadbd", `echo "mariadbd  Ver 10.5.1"; echo "datadir   ${home}/data"`);
    const { output } = act("mysql", "validate-all monitor stop", { bin_directory: `${home}/bin` });
    expect(output).toContain("is not MariaDB 10.6.19");
    expect(runners()).toEqual([USER]);
  });

  test("of Redis runs no command through its server's answers, and writes its own files", () => {
    plantProgram("marker");
    const evil = `x[$(${home}/marker)]`;
    const fields = [
      "slave_repl_offset",
      "second_repl_offset",
      "repl_backlog_active",
      "connected_slaves",
    ];
    plantProgram(
      "cli",
      `cat <<'ANSWER'
role:slave
run_id:0123456789ab
master_replid:0123456789ab
master_port:0
loading:0
aof_enabled:1
aof_rewrite_in_progress:0
aof_rewrite_scheduled:0
aof_last_write_status:ok
aof_last_bgrewrite_status:ok
master_repl_offset:7
${fields.map((name) => `${name}:${evil}`).join("\n")}
db0:keys=1
dir
${home}
ANSWER`,
    );
    asUser(`ln -s ${victim} paceline-test.position; ln -s ${vault}/new paceline.diverged`);
    const [pid, started] = identify(bystander())!.split(":");
    mkdirSync(`${sandbox.dir}/redis-test`);
    for (const [name, text] of Object.entries({ pid, started, "socket-path": `${home}/socket` }))
      writeFileSync(`${sandbox.dir}/redis-test/${name}`, `${text}\n`);
    const params = { client_bin: `${home}/cli`, config: "/dev/null" };
    expect(act("redis", "demote stop", params).codes).toEqual([0, 0]);
    expect(runners()).toEqual([USER]);
  });

  describe("of a service", () => {
    const command = "echo hello; exec sleep 300";
    const files = () => ({ pidfile: `${home}/run/pid`, log: `${home}/log`, command });
    afterEach(() => void sandbox.action("service", "stop", { command }));

    test.each([USER, ""])(
      "owns the pid file and the log, if the command runs as %j",
      async (user) => {
        const params = { ...files(), user };
        expect(act("service", "start monitor", params).codes).toEqual([0, 0]);
        await expect.poll(() => readFileSync(params.log, "utf8")).toBe("hello\n");
        expect(asUser("stat -c %U log run/pid")).toBe(`${USER}\n${USER}\n`);
        const pid = Number.parseInt(readFileSync(params.pidfile, "utf8"), 10);
        // The command is still found without the copy.
        asUser("echo nonsense >run/pid");
        expect(act("service", "monitor stop monitor", params).codes).toEqual([0, 0, 7]);
        expect([identify(pid), existsSync(params.pidfile)]).toEqual([undefined, false]);
      },
    );

    test.each([
      ["files", () => `mkdir run; ln -s ${victim} run/pid; ln -s ${victim} log`],
      ["new files", () => `mkdir run; ln -s ${vault}/a run/pid; ln -s ${vault}/b log`],
      ["a directory", () => `ln -s ${vault} run`],
    ])("cannot lead root to %s with links, and the service runs", (_, plant) => {
      asUser(plant());
      expect(act("service", "monitor start monitor stop", files()).codes).toEqual([7, 0, 0, 0]);
      expect(act("service", "start", { ...files(), command: "false" }).codes).toEqual([1]);
    });

    test.each([
      ["alone", (id: string) => `echo ${id.split(":")[0]} >run/pid`],
      ["with its start time", (id: string) => `echo ${id.replace(":", " ")} >run/pid`],
      ["through a link to root's pid file", () => `ln -s ${sandbox.dir}/other.pid run/pid`],
    ])("cannot have root's process ended by naming it %s", (_, plant) => {
      const pid = bystander();
      writeFileSync(`${sandbox.dir}/other.pid`, `${identify(pid)!.replace(":", " ")}\n`);
      asUser(`mkdir run; ${plant(identify(pid)!)}`);
      expect(act("service", "monitor stop", files()).codes).toEqual([7, 0]);
      expect(identify(pid)).toBeDefined();
    });

    test("keeps a command and a log that release 0.4 has left", () => {
      const pid = bystander();
      asUser("mkdir run");
      writeFileSync(files().pidfile, `${identify(pid)!.replace(":", " ")}\n`);
      writeFileSync(files().log, "before\n");
      expect(act("service", "monitor stop start stop", files()).codes).toEqual([0, 0, 0, 0]);
      expect(identify(pid)).toBeUndefined();
      expect(readFileSync(`${home}/log.old`, "utf8")).toBe("before\n");
    });

    test("runs a check whose program it can change", () => {
      plantProgram("check");
      const params = { command, check: `${home}/check --quiet` };
      expect(act("service", "start monitor stop", params).codes).toEqual([0, 0, 0]);
      expect(runners()).toEqual([USER]);
    });

    test("enters its working directory with its own rights", () => {
      asUser(`ln -s ${vault} closed; mkdir open`);
      const start = (name: string) =>
        act("service", "start stop", {
          command: `pwd >here; ${command}`,
          directory: `${home}/${name}`,
        });
      expect(start("closed").codes).toEqual([1, 0]);
      expect(start("open").codes).toEqual([0, 0]);
      expect(asUser("cat open/here")).toBe(`${home}/open\n`);
    });
  });

  test.each(["dummy", "stateful"])("cannot redirect the state file or the log of %s", (agent) => {
    asUser(`ln -s ${victim} state; ln -s ${victim} log`);
    const actions = "start monitor stop";
    act(agent, actions, { state: `${home}/state`, log: `${home}/log` });
    const { codes } = act(agent, actions, { state: `${home}/new/state`, log: `${home}/own-log` });
    expect(codes).toEqual([0, 0, 0]);
    expect(asUser("wc -l <own-log; stat -c %U own-log new")).toBe(`3\n${USER}\n${USER}\n`);
  });

  test("cannot redirect or block the guardian through a password file", () => {
    writeFileSync(`${home}/by-root`, "first\n", { mode: 0o600 });
    asUser(`echo second >own; ln -s ${victim} link; ln -s ${vault} directory; mkfifo pipe`);
    execFileSync("sh", ["-c", `install -d -m 775 -g ${USER} shared; ln -s ${victim} shared/link`], {
      cwd: sandbox.dir,
    });
    const script = '. "$0/lesser-user"; . "$0/guardian-stops"; first_line "$1"';
    const read = (name: string) =>
      execFileSync("sh", ["-c", script, `${ROOT}/agents/lib`, resolve(home, name)], {
        encoding: "utf8",
        stdio: "pipe",
      });
    expect(["by-root", "own"].map(read)).toEqual(["first\n", "second\n"]);
    expect(["link", "directory/victim", "pipe", "../shared/link"].map(read).join("")).toBe("");
  });

  test("gets only the engine's directories below /run, and those that root has named", () => {
    asUser(`ln -s ${vault} link`);
    const named = () => [`${sandbox.dir}/data`, `${home}/link/new`, vault, ""];
    const permitted = (path: string) => permittedPart(path, { runNames: ["engine"], named });
    expect(permitted("/run/engine/a/b")).toBe("/run/engine");
    expect(permitted("/run/engine-cache")).toBe("/run/engine-cache");
    expect(permitted(`${sandbox.dir}/data/x`)).toBe(`${sandbox.dir}/data`);
    const refused = [
      "/run/tmpfiles.d",
      "/run/engineer",
      "/etc/engine",
      `${vault}/new`,
      `${sandbox.dir}/data2`,
    ];
    expect(refused.filter(permitted)).toEqual([]);
  });
});
