import { gzipSync } from "node:zlib";
import { expect, test } from "vitest";
import { decodeDefinition, loadDefinition } from "../../src/config/load-definition.ts";

test.each([
  ["! pair\nvrrp_instance A {\n  priority 1\n}\n", "keepalived.conf", "import keepalived"],
  ['<?xml version="1.0"?>\n<cib epoch="4">\n</cib>\n', "Pacemaker CIB", "import cib"],
  ["totem {\n  version: 2\n}\n", "corosync.conf", "import corosync"],
  ["node 1: a\nprimitive web nginx \\\n\tparams x=1\n", "crm configure", "import crm"],
  ['primitive web systemd:nginx \\\n\top monitor interval="10s"\n', "crm configure", "import crm"],
  ["primitive vip IPaddr2 params ip=10.0.0.100\n", "crm configure", "import crm"],
  ["Cluster Name: c\nCorosync Nodes:\n a b\n", "pcs config", "import pcs"],
  ['{\n  "primitives": [],\n  "clones": []\n}\n', "pcs config", "import pcs"],
  ["node1 IPaddr::10.0.0.1/24/eth0 nginx\n", "haresources", "import haresources"],
  ["node1 10.0.0.1 nginx\n", "haresources", "import haresources"],
  ["node1 10.0.0.1/24\n", "haresources", "import haresources"],
  ["keepalive 2\nping 10.0.0.254\nnode a b\n", "ha.cf", "import haresources haresources --ha-cf"],
  [
    "checktimeout=3\nvirtual=10.0.0.1:80\n\treal=10.0.0.2:80 gate\n",
    "ldirectord.cf",
    "import ldirectord",
  ],
  ['<cluster name="c" config_version="1"/>\n', "cluster.conf", "import rgmanager"],
  ["sudo pcs -f cib resource create a ocf::heartbeat:Dummy\n", "pcs commands", "import pcs"],
  ["# pcs property set stonith-enabled=false\n", "pcs commands", "import pcs"],
  ["totem {\n}\n  [root@a ~]# pcs resource create a Dummy\n", "pcs commands", "import pcs"],
  ["```\n<cib >\n# pcs resource create a Dummy\n```\n", "pcs commands", "import pcs"],
  ["# pcs cluster setup c a b\ntotem {\n}\n", "corosync.conf", "import corosync"],
  ['vrrp_instance A {\n notify "pcs property set a=b"\n}\n', "keepalived", "import keepalived"],
  ["crm configure primitive vip IPaddr2 ip=10.0.0.1\n", "crm configure", "import crm"],
])("another manager's file is named, and nothing else: %j", (text, name, hint) => {
  const { diagnostics } = loadDefinition(text);
  expect(diagnostics).toHaveLength(1);
  expect(diagnostics[0]?.message).toContain(name);
  expect(diagnostics[0]?.hint).toContain(hint);
});

test.each([
  "cluster: c\nnodes: { a: 10.0.0.1 }\nresource: {}\n",
  // A colon is missing, and the addresses look like a line of haresources.
  "cluster: c\nnodes { a: fd00::1, b: fd00::2 }\n",
  "cluster: c\nnodes: { a: 10.0.0.1 }\n# as in our old file:\n# x\nglobal_defs {\n}\n",
])("a definition with a mistake is not taken for one: %j", (text) => {
  const { diagnostics } = loadDefinition(text);
  expect(diagnostics.some(({ severity }) => severity === "error")).toBe(true);
  expect(diagnostics.map(({ code }) => code)).not.toContain("FOREIGN_FILE");
});

test("what is large and nothing at all is refused", () => {
  const text = `a b ${"\n".repeat(90_000)}c d e\n`;
  const codes = loadDefinition(text).diagnostics.map(({ code }) => code);
  expect(codes.length).toBeGreaterThan(0);
  expect(codes).not.toContain("FOREIGN_FILE");
});

test("a compressed file is named", () => {
  const { diagnostics } = decodeDefinition(gzipSync("<cib/>"));
  expect(diagnostics.map(({ message }) => message)).toEqual([
    "this is a compressed file, not a definition",
  ]);
});

test("a file in another encoding is named", () => {
  const { diagnostics } = decodeDefinition(Buffer.from("# größer\ndeadtime 30\n", "latin1"));
  expect(diagnostics).toMatchObject([{ message: expect.stringContaining("ha.cf") }]);
});
