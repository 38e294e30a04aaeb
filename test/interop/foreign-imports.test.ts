import { gzipSync } from "node:zlib";
import { describe, expect, test } from "vitest";
import { importCibCommand } from "../../src/cli/import/import-cib.ts";
import { importCorosyncCommand } from "../../src/cli/import/import-corosync.ts";
import {
  importCrmCommand,
  importHaresourcesCommand,
  importPcsCommand,
} from "../../src/cli/import/import-text.ts";
import { capture } from "../cli/captured-context.ts";
import { CIB, COROSYNC, CRM, PCS, PCS_FORMER, PCS_JSON, PCS_SCRIPT } from "./foreign-texts.ts";
import { type Import, imported, withoutRemarks } from "./import-trial.ts";
import { inputFiles } from "./input-files.ts";

const { file } = inputFiles();

test("where the addresses come from is said", () => {
  const remarksOf = (read: Import, text: string): string => {
    const { context, texts } = capture();
    read(context, file("text", text), {});
    return texts.out;
  };
  expect(remarksOf(importCibCommand, CIB)).toContain(
    "# - give addresses: node1, node2 (--address NODE=ADDRESS, or --corosync FILE)\n",
  );
  expect(remarksOf(importHaresourcesCommand, "node1 10.0.0.100 nginx\n")).toContain(
    "# - give addresses: node1 (--address NODE=ADDRESS)\n",
  );
});

describe("a cluster gives the same definition in every form", () => {
  const forms: readonly (readonly [string, Import, string])[] = [
    ["crm configure show", importCrmCommand, CRM],
    ["pcs config of RHEL 8", importPcsCommand, PCS_FORMER],
    ["pcs config of RHEL 9", importPcsCommand, PCS],
    ["pcs commands", importPcsCommand, PCS_SCRIPT],
    ["pcs with --output-format=json", importPcsCommand, PCS_JSON],
  ];

  test.each(forms)("%s", async (_what, read, text) => {
    const corosync = file("corosync.conf", COROSYNC);
    const expected = await imported(importCibCommand, file("cib.xml", CIB), { corosync });
    const found = await imported(read, file("text", text), { corosync });
    expect(withoutRemarks(found)).toBe(withoutRemarks(expected));
    expect(found).toContain("node1: { id: 1, addresses: [ 10.0.0.1 ] }");
    expect(found).toContain("quorum:\n  two-node: true\n");
  });

  const savings: readonly (readonly [string, (text: string) => Uint8Array])[] = [
    ["Windows line ends", (text) => Buffer.from(text.replaceAll("\n", "\r\n"))],
    ["UTF-16", (text) => Buffer.from(`\ufeff${text}`, "utf16le")],
    ["a byte-order mark", (text) => Buffer.from(`\ufeff${text}`)],
    ["gzip", (text) => gzipSync(text)],
    ["line ends of old Macs", (text) => Buffer.from(text.replaceAll("\n", "\r"))],
    ["blanks that do not break", (text) => Buffer.from(text.replaceAll(" ", "\u00a0"))],
    [
      "the colours of a terminal",
      (text) => Buffer.from(text.replace(/\b\w+\b/g, "\u001b[32m$&\u001b[0m")),
    ],
    ["a NUL after each line", (text) => Buffer.from(text.replaceAll("\n", "\0\n"))],
    ["blanks at the ends of lines", (text) => Buffer.from(text.replaceAll("\n", "  \n"))],
  ];
  test.each(savings)("saved with %s", async (_what, save) => {
    const corosync = file("corosync.conf", COROSYNC);
    for (const [, read, text] of forms) {
      const plain = await imported(read, file("plain", text), { corosync });
      const other = { corosync: file("other.conf", save(COROSYNC)) };
      expect(await imported(read, file("saved", save(text)), other)).toBe(plain);
    }
  });
});

describe("a file of another kind", () => {
  const kinds = {
    cib: CIB,
    crm: CRM,
    pcs: PCS,
    corosync: COROSYNC,
    haresources: "a IPaddr::10.0.0.9\n",
  };
  const readers: Readonly<Record<string, Import>> = {
    cib: importCibCommand,
    crm: importCrmCommand,
    pcs: importPcsCommand,
    corosync: importCorosyncCommand,
    haresources: importHaresourcesCommand,
  };
  const pairs = Object.keys(readers).flatMap((reader) =>
    Object.entries(kinds).flatMap(([kind, text]) =>
      kind === reader ? [] : [[reader, kind, text]],
    ),
  );
  test.each(pairs as [string, string, string][])(
    "import %s names what reads %s",
    async (reader, kind, text) => {
      const { context } = capture();
      const run = async () => await readers[reader]!(context, file("other", text), {});
      await expect(run()).rejects.toMatchObject({
        hint: expect.stringContaining(`paceline import ${kind} `),
      });
    },
  );
});

test.each([
  ["", ["a=10.0.0.1"], 0, /^$/],
  ["", [], 0, /^warning: the definition is incomplete/],
  ["order o web missing", ["a=10.0.0.1"], 5, /"missing".*the imported definition has 1 error/s],
  ["order o web missing", [], 5, /"missing"/],
])("an import checks its own output: %j with %j", (more, address, exit, message) => {
  const { context, texts } = capture();
  const path = file("alone/crm", `node a\nprimitive web Dummy\n${more}\n`);
  expect(importCrmCommand(context, path, { address })).toBe(exit);
  expect(texts.err).toMatch(message);
  expect(texts.out).toContain("web: {");
});
