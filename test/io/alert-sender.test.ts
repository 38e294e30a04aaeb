import { chmodSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { type Alert, deliver } from "../../src/io/alerts/alert-delivery.ts";
import { AlertSender } from "../../src/io/alerts/alert-sender.ts";
import { TURNS } from "../../src/model/definition/alert-selection.ts";
import type { AlertSettings } from "../../src/model/definition/definition.ts";

let dir: string;
let warnings: string[];
let sender: AlertSender;
let servers: Server[];

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "paceline-alert-"));
  // A sender that outlives its test keeps its own list.
  const own: string[] = [];
  warnings = own;
  servers = [];
  sender = new AlertSender({
    version: "9.9",
    warn: (message) => own.push(message),
    wall: () => Date.UTC(2026, 10, 21, 3, 12, 45, 678),
  });
});

afterEach(() => {
  vi.useRealTimers();
  for (const server of servers) server.close();
  rmSync(dir, { recursive: true, force: true });
});

const LOST: Alert = { subject: "nodes", variables: { kind: "node", node: "n2", desc: "lost" } };

function alert(
  what: Partial<AlertSettings>,
  options: Readonly<Record<string, string>> = {},
): AlertSettings {
  return { name: "a", ...what, options: new Map(Object.entries(options)) };
}

function script(text: string): string {
  const file = join(dir, "tell");
  writeFileSync(file, `#!/bin/sh\n${text}\n`);
  chmodSync(file, 0o755);
  return file;
}

const lines = (): string[] =>
  existsSync(join(dir, "out"))
    ? readFileSync(join(dir, "out"), "utf8").split("\n").slice(0, -1)
    : [];

async function told(count: number): Promise<string[]> {
  await vi.waitUntil(() => lines().length >= count, { timeout: 10_000 });
  return lines();
}

test("a command gets Pacemaker's variables, once for each recipient, in order", async () => {
  const command = script(
    `echo "$CRM_alert_kind $CRM_alert_node $CRM_alert_desc $CRM_alert_recipient $CRM_alert_node_sequence $CRM_alert_version $CRM_alert_timestamp $MORE" >>${dir}/out`,
  );
  const settings = alert({ command }, { recipients: "ann bob", "env.MORE": "more words" });
  sender.send([settings], LOST);
  sender.send([settings], { ...LOST, variables: { ...LOST.variables, desc: "member" } });
  const all = await told(4);
  expect(["ann", "bob"].flatMap((name) => all.filter((line) => line.includes(name)))).toEqual([
    "node n2 lost ann 1 9.9 03:12:45.678000 more words",
    "node n2 member ann 2 9.9 03:12:45.678000 more words",
    "node n2 lost bob 1 9.9 03:12:45.678000 more words",
    "node n2 member bob 2 9.9 03:12:45.678000 more words",
  ]);
});

test("only what was selected is told; without a selection nodes, fencing and resources", async () => {
  const command = script(`echo "$CRM_alert_kind" >>${dir}/out`);
  const all = ["nodes", "fencing", "resources", "incidents"];
  for (const subject of all) {
    sender.send([alert({ command })], { subject, variables: { kind: subject } });
    sender.send([alert({ command }, { select: "incidents" })], {
      subject,
      variables: { kind: `only ${subject}` },
    });
  }
  expect((await told(4)).sort()).toEqual(["fencing", "nodes", "only incidents", "resources"]);
});

test("on: incidents hears that one begins and that it is over, and nothing else", async () => {
  const command = script(`echo "$CRM_alert_kind" >>${dir}/out`);
  for (const subject of ["nodes", "fencing", "resources", "incidents", TURNS]) {
    const all = [alert({ command }, { on: "incidents" }), alert({ name: "b", command })];
    sender.send(all, { subject, variables: { kind: subject } });
  }
  expect((await told(4)).sort()).toEqual(["fencing", TURNS, "nodes", "resources"].sort());
});

test("of changed attributes only those that are named are told, or all", async () => {
  const text = '"$CRM_alert_kind $CRM_alert_attribute_name=$CRM_alert_attribute_value $1"';
  const command = `${script(`echo ${text} >>${dir}/out`)} `;
  for (const [attribute_name, attribute_value] of [
    ["ping", "100"],
    ["rack", "a b"],
  ] as const) {
    const variables = { kind: "attribute", node: "n1", attribute_name, attribute_value };
    const event = { subject: "attributes", variables };
    sender.send([alert({ command: `${command}usual` })], event);
    sender.send([alert({ command: `${command}all` }, { select: "attributes" })], event);
    const named = { select: "nodes attributes", attributes: "rack other" };
    sender.send([alert({ command: `${command}named` }, named)], event);
  }
  expect((await told(3)).sort()).toEqual([
    "attribute ping=100 all",
    "attribute rack=a b all",
    "attribute rack=a b named",
  ]);
});

test("one that hangs is ended at its timeout, and the next goes out", async () => {
  const command = script(`[ "$CRM_alert_desc" = lost ] && sleep 60; echo next >>${dir}/out`);
  const settings = alert({ command }, { timeout: "2s", retries: "0" });
  sender.send([settings], LOST);
  sender.send([settings], { ...LOST, variables: { desc: "member" } });
  expect(await told(1)).toEqual(["next"]);
  expect(warnings).toEqual([
    `alert a: could not deliver "node n2 lost": ${command} did not end within 2000 ms and was killed`,
  ]);
});

