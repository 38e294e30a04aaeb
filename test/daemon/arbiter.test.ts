import { createSocket } from "node:dgram";
import { once } from "node:events";
import { copyFileSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { createKeyFile, readKeyFile } from "../../src/io/storage/key-file.ts";
import { ArbiterClient } from "../../src/io/transport/arbiter-client.ts";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { scratchDirectory, spawnBound } from "../../src/tools/lab/at-end.ts";
import type { ClusterKey } from "../../src/wire/cluster-key.ts";

const directory = scratchDirectory("paceline-arbiter");
const file = join(directory.path, "key");
const next = join(directory.path, "next");
let place = "";
let arbiter: ReturnType<typeof spawnBound>;
let said = "";

beforeAll(async () => {
  createKeyFile(file);
  createKeyFile(next);
  const free = createSocket("udp4").bind(0, "127.0.0.1");
  await once(free, "listening");
  place = `127.0.0.1:${free.address().port}`;
  free.close();
  await once(free, "close");
  const program = join(ROOT, "dist/daemon/main.js");
  const places = ["--key-file", file, "--state-dir", join(directory.path, "state")];
  arbiter = spawnBound(process.execPath, [program, "--arbiter", "--listen", place, ...places], {
    stdio: ["ignore", "pipe", "pipe"],
  });
  for (const stream of [arbiter.stdout, arbiter.stderr]) {
    stream?.on("data", (bytes) => {
      said += bytes;
    });
  }
  await vi.waitFor(() => expect(said).toContain("arbiter on"), 20_000);
});

afterAll(async () => {
  if (arbiter.exitCode === null) {
    arbiter.kill();
    await once(arbiter, "exit");
  }
  directory.remove();
});

function keysOf(path: string): readonly ClusterKey[] {
  const read = readKeyFile(path);
  if ("problem" in read) throw new Error(read.problem.message);
  return read.keys;
}

async function answers(keys: readonly ClusterKey[]): Promise<boolean> {
  const client = new ArbiterClient({ cluster: "shop", node: "a", place, keys });
  const { kind } = await client.ask({ kind: "read" });
  client.close();
  return kind === "register";
}

test("an arbiter takes up the keys that its file gets, and no signal for that ends it", async () => {
  const old = keysOf(file);
  expect(await answers(old)).toBe(true);
  const added = readFileSync(next, "utf8").replace(/^1:/m, "2:");
  writeFileSync(next, added);
  const renewed = keysOf(next);
  writeFileSync(file, readFileSync(file, "utf8") + added);
  arbiter.kill("SIGHUP");
  await vi.waitFor(() => expect(said).toContain("received SIGHUP"), 5_000);
  expect(await answers(renewed)).toBe(true);
  expect(await answers(old)).toBe(true);
  copyFileSync(next, file);
  await vi.waitFor(async () => expect(await answers(old)).toBe(false), 10_000);
  expect(await answers(renewed)).toBe(true);
  // By default it opens Node.js's debugger.
  arbiter.kill("SIGUSR1");
  expect(await answers(renewed)).toBe(true);
  expect(said).not.toContain("Debugger");
});
