import { expect, test } from "vitest";
import { helpParts, shownProblem } from "../../src/daemon/web/problem-parts.ts";
import { CATALOGUE, entryOf } from "../../src/health/catalogue/catalogue.ts";

const shown = (text: string) =>
  shownProblem({ code: "X", severity: "error", impact: "none", text });

const commandsIn = (help: string): string[] =>
  helpParts(help).flatMap((part) => (typeof part === "string" ? [] : part.command));

test("the headline is the title, and the list follows it", () => {
  expect(shown("web does not run\n- node1: it failed\n- node2: a ban")).toMatchObject({
    title: "web does not run",
    items: ["node1: it failed", "node2: a ban"],
  });
});

test("only a long headline is divided, and not within parentheses", () => {
  const reason = "it ".repeat(20).trim();
  expect(shown(`web does not run: ${reason}`)).toMatchObject({
    title: "web does not run",
    detail: reason,
  });
  expect(shown(`web, db and ip failed, so ${reason}`).title).toBe("web, db and ip failed");
  expect(shown("web does not run: a ban").detail).toBe("");
  expect(shown(`web does not run (policy: ${reason})`).detail).toBe("");
});

test("a command stays behind the condition under which it is safe", () => {
  expect(helpParts("if n1 is off: paceline fence confirm n1; otherwise wait")).toEqual([
    "if n1 is off: ",
    { command: "paceline fence confirm n1" },
    "; otherwise wait",
  ]);
});

test.each([
  ["paceline explain db:0", ["paceline explain db:0"]],
  ["repair it (paceline fence test n1.example); it is retried", ["paceline fence test n1.example"]],
  ["see `paceline status` there, and `nodes`", ["paceline status"]],
  ["see paceline status there. Then wait", ["paceline status"]],
  ['look: journalctl --since "Jan 4, 03:12"', ['journalctl --since "Jan 4, 03:12"']],
  ["run systemctl daemon-reexec, or stop sbd", ["systemctl daemon-reexec"]],
  ["on n1: ip address delete fd00::1/64 dev eth0", ["ip address delete fd00::1/64 dev eth0"]],
  ["stop paceline there first: systemctl stop paceline (it leaves)", ["systemctl stop paceline"]],
  ["run paceline 0.3 or later; run paceline on n1; start paceline everywhere", []],
  ["run pacelined on that machine", []],
  ["it cannot unmount; do not run drbdadm resume-io", []],
])("the commands in: %s", (help, commands) => {
  expect(commandsIn(help)).toEqual(commands);
});

test("no remedy of the catalogue leaves a command in its prose, or prose in a command", () => {
  const parts = Object.keys(CATALOGUE).flatMap((code) => {
    const { remedy, example } = entryOf(code)!;
    return helpParts(remedy?.(example) ?? "");
  });
  const command = /\b(paceline (resource|node|fence|config|explain|help)|journalctl|systemctl)\b/;
  const prose = / (the|a|and|or|if|then|it|is|to|that|shows|lists) /;
  const isWrong = (part: (typeof parts)[number]): boolean =>
    typeof part === "string" ? command.test(part) : prose.test(part.command);
  expect(parts.filter(isWrong)).toEqual([]);
  expect(parts.filter((part) => typeof part !== "string").length).toBeGreaterThan(30);
});