test("one that fails, or is not there, is told of", async () => {
  sender.send([alert({ command: "exit 3" }, { retries: "0" })], LOST);
  sender.send(
    [alert({ name: "b", command: "/nowhere/at-all 2>/dev/null" }, { retries: "0" })],
    LOST,
  );
  await vi.waitUntil(() => warnings.length === 2, { timeout: 10_000 });
  expect(warnings.sort()).toEqual([
    'alert a: could not deliver "node n2 lost": exit 3 ended with 3',
    'alert b: could not deliver "node n2 lost": /nowhere/at-all 2>/dev/null ended with 127',
  ]);
});

test("a storm is bounded: the oldest that wait are dropped, and it is said", async () => {
  const command = script(`echo "$CRM_alert_node_sequence" >>${dir}/out`);
  for (let i = 0; i < 150; i++) sender.send([alert({ command })], LOST);
  const seen = await told(101);
  expect(seen[0]).toBe("1");
  expect(seen.at(-1)).toBe("150");
  expect(warnings[0]).toContain("too slow");
});

async function webhook(answers: number[], headers: Record<string, string> = {}) {
  const logins: (string | undefined)[] = [];
  const bodies: string[] = [];
  const server = createServer((request, response) => {
    let body = "";
    request.on("data", (chunk: Buffer) => {
      body += chunk.toString();
    });
    request.on("end", () => {
      bodies.push(body);
      logins.push(request.headers.authorization);
      response.writeHead(answers[bodies.length - 1] ?? 200, headers).end();
    });
  });
  servers.push(server);
  await new Promise<void>((done) => server.listen(0, "127.0.0.1", done));
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/hook`, bodies, logins };
}

test("a webhook gets them as JSON, again if the first answer was no success", async () => {
  const { url, bodies } = await webhook([500, 200]);
  sender.send([alert({ url }, { "timestamp-format": "%F %T" })], LOST);
  await vi.waitUntil(() => bodies.length === 2, { timeout: 10_000 });
  expect(bodies[0]).toBe(bodies[1]);
  expect(JSON.parse(bodies[1] ?? "")).toMatchObject({
    kind: "node",
    node: "n2",
    desc: "lost",
    timestamp: "2026-11-21 03:12:45",
  });
  expect(warnings).toEqual([]);
});

test("a webhook that is never there is given up after its retries", async () => {
  const { url, bodies } = await webhook([500, 500, 500]);
  sender.send([alert({ url }, { retries: "1" })], LOST);
  await vi.waitUntil(() => warnings.length === 1, { timeout: 10_000 });
  expect(warnings[0]).toContain("after 2 attempts: answered 500");
  expect(bodies).toHaveLength(2);
});

/** Delivers on a virtual clock that jumps over each pause; returns the pauses and the error. */
async function deliverAtOnce(settings: AlertSettings) {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance", "Date"], now: 0 });
  const pauses: number[] = [];
  const skipPause = (): void => {
    const from = Date.now();
    vi.advanceTimersToNextTimer();
    pauses.push(Date.now() - from);
  };
  const options = { withinMs: 100_000, onRetry: () => queueMicrotask(skipPause) };
  const error = await deliver(() => settings, LOST.variables, options).catch(String);
  return { pauses, error };
}

test("a failing command is retried with growing pauses until its time is over", async () => {
  expect(await deliverAtOnce(alert({ command: "exit 3" }))).toEqual({
    pauses: [1_000, 2_000, 4_000, 8_000, 16_000, 30_000, 30_000],
    error: "Error: after 8 attempts: exit 3 ended with 3",
  });
});

test.each([
  ["45", 45_000],
  ["Thu, 01 Jan 1970 00:01:10 GMT", 70_000],
  ["soon", 1_000],
])("Retry-After: %s delays the next attempt by %i ms", async (value, pause) => {
  const { url } = await webhook([429], { "retry-after": value });
  expect(await deliverAtOnce(alert({ url }))).toEqual({ pauses: [pause] });
});

test.each([301, 302, 303, 400])("status %i is a failure that is not retried", async (status) => {
  const { url, bodies } = await webhook([status], { location: "/moved" });
  expect((await deliverAtOnce(alert({ url }))).error).toContain(`answered ${status}`);
  expect(bodies).toHaveLength(1);
});

test("a 308 is followed with the body, and credentials go only to the original server", async () => {
  const other = await webhook([]);
  const first = await webhook([308], { location: other.url });
  const url = first.url.replace("//", "//ann:p%40ss%@");
  expect(await deliverAtOnce(alert({ url }))).toEqual({ pauses: [] });
  expect(first.logins).toEqual([`Basic ${btoa("ann:p@ss%")}`]);
  expect(other).toMatchObject({ bodies: [JSON.stringify(LOST.variables)], logins: [undefined] });
});

test("a lost message is reported until the next one is delivered", async () => {
  const troubles: (string | undefined)[] = [];
  sender.onTrouble = (_name, trouble) => troubles.push(trouble);
  const { url } = await webhook([400]);
  sender.send([alert({ url })], LOST);
  sender.send([alert({ url })], LOST);
  await vi.waitUntil(() => troubles.length === 2, { timeout: 10_000 });
  expect(troubles).toEqual(['could not deliver "node n2 lost": answered 400', undefined]);
});

test("a retry uses the corrected definition", async () => {
  sender.send([alert({ command: "exit 3" })], LOST);
  sender.configure([alert({ command: `echo corrected >>${dir}/out` })]);
  expect(await told(1)).toEqual(["corrected"]);
});

test("a failing recipient does not delay the others", async () => {
  const command = `[ $CRM_alert_recipient = bob ] && echo $CRM_alert_node_sequence >>${dir}/out`;
  const settings = alert({ command }, { recipients: "ann bob" });
  sender.send([settings], LOST);
  sender.send([settings], LOST);
  expect(await told(2)).toEqual(["1", "2"]);
  sender.configure([]);
});
