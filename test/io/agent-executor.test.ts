import { existsSync, mkdirSync, readFileSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { OWN_AGENT_DIR } from "../../src/io/agents/agent-lookup.ts";
import { AgentExecutor } from "../../src/io/executor/agent-executor.ts";
import type { AgentOutcome } from "../../src/model/agents/operation.ts";
import { ability, lacks } from "../support/prerequisites.ts";
import { ExecutorLab } from "./executor-lab.ts";

const lab = new ExecutorLab();
afterAll(() => lab.close());

/** Whether the process that wrote its number there is gone, or waits to be noticed. */
function hasEnded(mark: string): boolean {
  if (!existsSync(mark)) return false;
  try {
    return / Z /.test(readFileSync(`/proc/${readFileSync(mark, "utf8").trim()}/stat`, "utf8"));
  } catch {
    return true;
  }
}

describe.each([
  ["a process of its own", false],
  ["from a shell that waits", true],
])("%s", (_, withSpares) => {
  beforeEach(() => {
    lab.hasSpares = withSpares;
  });

  describe("an agent that behaves", () => {
    test("gives its exit code, its output, and gets its environment and action", async () => {
      const type = lab.agent(
        "plain",
        '#!/bin/sh\necho "$1 $OCF_RESKEY_x $PATH"\necho why >&2\nexit 7\n',
      );
      const outcome = await lab.run(lab.command(type, { env: { OCF_RESKEY_x: "a 'b' $c" } }));
      expect(outcome).toMatchObject({ rc: 7, reason: "exited", stderr: "why\n" });
      expect(outcome.stdout).toContain(
        `start a 'b' $c ${join(lab.dir, "helpers")}:/usr/local/sbin:`,
      );
    });

    test("does not see the daemon's own environment", async () => {
      process.env["PACELINE_TEST_SECRET"] = "leak";
      const outcome = await lab.run(lab.command(lab.agent("env", "#!/bin/sh\nenv\n")));
      expect(outcome.stdout).not.toContain("leak");
    });

    test("has its secrets masked in what it says", async () => {
      const type = lab.agent("talks", '#!/bin/sh\necho "login with $OCF_RESKEY_password"\n');
      const params = { password: "hunter22" };
      const outcome = await lab.run(
        lab.command(type, { params, env: { OCF_RESKEY_password: "hunter22" } }),
      );
      expect(outcome.stdout).toBe("login with ******\n");
    });
  });

  describe("an agent that can't be run", () => {
    const never = [
      ["is missing", "absent", 5, /not installed/],
      ["is not executable", "plain-file", 5, /not executable/],
      ["names a missing interpreter", "no-interpreter", 5, /interpreter .* not installed/],
      ["has a name that leaves the directory", "../../bin/true", 6, /not the name of an agent/],
    ] as const;
    test.each(never)("%s", async (_, type, rc, message) => {
      lab.agent("plain-file", "#!/bin/sh\n", 0o644);
      lab.agent("no-interpreter", "#!/nowhere/sh\n");
      const outcome = await lab.run(lab.command(type));
      expect(outcome).toMatchObject({ reason: "not-started", rc });
      expect(outcome.message).toMatch(message);
    });

    test("is away for a moment, as in an upgrade: it is waited for, unless the run is cancelled", async () => {
      const file = join(lab.dir, lab.agent("upgraded", "#!/bin/sh\nexit 0\n"));
      const outcomes = new Map<number, AgentOutcome>();
      const executor = new AgentExecutor({
        agentDirs: [lab.dir],
        onDone: (runId, outcome) => outcomes.set(runId, outcome),
      });
      const answer = async (runId: number): Promise<AgentOutcome | undefined> => {
        await vi.waitUntil(() => outcomes.has(runId), { timeout: 10_000 });
        return outcomes.get(runId);
      };
      const [first, second, third, fourth] = Array.from({ length: 4 }, () =>
        lab.command("upgraded"),
      );
      executor.run(first!);
      expect(await answer(first!.runId)).toMatchObject({ rc: 0 });
      renameSync(file, `${file}.away`);
      executor.run(second!);
      executor.run(third!);
      executor.kill(third!.runId);
      expect(await answer(third!.runId)).toMatchObject({ reason: "cancelled" });
      expect(executor.runningCount).toBe(1);
      renameSync(`${file}.away`, file);
      expect(await answer(second!.runId)).toMatchObject({ rc: 0 });
      rmSync(file);
      executor.run({ ...fourth!, timeoutMs: 1000 });
      expect(await answer(fourth!.runId)).toMatchObject({ reason: "not-started", rc: 5 });
      executor.close();
    });

    test("is a directory", async () => {
      mkdirSync(join(lab.dir, "folder"), { recursive: true });
      const outcome = await lab.run(lab.command("folder"));
      expect(outcome).toMatchObject({ reason: "not-started", rc: 5 });
    });

    test("gets more parameters than a process can be given", async () => {
      const type = lab.agent("small", "#!/bin/sh\nexit 0\n");
      const outcome = await lab.run(
        lab.command(type, { env: { OCF_RESKEY_x: "x".repeat(3_000_000) } }),
      );
      expect(outcome).toMatchObject({ reason: "not-started", rc: 6 });
      expect(outcome.message).toMatch(/too large/);
    });

    test("a systemd unit where systemd does not run says so", async () => {
      const outcome = await lab.run(
        lab.command("nginx", { agent: { class: "systemd", type: "nginx" } }),
      );
      expect(outcome).toMatchObject({ reason: "not-started", rc: 5 });
      expect(outcome.message).toBe("systemd does not run here, so unit nginx can't be managed");
    });

    test.each([
      { class: "lsb", type: "nothing" },
      { class: "heartbeat", type: "nothing" },
      { class: "upstart", type: "nothing" },
    ])("class $class", async (name) => {
      const outcome = await lab.run(lab.command("x", { agent: name }));
      expect(outcome.reason).toBe("not-started");
      expect(outcome.message).not.toBe("");
    });
  });

  describe("an agent that behaves badly", () => {
    test("exits 137", async () => {
      const outcome = await lab.run(lab.command(lab.agent("e137", "#!/bin/sh\nexit 137\n")));
      expect(outcome).toMatchObject({ reason: "exited", rc: 137 });
    });

    test("kills itself", async () => {
      const outcome = await lab.run(lab.command(lab.agent("suicide", "#!/bin/sh\nkill -9 $$\n")));
      expect(outcome).toMatchObject({ reason: "killed", rc: undefined });
      expect(outcome.message).toBe("was killed by SIGKILL");
    });

    test("prints megabytes: only the end is kept, and it is said what is missing", async () => {
      const body =
        "#!/bin/sh\nhead -c 5000000 /dev/zero | tr '\\0' x\necho the end\nhead -c 5000000 /dev/zero >&2\n";
      const outcome = await lab.run(lab.command(lab.agent("chatty", body)));
      expect(outcome.rc).toBe(0);
      expect(outcome.stdout.length).toBeLessThan(20_000);
      expect(outcome.stdout).toMatch(/^\[4\d+ bytes left out\]\nx/);
      expect(outcome.stdout).toMatch(/xthe end\n$/);
      expect(outcome.stderr.length).toBeLessThan(20_000);
    });

    test("leaves a process behind that holds its pipes: it is not waited for, nor killed", async () => {
      const body = "#!/bin/sh\nsleep 71.25 &\necho started $!\nexit 0\n";
      const outcome = await lab.run(lab.command(lab.agent("forks", body), { timeoutMs: 20_000 }));
      expect(outcome).toMatchObject({ reason: "exited", rc: 0 });
      const pid = Number(/started (\d+)/.exec(outcome.stdout)?.[1]);
      expect(process.kill(pid, 0)).toBe(true);
      process.kill(pid, "SIGKILL");
    });

    test("hangs, its children too, deaf to SIGTERM: all of them are killed", async () => {
      const body = "#!/bin/sh\ntrap '' TERM\nsleep 72.25 &\nsleep 72.25\n";
      const outcome = await lab.run(lab.command(lab.agent("hangs", body), { timeoutMs: 200 }));
      expect(outcome).toMatchObject({ reason: "timeout", rc: undefined });
      expect(outcome.message).toBe("did not end within 200 ms and was killed");
      await lab.isGone("72.25");
    });

    test("is killed on request", async () => {
      const trial = await lab.begin(lab.command(lab.agent("long", "#!/bin/sh\nsleep 73.25\n")));
      trial.executor.kill(trial.runId);
      trial.executor.kill(4711);
      expect(await trial.outcome).toMatchObject({ reason: "cancelled" });
      expect(trial.executor.runningCount).toBe(0);
      await lab.isGone("73.25");
    });

    test("vanishes between two runs", async () => {
      const type = lab.agent("vanishing", "#!/bin/sh\nexit 0\n");
      expect((await lab.run(lab.command(type))).rc).toBe(0);
      rmSync(join(lab.dir, type));
      expect(await lab.run(lab.command(type))).toMatchObject({ reason: "not-started", rc: 5 });
    });
  });
});

test("one that ended while the daemon itself did not run is not late", async () => {
  const mark = join(lab.dir, "ended");
  const type = lab.agent(
    "brief",
    `#!/bin/sh\necho $$ >"${mark}.new"; mv "${mark}.new" "${mark}"\n`,
  );
  const { outcome } = await lab.begin(lab.command(type, { timeoutMs: 300 }));
  const late = performance.now() + 400;
  while (performance.now() < late || !hasEnded(mark)) {
    // As on a machine that gives the daemon no processor.
  }
  expect(await outcome).toMatchObject({ reason: "exited", rc: 0 });
});

/** The daemon's address helper opens a packet socket when it starts. */
const RAW_SOCKETS = ability("raw sockets (root, Perl)", "perl -e 'socket(S, 17, 3, 0) or die'");

test.skipIf(lacks("ip", RAW_SOCKETS))(
  "probes of addresses that are asked for together end in one turn",
  async () => {
    const codes: (number | undefined)[] = [];
    const inFirstTurn = await new Promise((resolve) => {
      const executor = new AgentExecutor({
        agentDirs: [OWN_AGENT_DIR],
        runnerDir: join(lab.dir, "probes"),
        onDone: (_, { rc }) => {
          if (codes.push(rc) === 1) setImmediate(() => resolve([...codes]));
        },
      });
      onTestFinished(() => executor.close());
      executor.prepare(true);
      const env = { PACELINE_LINKS: "watched", HA_RSCTMP: lab.dir, OCF_RESKEY_nic: "lo" };
      const probe = (host: number) => {
        const own = { ...env, OCF_RESKEY_ip: `198.51.100.${host}` };
        executor.run(lab.command("vip", { action: "monitor", env: own }));
      };
      for (const host of [1, 2, 3, 4, 5, 6, 7, 8]) probe(host);
    });
    expect(inFirstTurn).toEqual([7, 7, 7, 7, 7, 7, 7, 7]);
  },
);
