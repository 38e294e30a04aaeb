import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { scratchDirectory } from "../../src/tools/lab/at-end.ts";
import { fenced, manualSection } from "../support/manual-blocks.ts";
import type { Guest } from "./lab/guest.ts";
import { prepareImage } from "./lab/guest-image.ts";
import { GuestPair } from "./lab/guest-pair.ts";
import { eventually } from "./lab/machine-lab.ts";
import { testDenials } from "./lab/selinux-denials.ts";

const [LOAD_MODULE] = fenced(manualSection("setup", "SELinux and AppArmor"), "sh");
const PAIR = readFileSync(join(ROOT, "etc/examples/drbd-nfs.yaml"), "utf8");
const DEFINITION = `cluster: edge
nodes: { node1: 10.77.0.1, node2: 10.77.0.2 }
messaging: { advert-interval: 1s }
resources:
  db: { postgresql: { address: 10.77.0.100/24, without-replica: continue } }
${PAIR.slice(PAIR.indexOf("quorum:"))}`;

const scratch = scratchDirectory("paceline-selinux");
afterAll(scratch.remove);
const pair = new GuestPair({
  address: "db-ip",
  image: () => prepareImage("selinux", scratch.path),
});

function sql(node: Guest, statements: string): Promise<string> {
  return node.sh(`cd /; runuser -u postgres -- psql -qAtc "${statements}"`);
}

test("PostgreSQL fails over with SELinux enforcing, and the old primary returns as a replica", async () => {
  const [node1, node2] = pair.nodes;
  await Promise.all(pair.nodes.map((node) => node.waitUntilUp()));
  await pair.onBoth(`${LOAD_MODULE}systemctl disable --now postgresql`);
  await pair.initialize();
  for (const node of pair.nodes) await node.write("/etc/paceline/cluster.yaml", DEFINITION);
  await pair.onBoth("systemctl enable --now paceline; sync");
  await eventually(() => node1.sh("paceline resource choose-data db node1"));
  await node1.sh("paceline wait 5min --redundant");
  await sql(node1, "CREATE TABLE t AS SELECT 1 AS n");

  node1.cutPower();
  await eventually(async () => expect(await node2.sh("ip -o address")).toContain("10.77.0.100/"));
  expect(await sql(node2, "INSERT INTO t VALUES (2); SELECT sum(n) FROM t")).toBe("3");
  node1.powerOn();
  await node2.sh("paceline wait 10min --redundant");
  await eventually(async () => expect(await sql(node1, "SELECT sum(n) FROM t")).toBe("3"));
  for (const domains of await pair.onBoth("ps -C postgres -o label= | sort -u"))
    expect(domains).toBe("system_u:system_r:postgresql_t:s0");
});

testDenials(() => pair.nodes);
