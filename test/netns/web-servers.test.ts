import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, describe, expect, test } from "vitest";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";
import { WebLab, type WebServer, writePage } from "../support/web-lab.ts";

const AGENTS = "/usr/lib/ocf/resource.d/heartbeat";

const NGINX: WebServer = {
  example: "nginx.yaml",
  nodes: ["node1", "node2", "node3"],
  addresses: ["10.77.0.100"],
  places: ["/run", "/var/www/html"],
  program: "nginx",
  prepare: writePage,
};

/** As a plain command, since no systemd runs in the lab; the client is the way out. */
const HAPROXY: WebServer = {
  example: "load-balancers.yaml",
  replace: [
    [
      "agent: systemd:haproxy",
      `agent: service, params: { command: "exec haproxy -db -f /etc/haproxy/haproxy.cfg" }`,
    ],
    ["ping: 10.77.0.254", "ping: 10.77.0.250"],
  ],
  nodes: ["lb1", "lb2"],
  addresses: ["10.77.0.100"],
  places: ["/run", "/etc/haproxy"],
  program: "haproxy",
  prepare(node) {
    const config = `defaults
  mode http
  timeout connect 5s
  timeout client 5s
  timeout server 5s
frontend web
  bind *:80
  http-request return status 200 content-type text/plain string ${node.name}
`;
    writeFileSync(join(node.host!.pathOf("/etc/haproxy"), "haproxy.cfg"), config);
  },
};

let lab: WebLab | undefined;
afterEach(() => lab?.close());

describe.each([
  ["nginx", NGINX, ["/usr/sbin/nginx", `${AGENTS}/nginx`, "/usr/bin/curl"]],
  ["HAProxy", HAPROXY, ["/usr/sbin/haproxy", "/usr/bin/curl"]],
] as const)("%s", (_, server, needed) => {
  test.skipIf(lacks(NAMESPACES, ...needed))(
    "answers again after the end of the program, of its node and of all",
    async () => {
      lab = new WebLab(server);
      expect(await lab.endure()).toHaveLength(server.addresses.length);
    },
    300_000,
  );
});
