import { appendFileSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { expect, test, vi } from "vitest";
import { change, exampleLab, PATIENCE, untilShown } from "../support/example-cluster.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

const DEFINITION = `cluster: one
nodes: { node1: { addresses: [10.77.0.1], attributes: { rack: a, retry-limit: 3 } } }
messaging: { key-file: KEYFILE, advert-interval: 500ms }
properties: { fencing-enabled: false, grace-period: 0 }
resources:
  web: { agent: ocf:paceline:proxied }
`;

const AGENT = `#!/bin/sh
echo "$1 \${PACELINE_GUARDIAN-no} $https_proxy $seconds" >>"$CALLS"
if [ "$1" = stop ]; then
  echo "ocf-exit-reason:via $https_proxy" >&2
elif [ "$1" = start ] && [ -n "$OCF_TRACE_RA" ]; then
  attrd_updater -n paceline-warning-web -U "cannot reach $https_proxy"
fi
exec "$HA_SBIN_DIR/../dummy" "$1"
`;

test.skipIf(lacks(NAMESPACES))(
  "the daemon and the guardian pass on the environment file, and reports hide its password",
  { timeout: 240_000 },
  async () => {
    const { lab, node1 } = exampleLab(DEFINITION, { withAgents: true });
    writeFileSync(join(lab.agentDir, "proxied"), AGENT, { mode: 0o755 });
    const [file, calls, bundle] = [
      `${lab.directory}/env`,
      `${lab.directory}/calls`,
      `${lab.directory}/b.tgz`,
    ];
    writeFileSync(
      file,
      `https_proxy=ann:k9-zz@proxy:3128\nCALLS=${calls}\nseconds=x\nHA_SBIN_DIR=/x`,
    );
    vi.stubEnv("PACELINE_ENVIRONMENT_FILE", file);
    node1.start();
    await expect
      .poll(async () => (await node1.report())?.resources[0]?.nodes, PATIENCE)
      .toEqual(["node1"]);
    expect(readFileSync(calls, "utf8")).toContain("start no ann:k9-zz@proxy:3128 x\n");
    expect(node1.logTail(999)).toContain("env:4 is ignored: HA_SBIN_DIR is reserved");

    await node1.paceline("resource", "trace", "web", "on");
    await change(node1, "resource restart web");
    await untilShown(node1, "cannot reach ******@proxy");
    await node1.paceline("report", "--bundle", bundle);
    const traces = join(node1.stateDir, "trace/web");
    for (const text of [
      node1.logTail(999),
      gunzipSync(readFileSync(bundle)).toString(),
      ...readdirSync(traces).map((name) => readFileSync(join(traces, name), "utf8")),
    ]) {
      expect(text).toContain("@proxy:3128");
      expect(text).not.toContain("k9-zz");
    }
    const list = join(node1.runDir, "guardian.list");
    expect(statSync(list).mode & 0o077).toBe(0);

    appendFileSync(file, "\nseconds=edited");
    await node1.restart();
    await expect.poll(() => readFileSync(list, "utf8"), PATIENCE).toContain("seconds=edited");
    await node1.kill();
    await expect
      .poll(() => readFileSync(calls, "utf8"), PATIENCE)
      .toContain("stop yes ann:k9-zz@proxy:3128 edited\n");
  },
);

test.skipIf(lacks(NAMESPACES))(
  "`node attribute` omits internal attributes unless they are named",
  { timeout: 240_000 },
  async () => {
    const { node1 } = exampleLab(DEFINITION.replace("proxied", "dummy"));
    node1.start();
    await untilShown(node1, /^$/);
    const set = { method: "attribute", action: "set", scope: "transient" } as const;
    const values = {
      "retry-web": `1 ${Date.now()}`,
      "paceline-delay-a": "5",
      "check-fault-a": "x",
      "#health-a": "green",
    };
    for (const [name, value] of Object.entries(values)) await node1.ask({ ...set, name, value });
    const shown = async (...words: string[]) =>
      (await node1.paceline("node", "attribute", ...words)).stdout;
    await expect.poll(() => shown(), PATIENCE).toContain("#health-a");
    expect(await shown()).toBe("node1: rack=a retry-limit=3 #health-a=green\n");
    expect(await shown("node1")).not.toContain("retry-web");
    expect(await shown("node1", "show", "retry-web")).toContain(values["retry-web"]);
  },
);
