import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { CIB_FORMAT } from "../../src/cib/cib-codec.ts";
import { DEFINITION_FORMAT } from "../../src/config/sections/definition-format.ts";
import { hardWrite, snapshotWrite } from "../../src/consensus/raft-codec.ts";
import { prepare } from "../../src/daemon/preparation.ts";
import { FileStorage } from "../../src/io/storage/file-storage.ts";
import { openRegisterFile, REGISTER_FORMAT } from "../../src/io/storage/register-file.ts";
import { readJournal, STATE_FORMAT } from "../../src/io/storage/state-journal.ts";
import {
  CONTROL_VERSION,
  decodeClientLine,
  decodeServerLine,
} from "../../src/wire/control-frame.ts";
import { MAX_VERSION } from "../../src/wire/frame-header.ts";
import { newNodeMachine } from "../controller/new-node-machine.ts";

const LATER_CIB = JSON.stringify({ format: 2, checksum: "", content: {} });

describe("what a later release wrote", () => {
  let directory: string;
  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), "paceline-newer-"));
    const key = join(directory, "key");
    writeFileSync(key, `1:${"5a".repeat(32)}\n`, { mode: 0o600 });
    const text = `cluster: c\nnodes: { node1: 127.0.0.1 }\nmessaging: { key-file: ${key} }\n`;
    writeFileSync(join(directory, "cluster.yaml"), text);
  });
  afterEach(() => rmSync(directory, { recursive: true, force: true }));

  const stateDir = () => join(directory, "state");
  const start = () =>
    prepare({
      config: join(directory, "cluster.yaml"),
      node: "node1",
      stateDir: stateDir(),
      runDir: join(directory, "run"),
      agentDirs: [],
      log: { level: "info", format: "json" },
    });

  /** All that a start may not touch; who holds the directory is written down beside it. */
  function contents(): Record<string, string> {
    const names = readdirSync(stateDir()).filter((name) => !name.startsWith("lock"));
    return Object.fromEntries(
      names.map((name) => [name, readFileSync(join(stateDir(), name)).toString("base64")]),
    );
  }

  test("a state directory stays as it is, and the daemon stays down", async () => {
    const opened = await FileStorage.open(stateDir());
    if (!opened.ok) throw new Error(opened.diagnostic.message);
    await opened.storage.close();
    const file = join(stateDir(), "state");
    const later = readFileSync(file).toString("latin1").replace("STATE 1\n", "STATE 2\n");
    writeFileSync(file, later, "latin1");
    const before = contents();
    await expect(start()).rejects.toMatchObject({
      code: 100,
      message: expect.stringContaining("has format 2; this release reads up to 1"),
    });
    expect(contents()).toEqual(before);
  });

  test("so does the state of the cluster in it", async () => {
    const opened = await FileStorage.open(stateDir());
    if (!opened.ok) throw new Error(opened.diagnostic.message);
    const snapshot = { index: 5, term: 1, voters: [], founding: "f", data: LATER_CIB };
    const hard = { term: 1, vote: undefined, disk: "d", commit: 5 };
    await opened.storage.persist([hardWrite(hard), snapshotWrite(snapshot)]);
    await opened.storage.close();
    await expect(start()).rejects.toMatchObject({
      code: 100,
      message: expect.stringContaining("has format 2; this release reads up to 1"),
    });
    const journal = readJournal(readFileSync(join(stateDir(), "state")));
    const kept = journal.ok ? journal.values.get("raft-snapshot") : undefined;
    expect(new TextDecoder().decode(kept)).toContain('\\"format\\":2');
    expect(readdirSync(stateDir())).not.toContain("lock");
  });

  test("the registers of an arbiter are not put aside", () => {
    mkdirSync(stateDir());
    const path = join(stateDir(), "registers.json");
    writeFileSync(path, '{"format":2,"clusters":{}}');
    expect(() => openRegisterFile(stateDir())).toThrow("has format 2; this release reads up to 1");
    expect(readFileSync(path, "utf8")).toBe('{"format":2,"clusters":{}}');
  });
});

test("a node that is sent such a state ends, and its guardian stops what it runs", () => {
  const text = "cluster: c\nnodes: { node1: 10.0.0.1, node2: 10.0.0.2, node3: 10.0.0.3 }\n";
  const node = newNodeMachine(text, "node1", { snapshot: LATER_CIB });
  const outputs = node.step(0, { kind: "tick" });
  expect(outputs).toContainEqual(expect.objectContaining({ kind: "exit", code: 100, guardMs: 0 }));
  expect(outputs.some(({ kind }) => kind === "definition")).toBe(false);
});

test("a request in a later protocol is not carried out, and an answer in one is not read", () => {
  const request = { method: "status" };
  const line = JSON.stringify({ protocol: CONTROL_VERSION + 1, id: 3, request });
  expect(decodeClientLine(line)).toMatchObject({
    ok: false,
    id: 3,
    failure: { code: "NEWER_PROTOCOL" },
  });
  expect(decodeClientLine(JSON.stringify({ id: 3, request }))).toMatchObject({ ok: true });
  const answer = JSON.stringify({ protocol: CONTROL_VERSION + 1, id: 3, reply: { ok: true } });
  expect(decodeServerLine(answer)).toMatchObject({ goodbye: { code: "BAD_ANSWER" } });
});

test("the manual names the versions", () => {
  const manual = readFileSync(join(import.meta.dirname, "../../src/manual/upgrades.md"), "utf8");
  const rows = [
    ...manual.matchAll(/^\| (definition|stored state|frames|control protocol) \| (\d+) \|/gm),
  ];
  expect(Object.fromEntries(rows.map(([, name, version]) => [name, Number(version)]))).toEqual({
    definition: DEFINITION_FORMAT,
    "stored state": STATE_FORMAT,
    frames: MAX_VERSION,
    "control protocol": CONTROL_VERSION,
  });
  expect([CIB_FORMAT, REGISTER_FORMAT]).toEqual([STATE_FORMAT, STATE_FORMAT]);
});
