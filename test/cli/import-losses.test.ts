import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, describe, expect, test } from "vitest";
import { paceline } from "./fake-daemon.ts";

const folder = mkdtempSync(join(tmpdir(), "paceline-losses-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

function saved(name: string, text: string | Buffer): string {
  const path = join(folder, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
  return path;
}

const run = (...args: string[]) => paceline(folder, ["import", ...args]);
const imported = (format: string, text: string | Buffer, ...more: string[]) =>
  run(format, saved(format, text), ...more);
const repeated = (count: number, line: (index: number) => string) =>
  Array.from({ length: count }, (_, index) => `${line(index)}\n`).join("");

const CRM = "property stonith-enabled=false\nprimitive fs Dummy\nprimitive ip Dummy\n";
const PCS = "pcs property set stonith-enabled=false\npcs resource create fs Dummy\n";
const COROSYNC =
  "totem {\n version: 2\n}\nnodelist {\n node {\n  name: a\n  ring0_addr: 10.0.0.1\n }\n}\n";
const instance = (more = "") =>
  `vrrp_instance WEB {\n interface eth0\n virtual_router_id 51\n${more}\n virtual_ipaddress {\n  10.0.0.100/24\n }\n}\n`;
const service = (more: string) =>
  `virtual_server 10.0.0.100 80 {\n protocol TCP\n ${more}\n real_server 10.0.0.3 80 {\n }\n}\n`;
const virtual = (more = "") => `virtual=10.0.0.100:80\n real=10.0.0.3:80 gate\n ${more}\n`;
const rgmanager = (inner: string) =>
  `<cluster name="c" config_version="1"><clusternodes><clusternode name="a" nodeid="1"/></clusternodes><rm>${inner}</rm></cluster>`;
const SERVICE = '<service name="s"><ip address="10.0.0.100"/></service>';
const cib = (constraints: string) => `<cib validate-with="pacemaker-3.0"><configuration>
<crm_config><cluster_property_set id="o"><nvpair id="s" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
<nodes><node id="1" uname="a"/></nodes>
<resources><primitive id="fs" class="ocf" provider="heartbeat" type="Dummy"/></resources>
<constraints>${constraints}</constraints></configuration><status/></cib>`;

test.each([
  ["node 1: a\nnode 2: b", /^# - if one of the two nodes fails, .*two-node needs fencing/m],
  [
    "primitive d ocf:linbit:drbd params drbd_resource=r0",
    /^# - d .*crm-fence-peer.sh.*stonith_admin-fence-peer.sh/m,
  ],
  ["primitive d ocf:linbit:drbd-attr", /^# - d .*drbd-attr calls/m],
  [
    "location drbd-fence-by-handler-r0-fs fs rule -inf: #uname ne a",
    /^# - drbd-fence.* until you remove it.*id: drbd-fence/ms,
  ],
  ["primitive d stonith:fence_scsi params devices=/dev/sda", /^# - d gets new SCSI keys/m],
  ["primitive d VirtualDomain params config=/a.xml", /^# - d .*crm_resource -z/m],
  ["primitive d Xen params xmfile=/a", /^# - d .*crm_resource -z/m],
  // No override has the effect of these, so they stay in the definition.
  ["node a\nlocation cli-prefer-fs fs 50: a", /id: cli-prefer-fs, .*score: 50/],
  ["node a\nlocation cli-ban-fs fs rule -inf: #uname ne a", /id: cli-ban-fs, .*#uname ne a/],
])("the import accounts for %j", async (text, expected) => {
  expect((await imported("crm", CRM + text)).out).toMatch(expected);
});

test("an agent's attribute of a node stays out of the definition, unless a constraint reads it", async () => {
  const text = `${CRM}node a attributes fs-data-status=LATEST master-fs=5 fs-site=x rack=r
location l fs rule 5: fs-site eq x`;
  const { out, err, exit } = await imported("crm", text, "--strict");
  expect(out).toContain("attributes: { fs-site: x, rack: r }");
  expect(err.match(/^loss: the attribute \S+ of a/gm)).toEqual([
    "loss: the attribute fs-data-status=LATEST of a",
    "loss: the attribute master-fs=5 of a",
  ]);
  expect(exit).toBe(1);
});

describe("losses", () => {
  test.each([
    ["crm", `${CRM}group g fs missing`, "line 4: missing of g is left out"],
    [
      "crm",
      `${CRM}property mysql_replication: db_REPL_INFO=node1`,
      "db_REPL_INFO is an agent's state",
    ],
    ["crm", `${CRM}colocaton c inf: fs ip`, "did you mean colocation?"],
    ["crm", `${CRM}primitive web`, "line 4: primitive web is left out"],
    ["crm", `${CRM}edit ip`, "line 4: edit ip is left out"],
    ["crm", `${CRM}crm(live)resource# ban ip a`, "line 4: resource ban ip is left out"],
    ["keepalived", `${instance()}include absent.d/*.conf`, "copy its directory"],
    ["crm", `${CRM}modgroup g add ip`, "no earlier line defines the group g"],
    ["crm", `${CRM}node a\nlocation cli-ban-fs-on-a fs -inf: a`, "paceline resource ban fs a"],
    ["pcs", `${PCS}pcs resource create ip Dummy fake=$UNSET`, "line 3: pcs resource create ip"],
    ["pcs", `${PCS}for r in a b; do crm_resource -r $r --ban; done`, "line 3: this line"],
    ["cib", cib('<rsc_locaton id="l" rsc="fs" node="a" score="1"/>'), "line 5: <rsc_locaton>"],
    ["rgmanager", rgmanager(`${SERVICE}<vm name="guest"/>`), "<vm> guest is left out"],
    ["ldirectord", virtual("real=web1:80 gate"), '"web1" is not an address'],
    ["ldirectord", virtual("scheduler=nq"), "scheduler nq"],
    ["keepalived", instance() + service("real_server web1 80 {\n }"), '"web1" is not an address'],
    ...["sed", "nq", "lblc", "lblcr", "twos", "fo", "constructor"].map((name) => [
      "keepalived",
      instance() + service(`lb_algo ${name}`),
      `lb_algo ${name} (`,
    ]),
  ])("%s %#: is printed, and fails --strict", async (format, text, expected) => {
    const plain = await imported(format!, text!);
    expect(plain.exit).toBe(0);
    expect(plain.err.match(/^loss: .*/gm)?.join()).toContain(expected);
    expect(await imported(format!, text!, "--strict")).toMatchObject({ exit: 1, out: plain.out });
  });

  test.each([
    ["crm", `${CRM}verify\ncommit\nINFO: building help index`],
    ["pcs", `${PCS}pcs status\npcs cluster destroy`],
    ["cib", cib("")],
    ["corosync", COROSYNC],
    ["rgmanager", rgmanager(SERVICE)],
    ["ldirectord", virtual("scheduler=wlc")],
    ["keepalived", instance(" nonsense 1") + service("lb_algo wlc")],
  ])("%s: a notice is none", async (format, text) => {
    const { exit, err } = await imported(format, text, "--strict");
    expect(err).not.toContain("loss:");
    expect(exit).toBe(0);
  });

  test.each([
    ["/etc/keepalived/check.sh", 1],
    ["pidof nginx || systemctl stop keepalived", 1],
    ["/usr/bin/killall -0 nginx", 0],
  ])("a check whose weight moves nothing may stop keepalived: %s", async (script, code) => {
    const hosts = [100, 90].map((priority) => {
      const text = `vrrp_script chk {\n script "${script}"\n weight 2\n}\n${instance(` priority ${priority}\n track_script {\n chk\n }`)}`;
      return `n${priority}=${saved(`${priority}.conf`, text)}`;
    });
    const { exit, err } = await run("keepalived", ...hosts, "--strict");
    expect([exit, err.includes("by stopping keepalived")]).toEqual([code, code === 1]);
  });
});

describe("keepalived's includes", () => {
  test("one that is taken from this host for another host's file is reported", async () => {
    const local = dirname(saved("local/conf.d/web.conf", instance()));
    const copy = saved("copy/keepalived.conf", `include ${local}/*.conf\n`);
    const { exit, err } = await run("keepalived", `elsewhere=${copy}`, "--strict");
    expect(err).toContain(`of elsewhere was read from ${local}, which is on this host`);
    expect(exit).toBe(1);
  });

  test("one that serves two hosts is reported, unless each has a directory", async () => {
    const text = "include /etc/keepalived/conf.d/*.conf\n";
    for (const name of ["a", "b"]) saved(`${name}/conf.d/web.conf`, instance());
    const first = `a=${saved("a/keepalived.conf", text)}`;
    const shared = await run("keepalived", first, `b=${saved("a/b.conf", text)}`);
    expect(shared.err).toContain("which is also used for a");
    const apart = await run("keepalived", first, `b=${saved("b/keepalived.conf", text)}`);
    expect(apart.err).not.toContain("loss:");
  });
});

describe("listings", () => {
  const settings = (text: string) => text.replace(/^#.*\n/gm, "");

  test.each([
    ["keepalived", instance()],
    ["corosync", COROSYNC],
    ["ldirectord", virtual()],
    ["haresources", "a 10.0.0.100\n"],
    ["rgmanager", `${rgmanager(SERVICE)}\n`],
    ["crm", CRM],
  ])("%s: prompts change nothing", async (format, text) => {
    const clean = await imported(format, text);
    for (const prompt of ["[root@a ~]# ", "root@a:/etc# ", "a:~ # "]) {
      const { out, err } = await imported(
        format,
        `${prompt}cat file\n${text}${prompt}exit\n${prompt}`,
      );
      expect([settings(out), err]).toEqual([settings(clean.out), clean.err]);
    }
  });

  test("a long line that resembles a prompt is read at once", async () => {
    expect((await imported("crm", `${CRM}$${" ".repeat(1_000_000)}x`)).exit).toBe(0);
  });

  test("a crm session gives the definition that it builds", async () => {
    const lines = `${CRM}primitive web Dummy\ngroup g fs\nmodgroup g add web\nmodgroup g add ip before web\nmodgroup g remove fs\ncommit\n`;
    const session = await imported("crm", lines.replace(/^/gm, "crm(live/a)configure# "));
    expect(session).toEqual(await imported("crm", `${CRM}primitive web Dummy\ngroup g ip web`));
  });

  test.each([
    ["keepalived", instance()],
    ["corosync", COROSYNC],
  ])("%s: the last brace may be missing", async (format, text) => {
    const { exit, out } = await imported(format, text.replace(/\}\n$/, ""));
    expect([exit, settings(out)]).toEqual([0, settings((await imported(format, text)).out)]);
  });

  test.each([
    [COROSYNC.replace("}\n", ""), ':1: the section "totem" is never closed'],
    [COROSYNC.replace(/ \}\n\}\n$/, ""), ':5: the section "node" is never closed'],
    [`${COROSYNC}}\n`, ":10: this } closes nothing"],
  ])("corosync: other damage is refused with its line: %#", async (text, expected) => {
    expect(await imported("corosync", text)).toMatchObject({
      exit: 1,
      err: expect.stringContaining(expected),
    });
  });
});

describe("limits", () => {
  test.each("cib crm pcs corosync haresources ldirectord rgmanager keepalived".split(" "))(
    "%s refuses endless input",
    async (format) => {
      expect((await run(format, "/dev/zero")).err).toMatch(/the limit is (4|64) MiB/);
    },
  );

  test.each([
    ["crm", gzipSync(" ".repeat(5 << 20)), "the limit is 4 MiB"],
    ["pcs", `A=xxxxxxxxxx\n${repeated(32, () => "A=$A$A")}${PCS}`, ":17: variables expand"],
    ["pcs", repeated(10_001, (i) => `pcs resource create r${i} Dummy`), ":10001: more than"],
    ["crm", repeated(10_001, (i) => `primitive r${i} Dummy`), ":10001: more than"],
    ["crm", "true;".repeat(50_001), "more than 50000 commands"],
    ["crm", `${repeated(1_000, () => "sh <<END")}END`, "more than 200000 lines"],
    ["haresources", repeated(5_001, () => "a 10.0.0.1"), ":5001: more than"],
    ["ldirectord", repeated(1_001, () => virtual()), "more than 1000 services"],
    ["rgmanager", rgmanager(repeated(1_001, () => SERVICE)), ":1001: more than"],
    ["keepalived", repeated(3_001, () => instance()), "more than 3000 blocks"],
  ])("%s %#: names the limit", async (format, text, expected) => {
    expect(await imported(format, text)).toMatchObject({
      exit: 1,
      err: expect.stringContaining(expected),
    });
  });
});
