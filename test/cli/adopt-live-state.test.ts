import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { adoptCommand } from "../../src/cli/adopt/adopt-command.ts";
import type { AdoptingHost } from "../../src/cli/adopt/adopting-host.ts";
import type { Adoption } from "../../src/cli/adopt/adoption.ts";
import { FormerPacemaker } from "../../src/cli/adopt/former-pacemaker.ts";
import { transferState } from "../../src/cli/adopt/state-transfer.ts";
import { loadDefinition } from "../../src/config/load-definition.ts";
import { checkDrbdSettings } from "../../src/drbd/drbd-settings.ts";
import type { ControlClient } from "../../src/io/control/control-client.ts";
import { scratchDirectory } from "../../src/tools/lab/at-end.ts";
import { block, type CibParts, cibText, member } from "../interop/cib-parts.ts";
import { nvpairs } from "../support/pacemaker-lab.ts";
import { capture } from "./captured-context.ts";

const COROSYNC = `totem {\ncluster_name: store\n}\nnodelist {
node {\nring0_addr: node1\nnodeid: 1\n}\nnode {\nring0_addr: node2\nnodeid: 2\n}\n}
quorum {\ntwo_node: 1\n}\n`;

const options = (more = {}) =>
  block("cluster_property_set", "options", {
    "stonith-enabled": "false",
    "no-quorum-policy": "ignore",
    ...more,
  });
const primitive = (id: string, agent: string, params = {}) =>
  `<primitive id="${id}" ${agent}>${block("instance_attributes", `${id}-p`, params)}</primitive>`;
const DB = primitive("db", 'class="ocf" provider="paceline" type="dummy"');
const scsi = (more = {}) =>
  primitive("disk", 'class="stonith" type="fence_scsi"', { devices: "/dev/sda", ...more });
const ban = (
  node: string,
  end: string,
) => `<rsc_location id="cli-ban-db-on-${node}" rsc="db" role="Master">
  <rule id="r-${node}" score="-INFINITY"><expression id="e-${node}" attribute="#uname" operation="eq" value="${node}"/>
  <date_expression id="d-${node}" operation="lt" end="${end}"/></rule></rsc_location>`;

/** The host node1 of a running Pacemaker. paceline's daemon cannot be reached. */
function pacemakerHost(parts: CibParts = {}, more: Partial<AdoptingHost> = {}) {
  const { path: root, remove } = scratchDirectory("paceline-adopt");
  onTestFinished(remove);
  const write = (path: string, text: string) => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  };
  write("corosync.conf", COROSYNC);
  const cib = { options: options(), resources: DB, ...parts };
  const host: AdoptingHost = {
    ...{ root, isPrivileged: true, hasSystemd: true },
    identity: () => ({ name: "node1", addresses: ["10.0.0.1"] }),
    processes: (name) =>
      name === "corosync" || name === "pacemakerd"
        ? [{ pid: 10, parent: 1, args: ["-c", join(root, "corosync.conf")], unit: undefined }]
        : [],
    signal: () => undefined,
    run: async (program) => (program === "cibadmin" ? cibText(cib) : "<result/>"),
    showUnit: async () => "",
    resolve: async (name) => ["127.0.1.1", `fd00::${name.at(-1)}`, `10.0.0.${name.at(-1)}`],
    drbdSettings: async () => undefined,
    pause: async () => undefined,
    ...more,
  };
  const connect = () => Promise.reject(new Error("reached the daemon"));
  const { context, texts } = capture({ runDir: join(root, "run"), connect });
  const manager = new FormerPacemaker(host);
  const imported = async () => {
    const own = capture();
    await manager.importTo(own.context, { files: [] });
    return { ...own.texts, definition: loadDefinition(own.texts.out).definition! };
  };
  const transfer = async () => {
    const requests: unknown[] = [];
    const client = {
      request: async (each: unknown) => requests.push(each),
    } as unknown as ControlClient;
    const adoption: Adoption = {
      context,
      host,
      manager,
      ...(await imported()),
      node: "node1",
      options: {},
    };
    await transferState(adoption, client);
    return requests;
  };
  const check = async () => manager.checkAdoptable((await imported()).definition);
  const adopt = (flags = {}) => adoptCommand(context, { files: [], yes: true, ...flags }, host);
  return { root, cib, write, texts, manager, imported, transfer, check, adopt };
}

