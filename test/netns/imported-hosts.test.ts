import { spawn } from "node:child_process";
import { existsSync, rmSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import { Lab } from "../../src/tools/lab/lab.ts";
import { run, until } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { inputFiles } from "../interop/input-files.ts";
import { imported } from "../interop/keepalived-files.ts";
import { formed } from "../support/formed-cluster.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

const { file, directory } = inputFiles();

const configuration = (node: string, priority: number) => `
vrrp_script app { script "test -e ${directory}/ok-${node}" }
vrrp_sync_group both { group { web db } }
${["web", "db"]
  .map(
    (name, i) => `vrrp_instance ${name} {
  interface eth0
  virtual_router_id 5${i}
  priority ${priority}
  virtual_ipaddress { 10.77.0.10${i}/24 }
  track_script { app }
  notify_master "touch ${directory}/${name}-${node}"
}`,
  )
  .join("\n")}
virtual_server 10.77.0.100 80 {
  protocol TCP
  lb_algo rr
  delay_loop 1
  real_server 10.77.0.100 8080 { TCP_CHECK }
}`;

test.skipIf(lacks(NAMESPACES, "nft", "curl"))(
  "imported hosts keep their own checks, notify scripts and local servers",
  { timeout: 180_000 },
  async () => {
    const names = ["node1", "node2"];
    const files = names.map((name, i) => `${name}=${file(name, configuration(name, 100 - i))}`);
    const text = imported(files, { address: ["node1=10.77.0.1", "node2=10.77.0.2"] });
    const messaging = "messaging: { key-file: KEYFILE, advert-interval: 500ms }\n";
    // `imported` removes the directory from all paths.
    const definition = text.replace(/(test -e|touch) /g, `$& ${directory}/`) + messaging;
    const lab = new Lab({ nodes: names, definition });
    onTestFinished(() => lab.close());
    for (const node of lab.nodes) {
      const program = `http.createServer((_, reply) => reply.end("${node.name}")).listen(8080)`;
      const server = spawn("ip", [
        "netns",
        "exec",
        node.namespace,
        process.execPath,
        "-e",
        program,
      ]);
      onTestFinished(() => void server.kill());
      file(`ok-${node.name}`, "");
      node.start();
    }
    await formed(lab.nodes);
    const request = ["curl", "-s", "--noproxy", "*", "-m", "1", "http://10.77.0.100/"];
    const serves = ({ name }: LabNode) =>
      until(
        `${name} serves and has run its scripts`,
        async () => {
          const { stdout } = await run("ip", ["netns", "exec", lab.clientNamespace, ...request]);
          return (
            stdout === name &&
            ["web", "db"].every((each) => existsSync(`${directory}/${each}-${name}`))
          );
        },
        60_000,
      );
    await serves(lab.node("node1"));
    rmSync(`${directory}/ok-node1`);
    await serves(lab.node("node2"));
    await formed(lab.nodes);
    expect((await lab.node("node2").paceline("check", "test", "app")).code).toBe(0);
  },
);
