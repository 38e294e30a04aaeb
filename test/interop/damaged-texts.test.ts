import { expect, test } from "vitest";
import type { ForeignCib } from "../../src/interop/cib/cib-builder.ts";
import { readCibElement } from "../../src/interop/cib/cib-reader.ts";
import { CibSource } from "../../src/interop/cib/cib-source.ts";
import { readCorosyncConf } from "../../src/interop/corosync/corosync-conf.ts";
import { readCrmConfigure } from "../../src/interop/crm/crm-configure.ts";
import { readHaCf } from "../../src/interop/heartbeat/ha-cf.ts";
import { readHaresources } from "../../src/interop/heartbeat/haresources.ts";
import { ImportRefusal } from "../../src/interop/import-refusal.ts";
import { readPcsConfig } from "../../src/interop/pcs/pcs-config.ts";
import { readPcsJson } from "../../src/interop/pcs/pcs-json.ts";
import { readPcsCommands } from "../../src/interop/pcs/script/pcs-commands.ts";
import { processorMs } from "../support/processor-time.ts";
import { COROSYNC, CRM, PCS, PCS_FORMER, PCS_JSON, PCS_SCRIPT } from "./foreign-texts.ts";

/** Cut short, without a stretch in the middle, and with one that belongs elsewhere. */
function* damaged(text: string): Generator<string> {
  for (let at = 0; at < text.length; at += 61) {
    yield text.slice(0, at);
    yield text.slice(0, at) + text.slice(at + 37);
    yield text.slice(0, at) + text.slice(at / 2, at / 2 + 53) + text.slice(at);
  }
}

function readOrRefuse(read: (text: string) => unknown, text: string): void {
  try {
    read(text);
  } catch (error) {
    expect(error).toBeInstanceOf(ImportRefusal);
  }
}

const HARESOURCES =
  "node1 10.0.0.1/24/eth0:0/10.0.0.255 Filesystem::/dev/sda1::/srv::ext4 \\\n nginx\n";

const READERS: Readonly<
  Record<string, readonly [text: string, (text: string) => ForeignCib | undefined]>
> = {
  crm: [CRM, readCrmConfigure],
  "pcs of RHEL 8": [PCS_FORMER, readPcsConfig],
  "pcs of RHEL 9": [PCS, readPcsConfig],
  "pcs as JSON": [PCS_JSON, readPcsJson],
  "pcs commands": [PCS_SCRIPT, readPcsCommands],
  haresources: [HARESOURCES, (text) => readHaresources(text, readHaCf(text))],
};

test.each(Object.keys(READERS))("damaged text is read as far as it goes: %s", (name) => {
  const [whole, read] = READERS[name]!;
  for (const text of damaged(whole)) {
    const found = read(text);
    if (found !== undefined) readCibElement(new CibSource(text), found.cib);
  }
  expect(read(whole)?.notes.filter((note) => !/init script|^pcs adds/.test(note))).toEqual([]);
});

test("a damaged corosync.conf is read, or refused with a line", () => {
  for (const text of damaged(COROSYNC)) readOrRefuse(readCorosyncConf, text);
  expect(readCorosyncConf(COROSYNC).notes).toEqual([]);
});

test("what repeats itself thousands of times takes no long time", () => {
  const parts = ['"', "'", "\\", "a ", "a=", "(", ": ", "{", "::", "# ", "\t", "primitive a b op "];
  const ms = processorMs(() => {
    for (const text of parts.map((part) => part.repeat(20_000))) {
      for (const [, read] of Object.values(READERS)) readOrRefuse(read, text);
      readCorosyncConf(text);
    }
  });
  expect(ms).toBeLessThan(30_000);
});