describe("Pacemaker's state", () => {
  const attributes = { rack: "a", "master-db": "1001", "db-data-status": "LATEST", standby: "on" };
  const parts = {
    options: options() + block("cluster_property_set", "mysql", { db_REPL_INFO: "node1|bin.7|4" }),
    nodes: `<node id="1" uname="node1">${block("instance_attributes", "n1", attributes)}</node><node id="2" uname="node2"/>`,
    constraints: `${ban("node1", "2020-01-01 00:00:00Z")}${ban("node2", "2030-01-01 02:00:00 +02:00")}
      <rsc_ticket id="t" rsc="db" ticket="main"/>`,
    status: `${member(1, "", nvpairs("t1", { pingd: 100, "#node-unfenced": 5, maintenance: "on" }))}${member(2)}
      <tickets><ticket_state id="main" granted="true"/></tickets>`,
  };

  test("is carried over as state, and is neither in the definition nor a loss", async () => {
    const { transfer, imported } = pacemakerHost(parts);
    expect(await transfer()).toMatchObject([
      { scope: "cluster", name: "db_REPL_INFO", value: "node1|bin.7|4" },
      { scope: "permanent", name: "master-db", value: "1001" },
      { scope: "permanent", name: "db-data-status", value: "LATEST" },
      { scope: "transient", name: "pingd", value: "100" },
      { override: { id: "standby:node1" } },
      { override: { id: "maintenance:node1" } },
      { override: { id: "ban:db:node2", role: "Promoted", expires: Date.UTC(2030, 0, 1) } },
      { ticket: "main", action: "grant" },
    ]);
    const { out, err } = await imported();
    expect(out).toContain("attributes: { rack: a }");
    expect(out + err).not.toMatch(/loss:|REPL_INFO|cli-ban/);
  });

  test("is removed if it has gone since the first copy", async () => {
    const { transfer, cib } = pacemakerHost(parts);
    await transfer();
    Object.assign(cib, { constraints: "", status: member(1) });
    expect((await transfer()).slice(0, 4)).toMatchObject([
      { action: "delete", name: "pingd" },
      { method: "override-remove", ids: ["maintenance:node1"] },
      { method: "override-remove", ids: ["ban:db:node2"] },
      { action: "revoke", ticket: "main" },
    ]);
  });
});

test("host names in corosync.conf are resolved", async () => {
  const { definition } = await pacemakerHost().imported();
  expect(definition.nodes.map(({ addresses }) => addresses)).toEqual([["10.0.0.1"], ["10.0.0.2"]]);
});

describe("reservation keys", () => {
  test.each([
    [{}, "8cd80000"],
    [{ key_value: "hash" }, "8cd81645"],
  ])("fence_scsi with %j keeps the key %s, and another one is refused", async (params, key) => {
    const { write, check } = pacemakerHost({ options: "", resources: DB + scsi(params) });
    write("var/run/cluster/fence_scsi.key", `${key}\n`);
    await check();
    write("var/run/cluster/fence_scsi.key", "8cd80002\n");
    await expect(check()).rejects.toThrow(
      `registered 8cd80002, but disk would fence the key ${key}`,
    );
  });

  test.each(["id: 9", "id: 2"])("sg_persist is refused if node1 gets %s", async (id) => {
    const resources = primitive("lock", 'class="ocf" provider="heartbeat" type="sg_persist"');
    const { check, imported, manager } = pacemakerHost({ resources });
    await check();
    const { definition } = loadDefinition((await imported()).out.replace("id: 1", id));
    await expect(manager.checkAdoptable(definition)).rejects.toThrow("another id for node1");
  });
});

