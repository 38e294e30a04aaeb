import { expect, test } from "vitest";
import { RECORDS } from "../../src/cib/records.ts";
import { loadDefinition } from "../../src/config/load-definition.ts";
import { RunConfigurations } from "../../src/controller/blocks/run-configurations.ts";
import type { ThisNode } from "../../src/controller/contracts/this-node.ts";
import { digestOf } from "../../src/policy/unpack/digests.ts";
import { request } from "../lrm/bench.ts";

const { definition } = loadDefinition(`cluster: upgraded
nodes: { node1: 10.0.0.1, node2: 10.0.0.2, node3: 10.0.0.3 }
properties: { fencing-enabled: false }
resources:
  web: { agent: ocf:test:web, params: { port: 80 }, meta: { target-role: Stopped } }
`);

function dc(record: readonly string[] | undefined): ThisNode {
  const attributes =
    record === undefined ? [] : [{ name: RECORDS.haveRun.name, value: record.join(" ") }];
  return { definition, cib: { definition: {}, attributes }, wall: () => 0 } as unknown as ThisNode;
}

function isUntried(node: ThisNode, port: string): boolean {
  const start = request("start", { digest: digestOf(new Map([["port", port]])) });
  const order = { kind: "execute", request: start } as const;
  const message = { t: "order", by: { term: 1, acting: false }, order } as const;
  return new RunConfigurations().marked(node, message) !== message;
}

test("everything that is defined at the end of an upgrade counts as having run", () => {
  expect(isUntried(dc(undefined), "80")).toBe(false);
  const record = new RunConfigurations().nextKeys(dc(undefined));
  expect(isUntried(dc(record), "80")).toBe(false);
  expect(isUntried(dc(record), "8o")).toBe(true);
});
