import { describe, expect, test } from "vitest";
import { importCibCommand } from "../../src/cli/import/import-cib.ts";
import { importCorosyncCommand } from "../../src/cli/import/import-corosync.ts";
import { CIB, COROSYNC } from "./foreign-texts.ts";
import { ADDRESSES, type Import, imported, withoutRemarks } from "./import-trial.ts";
import { inputFiles } from "./input-files.ts";

const { file } = inputFiles();

describe("a corosync.conf", () => {
  test("alone gives nodes, transport and quorum", async () => {
    const found = await imported(importCorosyncCommand, file("alone/corosync.conf", COROSYNC));
    expect(withoutRemarks(found).trimStart()).toBe(`cluster: shop
nodes:
  node1: 10.0.0.1
  node2: 10.0.0.2
messaging:
  transport: unicast
quorum:
  two-node: true
properties:
  no-quorum-policy: stop
`);
  });

  test("with the resources gives what these give with it", async () => {
    const corosync = file("alone/corosync.conf", COROSYNC);
    const resources = file("cib.xml", CIB);
    const expected = await imported(importCibCommand, resources, { corosync });
    const both: Import = (context, path, options) =>
      importCorosyncCommand(context, path, { ...options, cib: resources });
    expect(await imported(both, corosync)).toBe(expected);
  });

  test("may have votes, a tie-breaker, a device and host names", async () => {
    const text = `totem {
  transport: udp
  token: 5000
}
nodelist {
  node { 
    ring0_addr: alpha.example.org
    nodeid: 7
    quorum_votes: 2
  }
  node {
    ring1_addr: 10.1.0.2
    ring0_addr: 10.0.0.2
    name: beta
    nodeid: 3
  }
}
quorum {
  auto_tie_breaker: 1
  auto_tie_breaker_node: 3 7
  last_man_standing: 1
  last_man_standing_window: 20000
  device {
    model: net
    net {
      host: 10.0.0.9
    }
  }
}
`;
    const given = { address: ["alpha.example.org=10.0.0.1", "alpha.example.org=10.1.0.1"] };
    const found = await imported(importCorosyncCommand, file("corosync.conf", text), given);
    expect(found).toContain("alpha.example.org: { addresses: [ 10.0.0.1, 10.1.0.1 ], votes: 2 }");
    expect(found).toContain("beta: [ 10.0.0.2, 10.1.0.2 ]");
    expect(found).toContain("auto-tie-breaker-node: [ beta, alpha.example.org ]");
    expect(found).toContain("last-man-standing-window: 20000ms");
    expect(found).toContain("arbiter: 10.0.0.9");
    expect(found).not.toContain("transport:");
    expect(found).toContain("grace-period: 5s");
    expect(found).toContain("# - line 7: ring0_addr is the name alpha.example.org");
  });
});

describe("a corosync.conf beside the file", () => {
  const folder = (name: string, corosync: string): string => {
    file(`${name}/corosync.conf`, corosync);
    return file(`${name}/cib.xml`, CIB);
  };

  test("is read, which is said", async () => {
    const found = await imported(importCibCommand, folder("beside", COROSYNC));
    expect(found).toContain("node1: { id: 1, addresses: [ 10.0.0.1 ] }");
    expect(found).toContain("beside/corosync.conf was read as well");
    expect(found).not.toContain("give addresses");
  });

  test("is left alone if another one is named, or it is of another cluster", async () => {
    const other = COROSYNC.replaceAll("name: node", "name: db").replaceAll("10.0.0", "10.9.9");
    const path = folder("beside-other", other);
    const named = await imported(importCibCommand, path, { corosync: file("mine", COROSYNC) });
    expect(named).toContain("node1: { id: 1, addresses: [ 10.0.0.1 ] }");
    expect(named).not.toContain("beside-other/corosync.conf");
    const found = await imported(importCibCommand, path, ADDRESSES);
    expect(found).toContain("beside-other/corosync.conf was not read");
    expect(found).not.toContain("db1");
  });
});

describe("the nodes of a corosync.conf without a nodelist", () => {
  const ring = (number: number, ...members: readonly string[]): string => {
    const lines = members.map((address) => `member {\nmemberaddr: ${address}\n}\n`);
    return `interface {\nringnumber: ${number}\n${lines.join("")}}\n`;
  };
  const former = `totem {
version: 2
transport: udpu
${ring(0, "10.0.0.1", "10.0.0.2")}${ring(1, "10.1.0.1", "10.1.0.2")}}\n`;
  const multicast = "totem {\nversion: 2\ninterface {\nmcastaddr: 239.1.1.1\n}\n}\n";

  test("are its members, whose names it does not have", async () => {
    const found = await imported(importCorosyncCommand, file("former/corosync.conf", former));
    expect(found).toContain("node2: [ 10.0.0.2, 10.1.0.2 ]");
    expect(found).toContain("# - line 9: node2 stands for the host with 10.0.0.2: use its host");
  });

  test("are those of the CIB, whose addresses are to be given", async () => {
    const corosync = file("former/corosync.conf", former);
    const found = await imported(importCibCommand, file("cib.xml", CIB), {
      ...ADDRESSES,
      corosync,
    });
    expect(found).toContain("node2: { id: 2, addresses: [ 10.0.0.2 ] }");
    expect(found).toContain(
      "line 6: the node with the address 10.0.0.1 is not named: --address NODE=",
    );
  });

  test("are given, or in the CIB", async () => {
    const conf = file("multicast/corosync.conf", multicast);
    const found = await imported(importCorosyncCommand, conf, ADDRESSES);
    expect(found).toContain("nodes:\n  node1: 10.0.0.1\n  node2: 10.0.0.2\n");
    await expect(imported(importCorosyncCommand, conf)).rejects.toMatchObject({
      hint: expect.stringContaining("--cib cib.xml, or --address"),
    });
  });
});

describe("a cib.xml beside a corosync.conf", () => {
  test("is read, which is said", async () => {
    const cib = file("both/cib.xml", CIB);
    const conf = file("both/corosync.conf", COROSYNC);
    const found = await imported(importCorosyncCommand, conf);
    expect(found).toContain("both/cib.xml was read as well (to use another file: --cib FILE)");
    const other = await imported(importCibCommand, cib);
    expect(withoutRemarks(found)).toBe(withoutRemarks(other));
  });

  test("is left alone if it is of another cluster, or no CIB", async () => {
    const other = file("other/corosync.conf", COROSYNC.replaceAll("name: node", "name: db"));
    file("other/cib.xml", CIB);
    const found = await imported(importCorosyncCommand, other);
    expect(found).toContain(
      "other/cib.xml was not read: it belongs to a cluster with different nodes",
    );
    expect(found).not.toContain("resources:");
    file("other/cib.xml", "<html></html>");
    expect(await imported(importCorosyncCommand, other)).toContain("add --cib cib.xml");
  });
});
