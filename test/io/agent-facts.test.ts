import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { readAgentFacts } from "../../src/io/executor/agent-facts.ts";

let root: string;

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "paceline-facts-"));
  mkdirSync(join(root, "resource.d/site"), { recursive: true });
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

function script(file: string, text: string): void {
  writeFileSync(join(root, file), `#!/bin/sh\n${text}\n`);
  chmodSync(join(root, file), 0o755);
}

const XML =
  '<resource-agent name="x"><parameters><parameter name="P"/></parameters></resource-agent>';

test("agents are asked for their meta-data once, and for nothing else", async () => {
  script("resource.d/site/good", `echo "$*" >> ${root}/log; echo '${XML.replace("P", "file")}'`);
  script("resource.d/site/broken", "exit 1");
  script("fence_pdu", `cat >> ${root}/log; echo '${XML.replace("P", "ip")}'`);
  const site = { class: "ocf", provider: "site" };
  const facts = await readAgentFacts(
    [
      ...["good", "good", "broken", "missing"].map((type) => ({ ...site, type })),
      { class: "stonith", type: "fence_pdu" },
      { class: "stonith", type: "fence_missing" },
      { class: "systemd", type: "nginx" },
    ],
    { ocfRoot: root, path: `${root}:/usr/bin:/bin` },
  );
  const names = [...facts].map(([name, { parameters }]) => `${name} ${parameters[0]?.name}`);
  expect(names.sort()).toEqual(["ocf:site:good file", "stonith:fence_pdu ip"]);
  const log = readFileSync(join(root, "log"), "utf8").trim().split("\n");
  expect(log.sort()).toEqual(["action=metadata", "meta-data"]);
});
