import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { helpTopics } from "../../src/cli/common/help-topics.ts";
import { runCli } from "../../src/cli/run-cli.ts";
import { manualText } from "../../src/views/format/manual-text.ts";
import { createPaint } from "../../src/views/format/paint.ts";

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
  expect(out.split("\n")[0]).toBe("Quorum and even splits");
  expect(out).toMatch(/^ {2}stop {5}stops its resources/m);
  expect(Math.max(...out.split("\n").map((line) => line.length))).toBeLessThanOrEqual(100);
});

test("help lists the pages in the groups and the order of the README", async () => {
  const readme = readFileSync(new URL("../../README.md", import.meta.url), "utf8");
  const groups = readme
    .split("\n| **")
    .slice(1)
    .map((rows) => {
      const pages = rows.match(/[a-z-]+(?=\.(?:md|yaml)\))/g) ?? [];
      return `${rows.split("**")[0]}: ${pages.join(", ")}`;
    });
  const [, listed] = (await help()).out.split("(paceline help PAGE):");
  expect(listed?.replace(/\s+/g, " ").trim()).toBe(groups.join(" "));
});

test.each([
  ["backup", "Restore the whole cluster"],
  ["editing", "Edit with commands"],
  ["fence-devices", "Replacing SBD"],
  ["releases", "From 0.3 to 0.4"],
  ["replication", "Switch over or restart"],
])("the former page name %s shows the section %s", async (name, heading) => {
  const { code, out } = await help(name);
  expect(code).toBe(0);
  expect(out.split("\n")).toContain(heading);
});

test("help shows every setting of a definition, and a command before a page", async () => {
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
`;
  expect(manualText(page, createPaint(false))).toEqual([
    "Title",
    "",
    "  - one code, see paceline help other and a part (paceline help other) of it",
    "",
    "  it",
    "      yes: a",
    "      no: b",
  ]);
});

test("a link to any page shows the command for that page", () => {
  for (const topic of helpTopics()) {
    const lines = manualText(`[text](${topic}.md)`, createPaint(false));
    expect(lines).toEqual([`text (paceline help ${topic})`]);
  }
});
