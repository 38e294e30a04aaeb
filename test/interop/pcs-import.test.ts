import { describe, expect, test } from "vitest";
import { importPcsCommand } from "../../src/cli/import/import-text.ts";
import { capture } from "../cli/captured-context.ts";
import { PCS, PCS_FORMER, PCS_JSON } from "./foreign-texts.ts";
import { ADDRESSES, imported } from "./import-trial.ts";
import { inputFiles } from "./input-files.ts";

const { file } = inputFiles();

describe("what pcs prints", () => {
  test("goes on in the next line where the terminal was too narrow", async () => {
    const long = "a-location-constraint-whose-name-is-too-long-for-the-terminal";
    const line = `  resource 'web' prefers node 'node1' with score 50 (id: ${long})`;
    const broken = line.replace("(id: ", "(id:\n      ");
    const text = PCS.replace(
      "  resource 'web' prefers node 'node1' with score 50 (id: home)",
      broken,
    );
    const found = await imported(importPcsCommand, file("pcs", text), ADDRESSES);
    expect(found).toContain(`{ id: ${long}, resource: web, node: node1, score: 50 }`);
  });

  test("has lost the order of a set", async () => {
    const sets = `Order Set Constraints:
  Set Constraint: s
    kind=Mandatory
    Resource Set: s-1
      Resources: 'disk', 'web'
`;
    const found = await imported(importPcsCommand, file("pcs", PCS + sets), ADDRESSES);
    expect(found).toContain("check the order of disk, web: pcs sorts a set by name");
    expect(found).toContain("{ id: s, kind: Mandatory, sets: [ [ disk, web ] ] }");
  });

  test("has devices, levels and alerts", async () => {
    const devices = `Stonith Devices:
 Resource: bmc (class=stonith type=fence_virsh)
  Attributes: ip=10.9.0.1 password="it's me" pcmk_host_list="node1 node2"
Fencing Levels:
 Target: node1
   Level 1 - bmc
`;
    const alerts = `Alerts:
 Alert: mail (path=/usr/bin/mail.sh)
  Recipients:
   Recipient: mail-recipient (value=ops@example.org)
`;
    const text = PCS_FORMER.replace("Stonith Devices:\nFencing Levels:\n", devices).replace(
      "Alerts:\n No alerts defined\n",
      alerts,
    );
    const found = await imported(importPcsCommand, file("pcs", text), ADDRESSES);
    expect(found).toContain(
      "bmc: { agent: fence_virsh, targets: [ node1, node2 ], params: { ip: 10.9.0.1, password: it's me }",
    );
    expect(found).toContain("topology:\n    node1: [ [ bmc ] ]");
    expect(found).toContain("mail: { command: /usr/bin/mail.sh, recipients: [ ops@example.org ]");
  });

  test("in JSON brings the addresses, too", async () => {
    const cluster = {
      cluster_name: "shop",
      transport: "KNET",
      nodes: ["node1", "node2"].map((name, index) => ({
        name,
        nodeid: String(index + 1),
        addrs: [0, 1].map((link) => ({ addr: `10.${link}.0.${index + 1}`, link: String(link) })),
      })),
      quorum_options: { wait_for_all: "1" },
      quorum_device: null,
    };
    const text = `${PCS_JSON}${JSON.stringify(cluster)}`;
    const found = await imported(importPcsCommand, file("json", text));
    expect(found).toContain("cluster: shop\n");
    expect(found).toContain("node2: { id: 2, addresses: [ 10.0.0.2, 10.1.0.2 ] }");
    expect(found).toContain("wait-for-all: true");
  });

  test("has orders without actions, and conditions with options", async () => {
    const constraints = `Location Constraints:
  Resource: web
    Constraint: near (resource-discovery=exclusive)
      Rule: score=0 (id:near-rule)
        Expression: rack eq a (id:near-expr)
Ordering Constraints:
  disk then web (kind:Optional) (non-symmetrical) (id:first)
`;
    const text = PCS_FORMER.replace(/Location Constraints:[\s\S]*?Ticket/, `${constraints}Ticket`);
    const found = await imported(importPcsCommand, file("pcs", text), ADDRESSES);
    expect(found).toContain(
      "{ id: first, first: disk, then: web, kind: Optional, symmetrical: false }",
    );
    expect(found).toMatch(/{ id: near, resource: web, rules: .*, discovery: exclusive }/);
  });

  test("has lost the resources of a location constraint with sets", async () => {
    const nameless = "  Resource: \n    Enabled on:\n      Node: node2 (score:5) (id:l)\n";
    const text = PCS_FORMER.replace("Location Constraints:\n", `$&${nameless}`);
    const found = await imported(importPcsCommand, file("pcs", text), ADDRESSES);
    expect(found).toMatch(/^# - line \d+: "Resource:" is left out: write it by hand$/m);
  });

  test("has tickets with their options in any order", async () => {
    const ticket = "Ticket Constraints:\n  Started web loss-policy=stop ticket=T (id:t)";
    const text = PCS_FORMER.replace("Ticket Constraints:", ticket);
    const found = await imported(importPcsCommand, file("pcs", text), ADDRESSES);
    expect(found).toContain("{ id: t, ticket: T, resource: web:Started, loss-policy: stop }");
  });

  test("has quotes within values, with a backslash or without", async () => {
    const former = `{"ha-mode":"all"}" ip=10.0.0.100`;
    for (const value of [former, former.replaceAll(/(?!"\s)"/g, '\\"')]) {
      const text = PCS_FORMER.replace("ip=10.0.0.100", `set_policy="ha-all ^a ${value}`);
      const found = await imported(importPcsCommand, file("pcs", text), ADDRESSES);
      expect(found).toContain(`set_policy: 'ha-all ^a {"ha-mode":"all"}', ip: 10.0.0.100`);
    }
  });

  test("has fencing levels as pcs 0.12 lists them", async () => {
    const levels = `Stonith Devices:
  Resource: bmc (class=stonith type=fence_virsh)
  Resource: pdu (class=stonith type=fence_apc)
Fencing Levels:
  Target (node): node1
    Level 1: bmc pdu
`;
    const found = await imported(importPcsCommand, file("pcs", PCS + levels), ADDRESSES);
    expect(found).toContain("topology:\n    node1: [ [ bmc, pdu ] ]");
  });

  test("in JSON may have resources alone, whose nodes are given", async () => {
    const [resources = ""] = PCS_JSON.split(/(?<=^\}\n)/m);
    const found = await imported(importPcsCommand, file("json", resources), ADDRESSES);
    expect(found).toContain("node2: { addresses: [ 10.0.0.2 ] }");
    expect(found).toContain("fencing-enabled: false");
    expect(found).toContain("# - the text has no cluster options; without a fencing device");
    const { context, texts } = capture();
    importPcsCommand(context, file("json", resources), {});
    expect(texts.out).toContain("# - the text has no nodes; give them: --address NODE=ADDRESS");
  });
});
