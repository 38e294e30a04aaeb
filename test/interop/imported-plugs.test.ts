import { expect, test } from "vitest";
import { parse } from "yaml";
import { importCrmCommand, importPcsCommand } from "../../src/cli/import/import-text.ts";
import { loadDefinition } from "../../src/config/load-definition.ts";
import { capture } from "../cli/captured-context.ts";
import { ADDRESSES, imported } from "./import-trial.ts";
import { inputFiles } from "./input-files.ts";

const { file } = inputFiles();

async function convert(params: string) {
  const crm = `node 1: node1\nnode 2: node2\nprimitive all stonith:fence_apc\nprimitive d stonith:fence_xvm params ${params}\n`;
  const text = await imported(importCrmCommand, file("crm", crm), ADDRESSES);
  return { text, ...parse(text).fencing.devices.d };
}

test.each([
  ["port=3 pcmk_host_list=node2", "port"],
  ["domain=vm2 pcmk_host_list=node2", "domain"],
  ["plug=node2", "plug"],
])("a device with %s fences only that machine", async (params, name) => {
  expect(await convert(params)).toMatchObject({
    targets: ["node2"],
    options: { "host-argument": name },
  });
});

const SETUP = "pcs cluster setup c node1 addr=10.0.0.1 node2 addr=10.0.0.2";

test.each([
  ["port=3", "d (line 2) has a fixed port but not exactly one target"],
  ["port=3 pcmk_host_list=node1,node2", "would be switched for both node1 and node2"],
  ["pcmk_host_map='node1:db 1;node2:db 2'", 'stray word "1"'],
])("the import of a device with %s fails", async (params, message) => {
  const { context, texts } = capture();
  const path = file("pcs", `${SETUP}\npcs stonith create d fence_apc ${params}\n`);
  expect(await importPcsCommand(context, path, {})).not.toBe(0);
  expect(texts.out + texts.err).toContain(message);
});

test.each([
  [importPcsCommand, "pcs stonith create d fence_apc pcmk_host_map='MAP'"],
  [importPcsCommand, 'pcs stonith create d fence_apc pcmk_host_map="MAP"'],
  [
    importCrmCommand,
    'node node1\nnode node2\nprimitive d stonith:fence_apc params pcmk_host_map="MAP"',
  ],
])("escapes in a host map are resolved (%#)", async (read, form) => {
  const path = file("input", `${form.replace("MAP", "node1:db\\ 1\\;a;node2:007")}\n`);
  const { definition } = loadDefinition(await imported(read, path, ADDRESSES));
  expect(definition?.fencing.nodes).toEqual(["node1", "node2"]);
  expect([...definition!.fencing.devices[0]!.plugs!.values()]).toEqual(["db 1;a", "007"]);
});

test("plug=dynamic stands for the name of the node", async () => {
  expect((await convert("plug=dynamic debug=1")).params).toEqual({ debug: 1 });
});

test("an agent may use the whole of a raised fencing timeout", async () => {
  const { options } = await convert("debug=1\nproperty stonith-timeout=900");
  expect(options).toEqual({ "reboot-timeout": 900 });
});
