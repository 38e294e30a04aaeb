import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { readdirSync, readFileSync, readlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { AgentExecutor } from "../../src/io/executor/agent-executor.ts";
import { RunnerPool } from "../../src/io/executor/runner-pool.ts";
import { helperWatch } from "../../src/io/process/helper-watch.ts";
import { OutputTail } from "../../src/io/process/process-output.ts";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { lacks } from "../support/prerequisites.ts";
import { ExecutorLab } from "./executor-lab.ts";

const lab = new ExecutorLab();
afterAll(() => lab.close());

/** The process that started the one which started a command; 0 as long as there is none. */
function parentOf(marker: string): number {
  const text = spawnSync("ps", ["-eo", "pid=,ppid=,args="], { encoding: "utf8" }).stdout;
  const rows = text.split("\n").map((line) => line.trim().split(/\s+/));
  const child = rows.find((row) => row.slice(2).join(" ") === marker);
  const agentRun = rows.find((row) => row[0] === child?.[1]);
  return Number(agentRun?.[1] ?? 0);
}

/** Processes that take their commands from a named pipe in that directory. */
function shellsOf(directory: string): string[] {
  return readdirSync("/proc").filter((pid) => {
    try {
      return /^\d+$/.test(pid) && readlinkSync(`/proc/${pid}/fd/0`).startsWith(`${directory}/`);
    } catch {
      return false;
    }
  });
}

describe("shells that wait", () => {
  beforeEach(() => {
    lab.hasSpares = true;
  });

  const odd: Readonly<Record<string, string>> = {
    OCF_RESKEY_a: "two\nlines 'quoted' \"twice\" $HOME `id` \\ end ",
    OCF_RESKEY_b: "",
    "OCF_RESKEY_with-dash": "odd name",
  };

  test.each([
    ["variables that a shell can be told", { OCF_RESKEY_a: odd["OCF_RESKEY_a"] ?? "" }],
    ["an empty one", { OCF_RESKEY_b: "" }],
    ["names that no shell knows: the ordinary way", odd],
  ])("the agent sees what it would see without: %s", async (_, env) => {
    const type = lab.agent(
      "shows",
      "#!/bin/sh\nexec env -0 -u PWD -u OLDPWD -u _ -u PACELINE_AGENT_PROCESS\n",
    );
    const waiting = await lab.run(lab.command(type, { env }));
    lab.hasSpares = false;
    const ordinary = await lab.run(lab.command(type, { env }));
    const sorted = (text: string): string[] => text.split("\0").sort();
    expect(sorted(waiting.stdout)).toEqual(sorted(ordinary.stdout));
    expect(waiting.rc).toBe(0);
  });

  test.skipIf(lacks("ps"))("it has no standard input, and leads its process group", async () => {
    const type = lab.agent(
      "alone",
      "#!/bin/sh\nread -r x || echo nothing\nps -o pgid= -p $$\necho $$\n",
    );
    const { stdout } = await lab.run(lab.command(type));
    const [input, group, pid] = stdout.split("\n").map((line) => line.trim());
    expect(input).toBe("nothing");
    expect(group).toBe(pid);
  });

  /** A pool of shells with what runs a script in one of them: its code, its output and the shell. */
  async function startPool(name: string): Promise<{
    readonly pool: RunnerPool;
    readonly runOnce: (body: string) => Promise<[number | null, string, number | undefined]>;
  }> {
    const pool = new RunnerPool(join(lab.dir, name));
    await vi.waitUntil(() => pool.readyCount === 2, { timeout: 10_000 });
    const runOnce = (body: string): Promise<[number | null, string, number | undefined]> =>
      new Promise((resolve, reject) => {
        const stdout = new OutputTail(1000);
        const program = [join(lab.dir, lab.agent("pooled", `#!/bin/sh\n${body}\n`))] as [string];
        let shell: number | undefined;
        const run = {
          program,
          env: {},
          stdout,
          stderr: new OutputTail(1000),
          onStarted: () => undefined,
          onEnd: (code: number | null) => resolve([code, stdout.text(), shell]),
          onRefused: () => reject(new Error("refused")),
          onLost: () => reject(new Error("lost")),
        };
        const isTaken = pool.run(run, (pid) => {
          shell = pid;
        });
        if (!isTaken) reject(new Error("no shell waits"));
      });
    return { pool, runOnce };
  }

  test("one serves for many runs, and is not used again once somebody holds its output", async () => {
    const { pool, runOnce } = await startPool("pool");
    const [, , first] = await runOnce("exit 0");
    for (let i = 0; i < 20; i++) {
      expect(await runOnce(`echo ${i}; exit 7`)).toEqual([7, `${i}\n`, first]);
    }
    const [, text, last] = await runOnce("sleep 74.25 & echo $!");
    expect(last).toBe(first);
    expect((await runOnce("exit 0"))[2]).not.toBe(first);
    process.kill(Number(text), "SIGKILL");
    pool.close();
  });

  test("one that was killed while it waited is replaced", async () => {
    const { pool, runOnce } = await startPool("replaced");
    const [, , first] = await runOnce("exit 0");
    const onNote = vi.spyOn(helperWatch, "onNote");
    process.kill(first!, "SIGKILL");
    await vi.waitUntil(() => onNote.mock.calls[0], { timeout: 10_000 });
    expect(onNote.mock.calls[0]?.[0].message).toContain(`runner shell (process ${first}) ended`);
    await vi.waitUntil(() => pool.readyCount === 2, { timeout: 10_000 });
    const [code, , next] = await runOnce("exit 3");
    expect([code, next === first]).toEqual([3, false]);
    pool.close();
  });

  test.each([
    ["runs the operation in another way", 20_000, "exited", "stop\n"],
    ["never runs an operation that has timed out", 1, "timeout", ""],
  ])("with a stopped shell, the executor %s", async (_, timeoutMs, reason, runs) => {
    const log = join(lab.dir, `${reason}.log`);
    writeFileSync(log, "");
    const type = lab.agent("logs", `#!/bin/sh\necho $1 >>${log}\n`);
    const runnerDir = join(lab.dir, reason);
    const onDone = vi.fn();
    const executor = new AgentExecutor({ agentDirs: [lab.dir], runnerDir, onDone });
    onTestFinished(() => executor.close());
    await vi.waitUntil(() => executor.runnerCount === 2, { timeout: 10_000 });
    const stopped = shellsOf(runnerDir);
    for (const pid of stopped) process.kill(Number(pid), "SIGSTOP");
    executor.run(lab.command(type, { action: "stop", timeoutMs }));
    const [, outcome] = await vi.waitUntil(() => onDone.mock.calls[0], { timeout: 20_000 });
    const areGone = () => !shellsOf(runnerDir).some((pid) => stopped.includes(pid));
    await vi.waitUntil(areGone, { timeout: 10_000 });
    expect([outcome.reason, readFileSync(log, "utf8")]).toEqual([reason, runs]);
  });

  test.each(["STOP", "KILL"])("a stop succeeds although its shell gets SIG%s", async (signal) => {
    const body = `#!/bin/sh\n[ $PPID = ${process.pid} ] || kill -${signal} $PPID\n`;
    const outcome = await lab.run(lab.command(lab.agent("signals", body), { action: "stop" }));
    expect(outcome).toMatchObject({ reason: "exited", rc: 0 });
  });

  test("what they run heeds the signals that it would heed without them", async () => {
    const type = lab.agent("ignores", "#!/bin/sh\ngrep SigIgn /proc/self/status\n");
    const waiting = await lab.run(lab.command(type));
    lab.hasSpares = false;
    expect((await lab.run(lab.command(type))).stdout).toBe(waiting.stdout);
  });

  test("they end with a daemon that is killed", async () => {
    const directory = join(lab.dir, "of-a-daemon");
    const program = `import { RunnerPool } from ${JSON.stringify(join(ROOT, "dist/io/executor/runner-pool.js"))};
      const pool = new RunnerPool(${JSON.stringify(directory)});
      setInterval(() => pool.readyCount === 2 && process.stdout.write("ready"), 10);`;
    const daemon = spawn(process.execPath, ["--input-type=module", "--eval", program]);
    await once(daemon.stdout, "data");
    expect(shellsOf(directory).length).toBe(2);
    daemon.kill("SIGKILL");
    await vi.waitUntil(() => shellsOf(directory).length === 0, { timeout: 10_000 });
  });

  test.skipIf(lacks("ps"))(
    "one that is killed with its agent: the run has failed, and nothing of it goes on",
    async () => {
      const trial = await lab.begin(
        lab.command(lab.agent("orphaned", "#!/bin/sh\nps -o ppid= -p $$ >&2\nsleep 75.25\n")),
      );
      const shell = await vi.waitUntil(() => parentOf("sleep 75.25"), { timeout: 10_000 });
      process.kill(shell, "SIGKILL");
      expect(await trial.outcome).toMatchObject({ reason: "killed", rc: undefined });
      await lab.isGone("75.25");
    },
  );
});
