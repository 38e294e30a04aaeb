import { type ChildProcess, spawn } from "node:child_process";
import { createSocket } from "node:dgram";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { Command } from "commander";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { CliProcess } from "../../src/cli/common/cli-context.ts";
import { buildProgram } from "../../src/cli/program.ts";
import { loadDefinition } from "../../src/config/load-definition.ts";
import type { StatusReport } from "../../src/model/reports/status-report.ts";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { run, until } from "../../src/tools/lab/lab-commands.ts";
import { lacks } from "../support/prerequisites.ts";
import { EARLIER_RELEASES, GIT_HISTORY, RELEASE_0_1 } from "../support/released-build.ts";

const SCENARIOS = join(import.meta.dirname, "../scenarios/config");

/** Mistakes that 0.1 accepted and later releases refuse in a new definition. */
const MISTAKES = [
  "params: { configfile:/etc/x }",
  'params: { "port:80" }',
  "params: { port: 8,080 }",
  "params: { configfile: “/etc/x” }",
  "params: { configfile: /srv/a\u200bb }",
  "params: { configfile: /etc/x\u00a0 }",
].map((part) => `resources: { w: { agent: ocf:heartbeat:nginx, ${part} } }`);
const TIMES = [
  "expires: 2026-06-31, node: a",
  "rule: date spec hours=22-6",
  "rule: date spec weekdays=0",
  "rule: date in start=2026-07-31 end=2026-07-02",
  "rule: date gt 2027-01-01 and date lt 2026-01-01",
  "rule: date gt 2027-366",
].map(
  (part) => `resources: { w: { agent: vip, params: { ip: 10.0.0.9/024 } } }
constraints: { location: [ { resource: w, score: -INFINITY, ${part} } ] }`,
);
const SHARE = "properties: { load-threshold: 0.8 }";

/** This release, as built. */
const NOW = {
  daemon: join(ROOT, "dist/daemon/main.js"),
  command: join(ROOT, "dist/cli/main.js"),
};
const PATIENCE_MS = 120_000;

/** For a program that is only looked at. */
const IDLE: Parameters<typeof buildProgram>[0] = {
  host: {} as CliProcess,
  makeContext: () => {
    throw new Error("no command is run");
  },
  setExit: () => {},
};

interface Loader {
  readonly loadDefinition: (text: string) => { readonly definition?: unknown };
}

/** All definitions in a directory; those of scenarios end with a line of dashes. */
function definitionsIn(directory: string): [name: string, text: string][] {
  const names = readdirSync(directory, { recursive: true, encoding: "utf8" });
  return names
    .filter((name) => /\.(yaml|txt)$/.test(name))
    .map((name) => [name, readFileSync(join(directory, name), "utf8").split("\n----\n")[0]!]);
}

