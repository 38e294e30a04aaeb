import { expect, test } from "vitest";
import { parse } from "yaml";
import { importCrmCommand } from "../../src/cli/import/import-text.ts";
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

test("a fixed port without a target is reported", async () => {
  const { text, options } = await convert("port=3");
  expect(text).toContain("d (line 4) has a fixed port but not exactly one target");
  expect(options).toBeUndefined();
});

test("plug=dynamic stands for the name of the node", async () => {
  expect((await convert("plug=dynamic debug=1")).params).toEqual({ debug: 1 });
});

test("an agent may use the whole of a raised fencing timeout", async () => {
  const { options } = await convert("debug=1\nproperty stonith-timeout=900");
  expect(options).toEqual({ "reboot-timeout": 900 });
});
