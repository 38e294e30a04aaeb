import { afterAll, expect, test } from "vitest";
import { scratchDirectory } from "../../src/tools/lab/at-end.ts";
import { fenced, manualPage, manualSection } from "../support/manual-blocks.ts";
import type { Guest } from "./lab/guest.ts";
import { prepareImage } from "./lab/guest-image.ts";
import { GuestPair } from "./lab/guest-pair.ts";
import { eventually } from "./lab/machine-lab.ts";

const [, INSTALL] = fenced(manualSection("mysql", "1. Install paceline and MariaDB"), "sh");

const scratch = scratchDirectory("paceline-testing");
afterAll(scratch.remove);
const pair = new GuestPair({
  address: "db-ip",
  image: () => prepareImage("apparmor", scratch.path),
});

/** Two guests are enough for a copy and a switchover. */
function definition(): string {
  const text = fenced(manualPage("mysql"), "yaml")[0]!
    .replace(", node3: 10.0.0.3", "")
    .replaceAll("10.0.0.", "10.77.0.");
  return `${text}quorum: { auto-tie-breaker: true }\nmessaging: { advert-interval: 1s }\n`;
}

function sql(node: Guest, statements: string): Promise<string> {
  return node.sh(`mariadb --skip-column-names --execute "${statements}"`);
}

/** Debian's server looks for its own profile at every start, which that profile does not allow. */
function denials(node: Guest): string[] {
  return node.console
    .split("\n")
    .filter(
      (line) =>
        line.includes('apparmor="DENIED"') &&
        !line.includes("/sys/kernel/security/apparmor/profiles"),
    );
}

async function awaitPrimary(primary: Guest): Promise<void> {
  await eventually(async () => {
    const { resources, transition } = await pair.status(primary);
    expect(transition.state).toBe("idle");
    expect(resources.find(({ id }) => id === "db-ip")?.nodes).toEqual([primary.name]);
    expect(resources.filter(({ replication }) => replication?.canTakeOver)).toHaveLength(1);
  });
}

test("Debian testing's MariaDB is adopted, copied and switched over while AppArmor enforces its profile", async () => {
  const [node1, node2] = pair.nodes;
  await pair.initialize();
  // The image has the packages, and loads no profile by itself.
  await pair.onBoth(`apparmor_parser --replace /etc/apparmor.d/mariadbd\n${INSTALL}`);
  await pair.onBoth("sysctl -w kernel.printk_ratelimit=0");
  for (const node of pair.nodes) await node.write("/etc/paceline/cluster.yaml", definition());
  await pair.onBoth("systemctl enable --now paceline");
  await eventually(() => pair.paceline(node1, "resource choose-data db node1"));
  await awaitPrimary(node1);
  await sql(node1, "CREATE DATABASE shop; CREATE TABLE shop.t (n INT); INSERT shop.t VALUES (1)");
  expect(await pair.paceline(node1, "status")).toContain("/var/lib/mariadb/.paceline/replaced-");
  await pair.paceline(node1, "resource switchover db node2");
  await awaitPrimary(node2);
  expect(await sql(node2, "INSERT shop.t VALUES (2); SELECT sum(n) FROM shop.t")).toBe("3");
  await eventually(async () => expect(await sql(node1, "SELECT sum(n) FROM shop.t")).toBe("3"));
  for (const node of pair.nodes) {
    const label = await node.sh("cat /proc/$(cat /run/mysqld/mysqld.pid)/attr/current");
    expect(label).toBe("mariadbd (enforce)");
    expect(denials(node)).toEqual([]);
  }
});

test("a denial would have been seen", async () => {
  const [node] = pair.nodes;
  await node.sh(
    "touch /run/own.cnf; ! mariadbd --defaults-file=/run/own.cnf --print-defaults || true",
  );
  await eventually(() => expect(denials(node).join()).toContain("/run/own.cnf"));
});
