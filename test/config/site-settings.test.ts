import { expect, test } from "vitest";
import { loadDefinition } from "../../src/config/load-definition.ts";
import { readSetting } from "../../src/controller/requests/setting-requests.ts";
import { siteDefinition, siteText } from "../support/site-definition.ts";

const WEB = "web: { agent: dummy }";
const DNS =
  "provider-address: { kind: dns, address: db.example.org, endpoint: 10.3.0.53, credentials_file: /k }";
const database = (settings: string, engine = "postgresql") => `db: { ${engine}: { ${settings} } }`;
const BY_SITE = "address: { east: 10.1.0.100/24, west: 10.2.0.100/24 }";

test.each([
  [WEB, "", "east east -", "node node3 has no site"],
  [WEB, "", "dc-1 DC1 office", "differs from dc-1 only in spelling"],
  [WEB, "", "node1 node1 west", "a node node1 and a site of the same name"],
  [WEB, "", "a/b west west", "not a valid name for a site"],
  ["web: { agent: dummy, prefer: [wast] }", "", undefined, "did you mean"],
  ["web: { agent: dummy, prefer: [office] }", "", undefined, "has only witnesses"],
  [
    `${WEB}, c: { clone: web, prefer: [east], meta: { promotable: true } }`,
    "",
    undefined,
    "#site eq east",
  ],
  [WEB, "quorum: { tie-breaker-site: office }", undefined, "no arbiter, disk or ping target"],
  [WEB, "quorum: { arbiter: 10.9.9.9, tie-breaker-site: office }", "- -", "no node has a site"],
  [database("confirm-at: same-site"), "", "- - -", "no node has a site"],
  [database("confirm-at: remote"), "", undefined, "other-site"],
  [database("address: { east: 10.1.0.100/24 }"), "", undefined, "no entry for site west"],
  [database(BY_SITE), "", "- - -", "which is not a site"],
  [database("address: {}"), "", "- - -", "has no entry"],
  [database("address: { east: 10.1.0.300/24, west: 10.2.0.100/24 }"), "", undefined, "10.1.0.300"],
  [database("address: { east: 10.77.0.1/24, west: 10.2.0.100/24 }"), "", undefined, "node1"],
  [database(DNS), "", undefined, "dns needs targets"],
  [
    database(
      `${BY_SITE}, ${DNS.replace("kind: dns", "$&, targets: node1=10.5.0.1 node2=10.5.0.1")}`,
    ),
    "",
    undefined,
    "repeats",
  ],
])("%s with %j and the sites %s is refused", (resources, rest, layout, text) => {
  const { diagnostics } = loadDefinition(siteText(resources, rest, layout));
  const errors = diagnostics.filter(({ severity }) => severity === "error");
  expect(errors.map(({ message, hint }) => `${message}; ${hint}`).join("\n")).toContain(text);
});

test("a site may have the name of its only node", () => {
  expect(siteDefinition(WEB, "", "east west node3*").nodes[2]?.site).toBe("node3");
});

test("prefer scores the nodes of a site, except those that it names itself", () => {
  const { policy } = siteDefinition("web: { agent: dummy, prefer: [node2, east, west] }");
  expect(policy.constraints).toMatchObject([
    { node: "node2", score: 30 },
    { node: "node1", score: 20 },
    { node: "node3", score: 10 },
    { node: "node4", score: 10 },
  ]);
});

test.each([
  ["arbiter: 10.77.0.2", "west"],
  ["ping-targets: [10.77.0.1]", "east"],
  ["disk: /dev/shared, tie-breaker-site: cloud", "cloud"],
  ["arbiter: 10.9.9.9", undefined],
])("with %s, the tie-breaker is at %s", (quorum, site) => {
  const { definition, diagnostics } = loadDefinition(
    siteText(WEB, `quorum: { ${quorum} }`, "east west"),
  );
  expect(definition?.quorum.tieBreakerSite).toBe(site);
  expect(diagnostics.some(({ code }) => code === "NO_SITE")).toBe(site === undefined);
});

test.each(["postgresql", "mysql", "redis"])(
  "the short form of %s takes an address for each site",
  (engine) => {
    const settings = `address: { east: "FD00:1::0100/64", west: "fd00:2::100/64" }, nic: { east: eth0, west: bond0 }`;
    const { policy } = siteDefinition(database(`${settings}, ${DNS}`, engine));
    const read = (resource: string, name: string, site: string) =>
      readSetting(policy, { method: "setting", section: "params", resource, name }, site);
    expect([
      read("db-ip", "ip", "west"),
      read("db-ip", "nic", "east"),
      read("db-provider", "targets", "east"),
    ]).toMatchObject([
      { result: { value: "fd00:2::100/64" } },
      { result: { value: "eth0" } },
      {
        result: {
          value: "node1=fd00:1::100 node2=fd00:1::100 node3=fd00:2::100 node4=fd00:2::100",
        },
      },
    ]);
  },
);

test("a site without a data node needs no address, and can still probe it", () => {
  const { policy } = siteDefinition(
    database("nodes: [node1, node2], without-replica: wait, address: { east: 10.1.0.100/24 }"),
  );
  const request = { method: "setting", section: "params", resource: "db-ip", name: "ip" } as const;
  expect(readSetting(policy, request, "west")).toMatchObject({
    result: { value: "10.1.0.100/24" },
  });
});

test("the read address may differ by site, and the server learns the local one", () => {
  const { policy } = siteDefinition(
    database(
      "read-address: { east: 10.1.0.101/24, west: 10.2.0.101/24 }, nic: eth1, parameters: { work_mem: 8MB }",
    ),
  );
  const read = (resource: string, name: string) =>
    readSetting(policy, { method: "setting", section: "params", resource, name }, "west");
  expect([
    read("db-read-ip", "ip"),
    read("db-read-ip", "nic"),
    read("db-server", "read_address"),
    read("db-server", "parameters"),
  ]).toMatchObject(
    ["10.2.0.101/24", "eth1", "10.2.0.101/24", '{"work_mem":"8MB"}'].map((value) => ({
      result: { value },
    })),
  );
});
