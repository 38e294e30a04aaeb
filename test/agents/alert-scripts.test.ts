import { spawn, spawnSync } from "node:child_process";
import { chmodSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { lacks } from "../support/prerequisites.ts";

const SCRIPTS = join(import.meta.dirname, "../../etc/examples/alerts");

/** Whoever writes an agent may print such things. */
const DESC = 'db "main" failed: \\path\tü';

const FAULT = { kind: "incident", task: "fault", node: "n1", rsc: "db", desc: DESC };
const OVER = { kind: "incident", task: "stable", rc: "0", node: "n1", desc: "all is settled" };

let directory: string;
const bodies: unknown[] = [];
const server = createServer((request, response) => {
  let text = "";
  request.on("data", (chunk: Buffer) => {
    text += chunk.toString();
  });
  request.on("end", () => {
    bodies.push(JSON.parse(text));
    response.writeHead(request.url === "/refused" ? 403 : 202).end();
  });
});

beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), "paceline-alerts-"));
  await new Promise<void>((done) => server.listen(0, "127.0.0.1", done));
});
afterAll(() => {
  server.close();
  rmSync(directory, { recursive: true });
});

function urlOf(path: string): string {
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}${path}`;
}

/** Runs it as a daemon does; the exit code. */
async function run(
  script: string,
  variables: Readonly<Record<string, string>>,
  env: Readonly<Record<string, string>>,
): Promise<number | null> {
  const own = Object.entries(variables).map(([name, value]) => [`CRM_alert_${name}`, value]);
  const child = spawn(join(SCRIPTS, script), {
    env: { PATH: `${directory}:${process.env["PATH"]}`, ...env, ...Object.fromEntries(own) },
    stdio: "ignore",
  });
  return await new Promise((done) => child.once("exit", done));
}

function fileWith(name: string, text: string): string {
  const file = join(directory, name);
  writeFileSync(file, text);
  return file;
}

test.skipIf(lacks("shellcheck"))("shellcheck finds nothing in the examples", () => {
  const scripts = readdirSync(SCRIPTS).map((name) => join(SCRIPTS, name));
  const result = spawnSync("shellcheck", ["-s", "dash", ...scripts], { encoding: "utf8" });
  expect(result.stdout).toBe("");
});

test("mail: the subject says whether it begins or is over", async () => {
  const out = join(directory, "mail");
  chmodSync(fileWith("sendmail", `#!/bin/sh\ncat >>"${out}"\n`), 0o755);
  const recipient = "ops@example.org";
  expect(await run("mail.sh", { ...FAULT, recipient }, {})).toBe(0);
  expect(await run("mail.sh", { ...OVER, recipient }, {})).toBe(0);
  const text = readFileSync(out, "utf8");
  expect(text.match(/^(To|Subject): .*$/gm)).toEqual([
    "To: ops@example.org",
    "Subject: paceline: incident, db, n1",
    "To: ops@example.org",
    "Subject: paceline: over, n1",
  ]);
  expect(text).toContain(`\n\n${DESC}\n`);
  expect(await run("mail.sh", FAULT, {})).not.toBe(0);
});

test.skipIf(lacks("curl"))(
  "chat: a line that any text survives, and a refusal is an error",
  async () => {
    bodies.length = 0;
    const file = fileWith("url", `\ufeff${urlOf("/hook")} \r\n`);
    expect(await run("chat.sh", FAULT, { CHAT_URL_FILE: file })).toBe(0);
    const text = `Incident: ${DESC.replace("\t", "")} (db, n1)`;
    expect(bodies).toEqual([{ text }]);
    const refused = fileWith("refused", urlOf("/refused"));
    expect(await run("chat.sh", FAULT, { CHAT_URL_FILE: refused })).not.toBe(0);
  },
);

test.skipIf(lacks("curl"))(
  "page: only when all is well again it is resolved, whichever node says so",
  async () => {
    bodies.length = 0;
    const env = {
      PAGER_KEY_FILE: fileWith("key", "\ufeffk1\r\n"),
      PAGER_URL: urlOf("/page"),
      CLUSTER: "c",
    };
    const messages = [FAULT, { ...OVER, rc: "1", node: "n2" }, { ...OVER, node: "n2" }];
    for (const each of messages) expect(await run("page.sh", each, env)).toBe(0);
    const common = { routing_key: "k1", dedup_key: "paceline c" };
    expect(bodies).toMatchObject([
      { ...common, event_action: "trigger", payload: { source: "n1", severity: "critical" } },
      { ...common, event_action: "trigger" },
      { ...common, event_action: "resolve" },
    ]);
    expect(await run("page.sh", { kind: "node", node: "n2", desc: "lost" }, env)).toBe(2);
    expect(bodies).toHaveLength(3);
  },
);