test.each(["crm-fence-peer.9.sh", "stonith_admin-fence-peer.sh"])(
  "the DRBD handler %s is refused",
  async (script) => {
    const dump = `fencing resource-only;\nfence-peer /usr/lib/drbd/${script};`;
    const drbdSettings = async () =>
      checkDrbdSettings(dump, { canRun: () => true, survivesLoss: true });
    const disk = primitive("disk", 'class="ocf" provider="linbit" type="drbd"', {
      drbd_resource: "r0",
    });
    const resources = `<clone id="disks">${block("meta_attributes", "m", { promotable: "true" })}${disk}</clone>`;
    await expect(pacemakerHost({ resources }, { drbdSettings }).check()).rejects.toThrow(script);
  },
);

test.each([
  [
    "marks a DRBD copy as outdated",
    {
      constraints:
        '<rsc_location id="drbd-fence-by-handler-r0-db" rsc="db" node="node2" score="-INFINITY"/>',
    },
    {},
  ],
  [
    "booth manages",
    { status: '<tickets><ticket_state id="t" granted="true" owner="7" expires="9"/></tickets>' },
    {},
  ],
  ["would not take over", { options: options({ "no-quorum-policy": "stop" }) }, {}],
  [
    "start it again: pacemaker-exporter.service",
    {},
    { showUnit: async () => "multi-user.target pacemaker-exporter.service\n" },
  ],
  [
    "bound to a.service",
    {},
    {
      showUnit: async (_: string, names: string) => (names.includes("BindsTo") ? "a.service" : ""),
    },
  ],
])("refuses and writes nothing: %s", async (message, parts, host) => {
  const { adopt, root } = pacemakerHost(parts, host);
  await expect(adopt()).rejects.toThrow(message);
  expect(existsSync(join(root, "etc"))).toBe(false);
});

test("the dependencies in the unit's drop-ins are carried over, and other settings are reported", async () => {
  const file = "/etc/systemd/system/pacemaker.service.d/disks.conf";
  const showUnit = async (_: string, names: string) => (names.includes("DropInPaths") ? file : "");
  const { adopt, write, root, texts } = pacemakerHost({}, { showUnit });
  write("etc/systemd/system/corosync.service.requires/c.service", "");
  write(
    file,
    "[Unit]\r\n#After=old.service\r\nRequires = iscsi.service corosync.service\r\nAfter=iscsi.service \\\r\n b.mount\r\n[Service]\r\nLimitNOFILE=9",
  );
  await expect(adopt()).rejects.toThrow("reached the daemon");
  expect(
    readFileSync(join(root, "etc/systemd/system/paceline.service.d/50-adopted.conf"), "utf8"),
  ).toMatch(/\n\[Unit\]\nWants=iscsi.service\nAfter=iscsi.service b.mount\nWants=c.service\n$/);
  expect(texts.err).toContain(`LimitNOFILE= in ${file} is not carried over`);
  expect(texts.err.match(/(?<=starts even if )\S+/g)).toEqual(["iscsi.service", "c.service"]);
});

test.each([
  ["db", null],
  ["database", ["the ban of db from node2"]],
])("with a definition that calls the resource %s, the lost bans are %j", async (name, lost) => {
  const constraints = ban("node1", "2020-01-01 00:00:00Z") + ban("node2", "2030-01-01 00:00:00Z");
  const { adopt, write, root, texts } = pacemakerHost({ constraints });
  write(
    "own.yaml",
    `cluster: store\nnodes: { node1: 10.0.0.1, node2: 10.0.0.2 }\nresources:\n  ${name}: { agent: dummy }\n`,
  );
  await adopt({ definition: join(root, "own.yaml"), dryRun: true });
  expect(texts.err.match(/the ban .*(?= is not carried over)/g)).toEqual(lost);
});

test("a new attempt forgets the resources that an earlier one found", async () => {
  const { adopt, write, root } = pacemakerHost();
  write("run/started/db.json", "{}");
  await expect(adopt()).rejects.toThrow("reached the daemon");
  expect(existsSync(join(root, "run/started"))).toBe(false);
});