describe.skipIf(lacks(GIT_HISTORY)).each(EARLIER_RELEASES)(
  "compatibility with $version",
  (earlier) => {
    let directory: string;
    const daemons = new Set<ChildProcess>();
    beforeAll(() => {
      directory = mkdtempSync(join(tmpdir(), "paceline-earlier-"));
    });
    afterAll(() => {
      for (const daemon of daemons) daemon.kill("SIGKILL");
      rmSync(directory, { recursive: true, force: true });
    });

    test("a definition that it took, with all its mistakes, stays in force", async () => {
      const loader = pathToFileURL(join(earlier.daemon, "../../config/load-definition.js")).href;
      const { loadDefinition: formerly } = (await import(/* @vite-ignore */ loader)) as Loader;
      const mistakes = [...MISTAKES, ...TIMES, SHARE].map((part): [string, string] => {
        return [part, `cluster: c\nnodes: { a: 10.0.0.1, b: 10.0.0.2, c: 10.0.0.3 }\n${part}\n`];
      });
      const isTaken = ([, text]: [string, string]) => formerly(text).definition !== undefined;
      expect(mistakes.filter(isTaken)).toEqual(earlier === RELEASE_0_1 ? mistakes : []);
      expect(mistakes.filter(([, text]) => loadDefinition(text).definition)).toEqual([]);
      const files = [...definitionsIn(join(earlier.directory, "etc")), ...definitionsIn(SCENARIOS)];
      const taken = [...mistakes, ...files.filter(isTaken)];
      const lost = taken.filter(
        ([, text]) => loadDefinition(text, { inForce: true }).definition === undefined,
      );
      expect(lost.map(([name]) => name)).toEqual([]);
    });

    /** Starts a daemon of either release on the same files, and waits until it leads its cluster. */
    async function start(program: string): Promise<ChildProcess> {
      const own = (name: string) => join(directory, "node", name);
      const places = ["--state-dir", own("state"), "--run-dir", own("run")];
      const args = [program, "--config", own("cluster.yaml"), "--node", "node1", ...places];
      const daemon = spawn(process.execPath, args, { stdio: "ignore" });
      daemons.add(daemon);
      await until("it is quorate", () => formerStatus(true), PATIENCE_MS);
      return daemon;
    }

    async function end(daemon: ChildProcess): Promise<void> {
      const ended = new Promise((done) => daemon.once("exit", done));
      daemon.kill("SIGUSR2");
      await ended;
      daemons.delete(daemon);
    }

    /** `paceline` of either release, on that node. */
    const paceline = (command: string, ...args: string[]) =>
      run(process.execPath, [command, "--run-dir", join(directory, "node/run"), ...args]);

    async function formerStatus(isQuorate: boolean): Promise<StatusReport | undefined> {
      const { code, stdout } = await paceline(earlier.command, "status", "--json");
      const report = code === 0 ? (JSON.parse(stdout) as StatusReport) : undefined;
      return report?.quorum.quorate === isQuorate && report.dc !== null ? report : undefined;
    }

    test("each of its commands and flags is still there, and takes what it took", async () => {
      const load = async (from: string): Promise<{ readonly buildProgram: typeof buildProgram }> =>
        await import(/* @vite-ignore */ pathToFileURL(join(from, "../program.js")).href);
      const formerly = surfaceOf((await load(earlier.command)).buildProgram(IDLE));
      const today = surfaceOf(buildProgram(IDLE));
      expect(formerly.size).toBeGreaterThan(100);
      expect([...formerly].filter((entry) => !today.has(entry))).toEqual([]);
    });

    test("a state directory opens whole, here and there, and the commands work on", async () => {
      mkdirSync(join(directory, "node"));
      const key = join(directory, "node/key");
      writeFileSync(key, `1:${"5a".repeat(32)}\n`, { mode: 0o600 });
      const settings = `messaging: { key-file: ${key}, transport: unicast, port: ${await freePort()} }`;
      const text = `cluster: former\nnodes: { node1: 127.0.0.1 }\n${settings}\n`;
      const file = join(directory, "node/cluster.yaml");
      writeFileSync(file, text);
      let daemon = await start(earlier.daemon);
      writeFileSync(`${file}.new`, `${text}resources: { app: { agent: dummy } }\n`);
      const apply = ["config", "apply", `${file}.new`, "--yes", "--comment", "an app"];
      expect(await paceline(earlier.command, ...apply)).toMatchObject({ code: 0 });
      const stop = ["resource", "stop", "app", "--reason", "new disk"];
      expect(await paceline(earlier.command, ...stop)).toMatchObject({ code: 0 });
      const history = await paceline(earlier.command, "config", "history", "--json");
      const before = await until("it is quorate", () => formerStatus(true));
      expect(before?.overrides).toMatchObject([{ reason: "new disk" }]);

      for (const program of [NOW.daemon, earlier.daemon]) {
        await end(daemon);
        daemon = await start(program);
        for (const command of [earlier.command, NOW.command]) {
          const found = await paceline(command, "config", "history", "--json");
          expect(JSON.parse(found.stdout)).toEqual(JSON.parse(history.stdout));
        }
        const after = await until("it is quorate", () => formerStatus(true));
        expect(after?.overrides).toEqual(before?.overrides);
        const fields = Object.keys(after ?? {});
        expect(Object.keys(before ?? {}).filter((field) => !fields.includes(field))).toEqual([]);
      }
      await end(daemon);
    }, 900_000);
  },
);

/** Lines like `config apply --comment VALUE`; a command with how many words it takes. */
function surfaceOf(command: Command, path = "paceline"): Set<string> {
  const words = command.registeredArguments.map(({ required, variadic }) => {
    return `${required ? "WORD" : "[WORD]"}${variadic ? "..." : ""}`;
  });
  const flags = command.options.flatMap(({ long, short, required, optional }) => {
    const value = required ? " VALUE" : optional ? " [VALUE]" : "";
    return [long, short].flatMap((flag) => (flag ? `${path} ${flag}${value}` : []));
  });
  const further = command.commands.flatMap((each) =>
    [each.name(), ...each.aliases()].flatMap((name) => [...surfaceOf(each, `${path} ${name}`)]),
  );
  // A command still works without its optional last argument.
  const forms = words.at(-1) === "[WORD]" ? [words, words.slice(0, -1)] : [words];
  return new Set([...forms.map((each) => [path, ...each].join(" ")), ...flags, ...further]);
}

/** A port of UDP that nobody has at this moment. */
async function freePort(): Promise<number> {
  const socket = createSocket("udp4");
  await new Promise<void>((done) => socket.bind(0, "127.0.0.1", done));
  const { port } = socket.address();
  await new Promise<void>((done) => socket.close(() => done()));
  return port;
}
