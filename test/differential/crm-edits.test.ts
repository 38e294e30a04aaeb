import { spawnSync } from "node:child_process";
import { describe, expect, test } from "vitest";
import { paceline } from "../cli/fake-daemon.ts";
import { inputFiles } from "../interop/input-files.ts";
import { lacks, ROOT_USER } from "../support/prerequisites.ts";
import { EMPTY_CIB, meaningOf } from "./definition-meaning.ts";

const { file, directory } = inputFiles();

const batch = (...lines: string[]) => `crm <<'END'\n${lines.join("\n")}\nEND`;
const configure = (...lines: string[]) => batch("configure", ...lines, "commit");
const dummies = (ids: string) => [...ids].map((id) => `primitive ${id} ocf:pacemaker:Dummy`);
const UNFENCED = "property stonith-enabled=false";
const device = (id: string) =>
  `primitive ${id} stonith:fence_virsh params ip=${id}.invalid username=u pcmk_host_list=node1,node2`;

/** Each step is a part of a shell script. crmsh refuses those that begin with `!`. */
const SCRIPTS: Readonly<Record<string, readonly string[]>> = {
  "options and nodes that are set again": [
    configure(
      "property stonith-enabled=true stonith-enabled=false no-quorum-policy=stop",
      "rsc_defaults resource-stickiness=1 migration-threshold=3",
      "op_defaults timeout=30s",
      "node node1 attributes rack=a row=1 utilization cpu=2",
      "primitive a ocf:pacemaker:Dummy params fake=1 fake=2 op monitor interval=5 interval=6",
    ),
    configure(
      "property cib-bootstrap-options: no-quorum-policy=freeze",
      "property extra: no-quorum-policy=ignore batch-limit=3",
      "property $id=extra batch-limit=4",
      "rsc_defaults rsc-options: resource-stickiness=2",
      "rsc_defaults second: resource-stickiness=7 priority=1",
      "rsc_defaults migration-threshold=4",
      "op_defaults op-options: timeout=40s",
      "node node1 attributes rack=b hall=x utilization cpu=4",
    ),
    "N=node2; crm node attribute $N set rack c && env LANG=C crm -F conf prop batch-limit=5",
    batch("node attribute node1 delete row", "node", "utilization node1 set cpu 8"),
    "!crm configure property no-quorum-policy ignore",
    "!crm configure property no-quorum-policy=",
    "!crm configure primitive a ocf:pacemaker:Stateful",
    "!crm resource param a set fake 3",
    configure("delete extra", "set rsc-options.resource-stickiness 9"),
    configure("erase", UNFENCED, ...dummies("b")),
  ],
  "values of resources": [
    configure(
      UNFENCED,
      ...dummies("bcd"),
      "primitive a ocf:pacemaker:Dummy params fake=1 meta priority=1 op monitor interval=5",
      "group g a b",
      "clone cc c",
      "tag t b d",
    ),
    `V="x y"; (crm resource param a set fake "$V") >/dev/null; crm resource param b set fake \\"q\\"`,
    batch("resource", "meta g set priority 2", "meta c set priority 3", "utilization d set cpu 1"),
    batch("resource meta a delete priority", "resource param b delete fake", "resource stop c t"),
    batch("resource start b", "resource unmanage g", "resource maintenance d"),
    configure("set a.fake z", "set a.monitor.timeout 33", "monitor d 7s:21s", "monitor a 9s"),
    `T=44; crm configure <<END\nset a.monitor.9s.timeout \\\n $T\nEND`,
  ],
  "resources that are grouped, renamed and deleted": [
    configure(
      UNFENCED,
      ...dummies("abcdef"),
      "location la a 5: node1",
      "order ab Mandatory: a b",
      "colocation da inf: d a",
      "location lc c 5: node2",
      "order many Mandatory: a b d e f",
      "colocation three 5: d e f",
      "tag t e f",
    ),
    "crm configure group g a b",
    "!crm configure group h b c",
    "crm configure modgroup g add c before b",
    "crm configure modgroup g remove a",
    "crm configure rename c x",
    "crm configure rename b y",
    configure("delete lc", "clone gg g", ...dummies("c")),
    "crm configure delete gg",
    "crm configure delete e",
    "crm configure delete g",
    configure("group one f", "commit", "delete f la"),
    "!crm configure delete nothing",
  ],
  "fencing and templates": [
    configure(
      UNFENCED,
      device("p"),
      device("q"),
      "fencing_topology node1: p q node2: q",
      "rsc_template base ocf:pacemaker:Dummy params fake=1",
      "primitive a @base",
      ...dummies("b"),
    ),
    "crm configure property stonith-enabled=true",
    "!crm configure fencing_topology node2: p",
    configure("delete fencing_topology", "commit", "fencing_topology node2: p,q", "delete base"),
  ],
};

async function imported(format: string, path: string) {
  const line = `import ${format} ${path} --address node1=10.0.0.1 --address node2=10.0.0.2`;
  const { out, err } = await paceline(directory, line);
  const meaning = meaningOf(out, ({ policy: { properties, nodes, tags, templates } }) => ({
    properties,
    attributes: Object.fromEntries(nodes.map(({ name, attributes }) => [name, attributes])),
    tags,
    templates,
  }));
  return { meaning, losses: err.match(/^loss: .*/gm) ?? [] };
}

describe.skipIf(lacks(ROOT_USER, "crm", "fence_virsh"))(
  "after each step of a script, import crm agrees with crmsh",
  () => {
    test.each(Object.entries(SCRIPTS))("%s", { timeout: 300_000 }, async (_, steps) => {
      const cib = file("cib.xml", EMPTY_CIB);
      const env = { PATH: process.env["PATH"], HOME: directory, CIB_file: cib };
      let script = "crm configure node node1\ncrm configure node node2\n";
      let refusals = 0;
      for (const step of steps) {
        const line = step.replace(/^!/, "");
        const { status, stderr } = spawnSync("sh", ["-c", line], { env, input: "" });
        expect(status !== 0, `${step}: ${stderr}`).toBe(line !== step);
        refusals += Number(line !== step);
        script += `${line}\n`;
        const { meaning, losses } = await imported("crm", file("script", script));
        expect.soft(meaning, step).toEqual((await imported("cib", cib)).meaning);
        expect(losses, step).toHaveLength(refusals);
      }
    });
  },
);
