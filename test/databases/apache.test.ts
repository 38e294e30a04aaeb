import { expect, onTestFinished, test } from "vitest";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";
import { WebLab, type WebServer, writePage } from "../support/web-lab.ts";

const APACHE: WebServer = {
  example: "active-active.yaml",
  nodes: ["node1", "node2", "node3"],
  addresses: ["10.77.0.101", "10.77.0.102", "10.77.0.103"],
  places: ["/run", "/var/www/html"],
  program: "apache2",
  prepare: writePage,
};

test.skipIf(
  lacks(NAMESPACES, "/usr/sbin/apache2", "/usr/lib/ocf/resource.d/heartbeat/apache", "curl"),
)(
  "Apache answers again after the end of the program, of its node and of all nodes",
  async () => {
    const lab = new WebLab(APACHE);
    onTestFinished(() => lab.close());
    expect(await lab.endure()).toHaveLength(APACHE.addresses.length);
  },
  300_000,
);
