import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { FEATURES } from "../../src/model/cluster/feature.ts";
import { fakeDaemon } from "./fake-daemon.ts";
import { node, report } from "./report-fixture.ts";

const { daemon, run } = fakeDaemon();

test.each([
  ["an older", FEATURES.slice(0, 3), "node1 runs an earlier release"],
  ["a current", FEATURES, "the definition has errors"],
])("%s DC refuses a definition that the CLI accepts", async (_, features, words) => {
  const file = join(daemon.runDir, "cluster.yaml");
  writeFileSync(file, "cluster: shop\nnodes: { node1: 10.0.0.1 }\n");
  daemon.status = report({ nodes: [node("node1", { isDc: true, features })] });
  const details = [{ code: "RESOURCE_KIND", severity: "error", message: "no such kind" }] as const;
  const message = "the definition has errors";
  daemon.answers["config-apply"] = { ok: false, code: "INVALID_DEFINITION", message, details };
  const { exit, err } = await run(["config", "plan", file]);
  expect(exit).toBe(5);
  expect(err).toContain(words);
  expect(err).toContain("no such kind");
});
