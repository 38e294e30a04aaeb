import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Command } from "commander";
import { expect, test } from "vitest";
import { CliError } from "../../src/cli/common/cli-error.ts";
import { helpTopics } from "../../src/cli/common/help-topics.ts";
import { ownCommandLine } from "../../src/cli/foreign/own-command-line.ts";
import { buildProgram } from "../../src/cli/program.ts";
import { lacks } from "../support/prerequisites.ts";
import { fakeDaemon } from "./fake-daemon.ts";

const { daemon, run } = fakeDaemon();
const program = buildProgram({ host: {} } as never);

function ownCommands(parent: Command): [string, Command][] {
  return parent.commands.flatMap((each) =>
    [each.name(), ...each.aliases()].flatMap((name): [string, Command][] =>
      each.commands.length === 0
        ? [[name, each]]
        : ownCommands(each).map(([rest, leaf]) => [`${name} ${rest}`, leaf]),
    ),
  );
}

const OWN = new Map(ownCommands(program));
const translated = (line: string) => ownCommandLine(program, line.split(" ")).join(" ");

test.skipIf(lacks("pcs", "crm"))(
  "every command of pcs and crmsh exists, or has an equivalent",
  () => {
    const script = join(import.meta.dirname, "list-foreign-commands.py");
    const lines = execFileSync("/usr/bin/python3", [script], { encoding: "utf8" })
      .trim()
      .split("\n");
    expect(lines).toEqual(
      expect.arrayContaining(["stonith level add", "property set", "configure primitive"]),
    );
    const unanswered = lines.filter((line) => {
      try {
        // The interpreter reads the verbs of these commands.
        return !OWN.has(
          translated(line).replace(/(?<=defaults|^constraint (colocation|ticket)) .*/, ""),
        );
      } catch (error) {
        return !(error instanceof CliError && error.hint);
      }
    });
    expect(unanswered).toEqual([]);
  },
  60_000,
);

test("no translation hides one of our commands", () => {
  const changed = [...OWN.keys()].filter((line) => translated(line) !== line);
  expect(changed).toEqual([]);
});

test("the equivalents name commands, options and pages that exist", () => {
  const source = readFileSync(
    new URL("../../src/cli/foreign/command-equivalents.ts", import.meta.url),
    "utf8",
  );
  const named = source.match(/(?<=paceline )[a-z](?:(?!paceline)[\w =-])*/g)!;
  const wrong = named.filter((line) => {
    if (line.startsWith("help ")) return !helpTopics().includes(line.slice(5));
    const flags = [...OWN]
      .find(([name]) => `${line} `.startsWith(`${name} `))?.[1]
      .options.map(({ long }) => long);
    return (
      flags === undefined || line.match(/--(?!json)[\w-]+/g)?.some((flag) => !flags.includes(flag))
    );
  });
  expect(wrong).toEqual([]);
});

test.each([
  ["resource move db node2 --promoted", "resource move db node2 --role=Promoted"],
  ["resource clear web node1", "resource clear web --node node1"],
  ["resource refresh web node=node1", "resource cleanup web --node=node1"],
  ["resource clear --wait 5s web", "resource clear --wait 5s web"],
  ["status nodes --json", "--json status"],
  ["-f x stonith", "stonith status -f x"],
  ["cluster setup c a b addr=10.0.0.2", "init --write --cluster=c --node=a=a --node=b=10.0.0.2"],
])("%s means %s", (line, expected) => {
  expect(translated(line)).toBe(expected);
});

test.each([
  ["configure primitive db pgsql password=hunter2", "paceline resource create"],
  ["host auth a b -u hacluster -p hunter2", "not needed"],
  ["cluster node add-remote a", "there is no equivalent"],
  ["resource disable web --safe", "--dry-run"],
  ["resource maintenance web off", "paceline resource manage"],
])("%s changes nothing, and advises: %s", async (line, advice) => {
  const { exit, err } = await run(line);
  expect([exit, err, daemon.requests]).toEqual([2, expect.stringContaining(advice), []]);
  expect(err).not.toContain("hunter2");
});
