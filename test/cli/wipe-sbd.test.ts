import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { SharedDisk } from "../../src/daemon/arbiter/shared-disk.ts";
import { fakeDaemon } from "./fake-daemon.ts";

const { run } = fakeDaemon();
const MIB = 1 << 20;

function diskWith(content: Buffer) {
  const directory = mkdtempSync(join(tmpdir(), "paceline-sbd-"));
  const path = join(directory, "disk");
  writeFileSync(path, content);
  const keys = [{ id: 1, secret: new Uint8Array(32) }];
  const disk = new SharedDisk({ path, cluster: "c", self: "a", nodes: ["a", "b"], keys });
  onTestFinished(() => {
    disk.close();
    rmSync(directory, { recursive: true });
  });
  return { path, vote: () => disk.ask({ kind: "swap", number: 0, electorate: ["a"] }) };
}

const REFUSED = { kind: "failed", detail: expect.stringContaining("paceline fence wipe-sbd") };

test.each([512, 2 * MIB])(
  "an SBD disk of %i bytes is unchanged until it is wiped",
  async (size) => {
    const content = Buffer.alloc(size, "SBD_SBD_");
    const { path, vote } = diskWith(content);
    expect(await vote()).toEqual(REFUSED);
    expect((await run(`fence wipe-sbd ${path}`)).exit).toBe(2);
    expect((await run(`fence wipe-sbd ${path}`, { typed: ["n"] })).exit).toBe(1);
    expect(readFileSync(path).equals(content)).toBe(true);
    expect((await run(`fence wipe-sbd ${path} --yes`)).exit).toBe(0);
    expect(await vote()).toMatchObject({ kind: "register" });
    expect(readFileSync(path).subarray(MIB).equals(content.subarray(MIB))).toBe(true);
  },
);

test("a header that appears on an open disk stops the writes", async () => {
  const { path, vote } = diskWith(Buffer.alloc(0));
  await vote();
  writeFileSync(path, "SBD_SBD_", { flag: "r+" });
  expect(await vote()).toEqual(REFUSED);
});

test("any other disk is refused", async () => {
  const { path } = diskWith(Buffer.from("XFSB data"));
  const { exit, err } = await run(`fence wipe-sbd ${path} --yes`);
  expect([exit, readFileSync(path, "utf8")]).toEqual([1, "XFSB data"]);
  expect(err).toContain("has no SBD header");
});
