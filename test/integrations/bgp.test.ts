import { chmodSync, existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { Lab } from "../../src/tools/lab/lab.ts";
import { run, until } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import {
  change,
  exampleLab,
  exampleText,
  PATIENCE,
  startAll,
  untilShown,
} from "../support/example-cluster.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

/** The hold time outlasts the test's patience, so only BFD can remove the routes of a dead node. */
const ROUTER = `router bgp 65000
 bgp router-id 10.77.0.250
 no bgp ebgp-requires-policy
 neighbor nodes peer-group
 neighbor nodes remote-as 65001
 neighbor nodes bfd
${[1, 2, 3].map((host) => ` neighbor 10.77.0.${host} peer-group nodes\n`).join("")}`;

/** Starts FRR with all its files in `directory`, and returns a function that configures it. */
async function startFrr(lab: Lab, namespace: string, directory: string, config: string) {
  mkdirSync(directory, { recursive: true });
  chmodSync(lab.directory, 0o755);
  chmodSync(directory, 0o777);
  for (const name of ["zebra", "bfdd", "bgpd"]) {
    const own = `mount --bind "$0" /var/tmp && mount --bind "$0" /run/frr && exec "$@"`;
    const daemon = [`/usr/lib/frr/${name}`, "-f", "/dev/null", "-P", "0"];
    lab.spawn(namespace, "unshare", ["--mount", "sh", "-c", own, directory, ...daemon]);
    await until(`${name} listens`, async () => existsSync(join(directory, `${name}.vty`)));
  }
  const configure = async (text: string) => {
    writeFileSync(join(directory, "input"), text);
    const done = await run("vtysh", ["--vty_socket", directory, "-f", join(directory, "input")]);
    expect(done.code, done.stdout + done.stderr).toBe(0);
  };
  await configure(config);
  return configure;
}

/** Starts a node's routing daemon, and returns a function that makes it stop exporting routes. */
async function startSpeaker(lab: Lab, node: LabNode, speaker: string): Promise<() => unknown> {
  const config = exampleText(`bgp-${speaker}.conf`).replace("10.77.0.1", `10.77.0.${node.index}`);
  const directory = join(node.host!.pathOf("/run"), speaker);
  if (speaker === "frr") {
    const configure = await startFrr(lab, node.namespace, directory, config);
    return () => configure("route-map cluster deny 5\n");
  }
  const file = join(node.directory, "bird.conf");
  mkdirSync(directory);
  writeFileSync(file, config);
  const bird = lab.spawn(node.namespace, "bird", [
    "-f",
    "-c",
    file,
    "-s",
    join(directory, "bird.ctl"),
  ]);
  return () => {
    writeFileSync(file, config.replace(/export .*/, "export none;"));
    bird.kill("SIGHUP");
  };
}

test.skipIf(lacks(NAMESPACES, "bird", "vtysh", "socat")).each(["bird", "frr"])(
  "%s announces a moving and an anycast address from the nodes that can serve them",
  { timeout: 600_000 },
  async (speaker) => {
    const example = exampleText(`bgp-${speaker}.yaml`).replace(
      "failback: never",
      "prefer: [node1, node2]",
    );
    const { lab, node1, node2 } = exampleLab(example, { ownPlaces: ["/run"] });
    const router = await startFrr(lab, lab.clientNamespace, join(lab.directory, "router"), ROUTER);
    const filters = await Promise.all(lab.nodes.map((node) => startSpeaker(lab, node, speaker)));
    const serve = ({ namespace, name }: LabNode) =>
      lab.spawn(namespace, "socat", ["TCP-LISTEN:80,fork,reuseaddr", `EXEC:echo ${name}`]);
    const services = lab.nodes.map(serve);
    const nextHops = async (address: string) => {
      const { stdout } = await run("ip", ["-n", lab.clientNamespace, "route", "show", address]);
      return [...stdout.matchAll(/via 10\.77\.0\.(\d)/g)]
        .map(([, host]) => host)
        .sort()
        .join(" ");
    };
    const routes = (moving: string, anycast: string) =>
      expect
        .poll(() => Promise.all(["192.0.2.10", "192.0.2.20"].map(nextHops)), {
          ...PATIENCE,
          timeout: 100_000,
        })
        .toEqual([moving, anycast]);
    await startAll(lab);
    await routes("1", "1 2 3");
    const client = ["netns", "exec", lab.clientNamespace, "socat", "-u", "TCP:192.0.2.10:80", "-"];
    expect((await run("ip", client)).stdout).toBe("node1\n");

    services[0]!.kill();
    await routes("2", "2 3");
    serve(node1);
    await routes("1", "1 2 3");

    await router("router bgp 65000\n neighbor 10.77.0.1 shutdown\n");
    await routes("2", "2 3");
    await router("router bgp 65000\n bgp shutdown\n");
    for (const { name } of lab.nodes) await untilShown(node2, `check bgp fails on ${name}`);
    expect((await node2.paceline("status", "--check")).code).toBe(1);
    await router("router bgp 65000\n no bgp shutdown\n no neighbor 10.77.0.1 shutdown\n");
    await routes("1", "1 2 3");
    await change(node2, "resource cleanup");

    lab.setCable(node1, false);
    await routes("2", "2 3");
    await filters[1]!();
    await routes("3", "3");
  },
);
