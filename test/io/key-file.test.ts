import {
  chmodSync,
  chownSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { createKeyFile, readKeyFile } from "../../src/io/storage/key-file.ts";
import { runAsNobody } from "../support/as-nobody.ts";
import { lacks, ROOT_USER } from "../support/prerequisites.ts";

const HEX = "0123456789abcdef".repeat(4);
const BASE64 = Buffer.from(HEX, "hex").toString("base64");

let directory: string;
let path: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "paceline-key-"));
  path = join(directory, "key");
});

afterEach(() => rmSync(directory, { recursive: true, force: true }));

function write(text: string, mode = 0o600): void {
  writeFileSync(path, text);
  chmodSync(path, mode);
}

function problem(): { message: string; hint: string } {
  const result = readKeyFile(path);
  if ("keys" in result) throw new Error("the key file was accepted");
  return result.problem;
}

describe("a key file", () => {
  test("holds keys in order, in hexadecimal or base64, with comments", () => {
    write(`# new one first\n2:${BASE64}\n\n 1 : ${HEX} \n`, 0o400);
    const result = readKeyFile(path);
    expect("keys" in result && result.keys.map(({ id }) => id)).toEqual([2, 1]);
    expect("keys" in result && Buffer.from(result.keys[0]!.secret).toString("hex")).toBe(HEX);
  });

  test("may have been saved on Windows", () => {
    for (const bytes of [
      Buffer.from(`\ufeff1:${HEX}\r\n`),
      Buffer.from(`# shop\r1:${HEX}\r`),
      Buffer.from(`\ufeff# shop\r\n1:${HEX}\r\n`, "utf16le"),
    ]) {
      writeFileSync(path, bytes);
      chmodSync(path, 0o600);
      const result = readKeyFile(path);
      expect("keys" in result && Buffer.from(result.keys[0]!.secret).toString("hex")).toBe(HEX);
    }
  });

  test("is created for its owner alone, and can be read", () => {
    const created = createKeyFile(path);
    expect(statSync(path).mode & 0o777).toBe(0o600);
    expect(readKeyFile(path)).toEqual({
      keys:
        "keys" in created &&
        created.keys.map(({ id, secret }) => ({ id, secret: Buffer.from(secret) })),
    });
  });

  test("is never replaced", () => {
    write(`1:${HEX}\n`);
    expect(createKeyFile(path)).toMatchObject({
      problem: { message: expect.stringContaining("already") },
    });
    expect(readFileSync(path, "utf8")).toBe(`1:${HEX}\n`);
  });
});

describe("a key file is refused", () => {
  test.each([0o640, 0o604, 0o644, 0o620, 0o700, 0o666])("with mode %o", (mode) => {
    write(`1:${HEX}\n`, mode);
    expect(problem().message).toContain(`mode ${mode.toString(8).padStart(4, "0")}`);
    expect(problem().hint).toBe(`chmod 0600 ${path}`);
  });

  test.skipIf(lacks(ROOT_USER))("if it is root's, by a daemon of another user", async () => {
    write(`1:${HEX}\n`);
    const output = await runAsNobody(`import { readKeyFile } from "./dist/io/storage/key-file.js";
      console.log(readKeyFile(${JSON.stringify(path)}).problem.message);`);
    expect(output).toContain("cannot be read");
  });

  test.skipIf(lacks(ROOT_USER))("if it belongs to another user", () => {
    write(`1:${HEX}\n`);
    chownSync(path, 65_534, 65_534);
    expect(problem().message).toContain("belongs to user 65534");
  });

  test.each<[string, string, RegExp]>([
    ["without a key", "# nothing\n", /holds no key/],
    ["with a bare secret", `${HEX}\n`, /line 1 .* there is no id:secret/],
    ["with a short secret", "1:abcd\n", /2 bytes, fewer than 32/],
    [
      "with a secret of another alphabet",
      `1:${"ä".repeat(64)}\n`,
      /neither hexadecimal nor base64/,
    ],
    [
      "with an O for a 0 in hexadecimal, which would be another key in base64",
      `1:${HEX.slice(0, -16)}O${HEX.slice(-15)}\n`,
      /character 49 of the secret is not a hexadecimal digit/,
    ],
    [
      "with every 0 read as an O",
      `1:${"0123456789abcdef".repeat(4).replaceAll("0", "O").replaceAll("1", "l")}\n`,
      /character 1 of the secret is not a hexadecimal digit/,
    ],
    ["with a no-break space", `1:\u00a0${HEX}\n`, /character 3 is a no-break space \(U\+00A0\)/],
    ["with a Cyrillic letter", `1:${HEX.slice(1)}а\n`, /character 66 is a Cyrillic letter/],
    ["with an id out of range", `256:${HEX}\n`, /256 is not from 1 to 255/],
    ["with one id twice", `1:${HEX}\n1:${HEX}\n`, /line 2 .* appears again/],
    [
      "with too many keys",
      Array.from({ length: 9 }, (_, i) => `${i + 1}:${HEX}\n`).join(""),
      /more than 8/,
    ],
  ])("%s, and the message never shows a secret", (_what, text, message) => {
    write(text);
    expect(problem().message).toMatch(message);
    expect(JSON.stringify(problem())).not.toContain(HEX.slice(0, 16));
  });

  test("with comments in an old code page", () => {
    writeFileSync(path, Buffer.from(`# Schlüssel\n1:${HEX}\n`, "latin1"));
    chmodSync(path, 0o600);
    expect(readKeyFile(path)).toHaveProperty("keys");
  });

  test("that is not there, or a directory", () => {
    expect(problem()).toMatchObject({ message: `there is no key file ${path}` });
    symlinkSync(directory, path);
    expect(problem().message).toContain("not a regular file");
  });
});
