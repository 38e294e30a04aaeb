import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { helpTopics } from "../../src/cli/common/help-topics.ts";
import { runCli } from "../../src/cli/run-cli.ts";
import { manualText } from "../../src/views/format/manual-text.ts";
import { createPaint } from "../../src/views/format/paint.ts";
import { manualPage } from "../support/manual-blocks.ts";

async function help(...args: string[]): Promise<{ code: number; out: string; err: string }> {
  let out = "";
  let err = "";
  const code = await runCli(["help", ...args], {
    env: {},
    color: false,
    interactive: false,
    out: (text) => {
      out += text;
    },
    err: (text) => {
      err += text;
    },
    now: () => 0,
    ask: () => Promise.resolve(""),
  });
  return { code, out, err };
}

test("help shows a page of the manual", async () => {
  const { code, out } = await help("quorum");
  expect(code).toBe(0);
  expect(out.split("\n")[0]).toBe("Quorum and sites");
  expect(out).toMatch(/^ {2}stop {5}stops its resources/m);
  expect(Math.max(...out.split("\n").map((line) => line.length))).toBeLessThanOrEqual(100);
});

test("help lists the pages in the groups and the order of the README", async () => {
  const readme = readFileSync(new URL("../../README.md", import.meta.url), "utf8");
  const groups = [...readme.matchAll(/^\| \*\*(.+?)\*\* \|(.*)/gm)].map(([, title, row = ""]) => {
    return `${title}: ${row.match(/[a-z-]+(?=\.(?:md|yaml)\))/g)?.join(", ")}`;
  });
  const [, listed] = (await help()).out.split("(paceline help PAGE):");
  expect(listed?.replace(/\s+/g, " ").trim()).toBe(groups.join(" "));
});

test.each(helpTopics().filter((name) => name !== "reference"))(
  "help %s shows that page",
  async (name) => {
    const [title] = (await help(name)).out.split("\n");
    expect(manualPage(name).split("\n")[0]).toBe(`# ${title}`);
  },
);

/** The pages of releases 0.3 and 0.4 that have another name now. */
test.each([
  ["agents", "Debug an agent"],
  ["alerts", "Delivery"],
  ["automation", "Ansible"],
  ["backup", "Back up the configuration"],
  ["changes", "What stops, and when"],
  ["checkers", "The safety checker"],
  ["concepts", "The five steps of a failover"],
  ["constraints", "Colocation"],
  ["containers", "Address lifetime"],
  ["drills", "Schedule drills"],
  ["editing", "Edit with commands"],
  ["fence-agents", "Plugs"],
  ["guardian", "When the daemon fails"],
  ["hacking", "Build"],
  ["handover", "Take over a running cluster"],
  ["health", "Would it fail over?"],
  ["hosts", "Units and processes"],
  ["interruptions", "The grace period"],
  ["load-balancers", "Probe port"],
  ["maintenance", "Reboot or patch a node"],
  ["networks", "The host probe"],
  ["older-upgrades", "From 0.1 to 0.2"],
  ["outages", "One of two nodes boots alone"],
  ["postgresql-backups", "Archive the WAL"],
  ["postgresql-settings", "Which value applies"],
  ["reconfiguring", "With stopped daemons"],
  ["recovery", "Restore the whole cluster"],
  ["releases", "From 0.3 to 0.4"],
  ["reverting", "Roll back automatically"],
  ["secrets", "Secrets"],
  ["shared-disks", "A watchdog and a tie-breaker"],
  ["sites", "Several sites"],
])("the former page name %s shows the section %s", async (name, heading) => {
  const { code, out } = await help(name);
  expect(code).toBe(0);
  expect(out.split("\n")).toContain(heading);
});

test("help shows every setting of a definition, and the usage of a command", async () => {
  expect((await help("reference")).out).toContain("no-quorum-policy: stop");
  expect((await help("resource", "migrate")).out).toContain("Usage: paceline resource migrate");
});

test("help says so where there is neither command nor page", async () => {
  const { code, err } = await help("qourum");
  expect(code).toBe(2);
  expect(err).toContain("there is no command or page qourum");
});

test("lists, wide tables and links are readable without marks", () => {
  const page = `# Title

- one \`code\`, see [other](other.md) and [a part](other.md#part) of it

| what | yes | no |
|---|---|---|
| **it** | a | b |
| other | | c |

| event | block |
|---|---|
| a boot | ends |
`;
  expect(manualText(page, createPaint(false))).toEqual([
    "Title",
    "",
    "  - one code, see other (paceline help other) and a part (paceline help other,",
    '    section "part") of it',
    "",
    "  it",
    "      yes: a",
    "      no: b",
    ...["  other", "      no: c", ""],
    ...["  EVENT   BLOCK", "  a boot  ends"],
  ]);
});

test("steps keep their numbers, also after a command and with nested blocks", () => {
  const page = "1. One\n   - a\n\n```sh\nrun\n```\n\n2. Two\n\n   ```sh\n   again\n   ```\n";
  expect(manualText(page, createPaint(false))).toEqual([
    ...["  1. One", "       - a", "", "    run", ""],
    ...["  2. Two", "       again"],
  ]);
});

test("a link to any page shows the command for that page", () => {
  for (const topic of helpTopics()) {
    const lines = manualText(`[text](${topic}.md)`, createPaint(false));
    expect(lines).toEqual([`text (paceline help ${topic})`]);
  }
});
