import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { fakeDaemon } from "./fake-daemon.ts";

const { daemon, run } = fakeDaemon();
let directory: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "paceline-alert-test-"));
});
afterEach(() => rmSync(directory, { recursive: true }));

function define(alert: string): void {
  const text = `cluster: c\nnodes: { n1: 10.0.0.1 }\nresources: {}\nalerts: { tell: ${alert} }\n`;
  daemon.answers["config-show"] = { ok: true, result: { text } };
}

/** A command that writes down what it gets of a message. */
function noting(more: string): string {
  const words = "$CRM_alert_kind $CRM_alert_task $CRM_alert_recipient $CRM_alert_test";
  return `{ command: 'echo "${words}" >>${directory}/out', ${more} }`;
}

test.each([
  ["on: incidents", ["incident fault  true", "incident stable  true"]],
  ["recipients: [ann, bob]", ["node  ann true", "node  bob true"]],
  ["select: [resources, nodes]", ["resource monitor  true"]],
])("sends what a receiver with %s gets", async (more, lines) => {
  define(noting(more));
  const { exit, out } = await run("alert test tell");
  expect(exit).toBe(0);
  expect(out.trimEnd().split("\n")).toHaveLength(lines.length);
  expect(out).toMatch(/^tell.*: delivered after \d+ ms$/m);
  expect(readFileSync(join(directory, "out"), "utf8")).toBe(`${lines.join("\n")}\n`);
});

test("a receiver that fails is an error, with what is wrong", async () => {
  define("{ command: exit 3 }");
  const { exit, out } = await run("alert test tell");
  expect({ exit, out }).toEqual({ exit: 1, out: "tell: FAILED: exit 3 ended with 3\n" });
  const json = await run("--json alert test tell");
  expect(JSON.parse(json.out)).toMatchObject({ alert: "tell", sent: [{ ok: false }] });
});

test("a wrong name gets the right ones", async () => {
  define("{ command: exit 3 }");
  const { exit, err } = await run("alert test tel");
  expect(exit).toBe(1);
  expect(err).toContain("there is no alert tel");
  expect(err).toContain("did you mean tell?");
});
