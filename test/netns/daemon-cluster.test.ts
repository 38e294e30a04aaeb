import { readFileSync, writeFileSync } from "node:fs";
import { afterEach, describe, expect, test } from "vitest";
import { Lab } from "../../src/tools/lab/lab.ts";
import { until } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { formed } from "../support/formed-cluster.ts";
import { settled } from "../support/patient-lab.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

const VIP = "10.77.0.100";

/** Patient enough that a busy machine loses nobody: how fast a loss is noticed is for benches. */
function definition(names: readonly string[], extra = ""): string {
  const nodes = names.map((name, i) => `  ${name}: 10.77.0.${i + 1}`).join("\n");
  return `cluster: real
nodes:
${nodes}
messaging: { key-file: KEYFILE, advert-interval: 500ms }
properties: { fencing-enabled: false }
resources:
  vip: { agent: vip, params: { ip: ${VIP}/24, nic: eth0 } }
  work: { agent: dummy }
${extra}`;
}

describe.skipIf(lacks(NAMESPACES))("a cluster of real daemons", { timeout: 120_000 }, () => {
  let lab: Lab;
  afterEach(() => lab.close());

  function build(count: number, extra = ""): LabNode[] {
    const names = Array.from({ length: count }, (_, i) => `node${i + 1}`);
    lab = new Lab({ nodes: names, definition: definition(names, extra) });
    return [...lab.nodes];
  }

  async function holders(): Promise<string[]> {
    const found: string[] = [];
    for (const node of lab.nodes) if (await node.hasAddress(VIP)) found.push(node.name);
    return found;
  }

  /** The others have noticed that this node is lost, and one of them has the address. */
  async function takenOver(lost: LabNode): Promise<void> {
    const others = lab.nodes.filter((node) => node !== lost);
    await until(`${lost.name} is missed`, async () => {
      const reports = await Promise.all(others.map((node) => node.report()));
      return reports.every((report) =>
        report?.nodes.some(({ name, state }) => name === lost.name && state !== "online"),
      );
    });
    await settled(others);
    await until("one of the others has the address, and only that one", async () => {
      const [holder, second] = await holders();
      return second === undefined && holder !== undefined && holder !== lost.name;
    });
  }

  test("a node whose cable is cut is taken over; after the mend exactly one holds the address", async () => {
    const nodes = build(3);
    for (const node of nodes) node.start();
    await settled(nodes);
    const [owner] = await holders();
    const lost = lab.node(owner ?? "");
    lab.setCable(lost, false);
    await takenOver(lost);
    lab.setCable(lost, true);
    await settled(nodes);
    expect((await holders()).length).toBe(1);
    expect(await holders()).not.toEqual([lost.name]);
  });

  test("a daemon that is killed and restarted at once re-adopts what runs: no stop, no start", async () => {
    const nodes = build(3, "  # an interval that leaves time for the restart\n");
    for (const node of nodes) node.start();
    await settled(nodes);
    // Detection must not be faster than a restart of a process takes on a busy machine.
    const [first] = nodes as [LabNode];
    const slow = readFileSync(first.configFile, "utf8").replace(
      "advert-interval: 500ms",
      "advert-interval: 5s",
    );
    await applied(first, slow);
    await settled(nodes);
    const owner = lab.node((await holders())[0] ?? "");
    const before = readFileSync(owner.logFile, "utf8").length;
    await owner.kill();
    owner.start();
    await settled(nodes);
    const log = readFileSync(owner.logFile, "utf8").slice(before);
    expect(log).toContain('"operation":"monitor","rc":0');
    expect(log).not.toMatch(/"operation":"(start|stop)"/);
    expect(await holders()).toEqual([owner.name]);
  });

  test("a daemon that is killed and stays away: its guardian takes the address down", async () => {
    const nodes = build(3);
    for (const node of nodes) node.start();
    await settled(nodes);
    const owner = lab.node((await holders())[0] ?? "");
    await owner.kill();
    await expect.poll(() => owner.hasAddress(VIP)).toBe(false);
    await takenOver(owner);
  });

  test("systemctl stop: resources move away, the node leaves, nobody misses it", async () => {
    const nodes = build(3);
    for (const node of nodes) node.start();
    await settled(nodes);
    const owner = lab.node((await holders())[0] ?? "");
    await owner.stop();
    const others = nodes.filter((node) => node !== owner);
    await settled(others);
    expect(await owner.hasAddress(VIP)).toBe(false);
    await until("its goodbye has come", async () => {
      const report = await others[0]?.report();
      const row = report?.nodes.find(({ name }) => name === owner.name);
      return row?.state === "offline" && row.detail === "left cleanly";
    });
  });

  test("standby moves everything away, and a definition applied on one node is in force on all", async () => {
    const nodes = build(3);
    for (const node of nodes) node.start();
    await settled(nodes);
    const owner = (await holders())[0] ?? "";
    const other = nodes.find((node) => node.name !== owner) as LabNode;
    const standby = await other.paceline("node", "standby", owner, "--reason", "test", "--wait");
    expect(standby.stderr).toBe("");
    expect(standby.code).toBe(0);
    expect(await holders()).not.toContain(owner);
    const next = `${readFileSync(other.configFile, "utf8")}  more: { agent: dummy } # a comment\n`;
    await applied(other, next);
    for (const node of nodes) {
      await until("the new text is on the node", () =>
        Promise.resolve(readFileSync(node.configFile, "utf8") === next),
      );
    }
  });

  test("a file edited while others change the definition: theirs stands, and the edit is kept", async () => {
    const nodes = build(3);
    for (const node of nodes) node.start();
    await settled(nodes);
    const [first, , changed] = nodes as [LabNode, LabNode, LabNode];
    await changed.stop();
    await formed(nodes.slice(0, 2));
    const before = readFileSync(changed.configFile, "utf8");
    const written = `${before}  more: { agent: dummy }\n`;
    writeFileSync(changed.configFile, written);
    const committed = `${before}  other: { agent: dummy }\n`;
    await applied(first, committed);
    changed.start();
    await settled(nodes);
    await until("the committed text is in the file", () =>
      Promise.resolve(readFileSync(changed.configFile, "utf8") === committed),
    );
    const entry = await until("the replacement is logged", async () =>
      changed.logEntries().find(({ event }) => event === "definition-replaced"),
    );
    expect(readFileSync(String(entry["keptAs"]), "utf8")).toBe(written);
    expect(entry["message"]).toContain("\n  resource more is added (ocf:paceline:dummy)");
    const report = await changed.report();
    expect(report?.resources.map(({ id }) => id).sort()).toEqual(["other", "vip", "work"]);
  });

  test("two daemons cannot share a state directory, and the second says so", async () => {
    const nodes = build(1);
    const [node] = nodes as [LabNode];
    node.start();
    await settled(nodes);
    const log = node.logTail(5);
    node.startSecond();
    await until("the second daemon has ended", () => Promise.resolve(node.secondEnded));
    expect(node.logTail(20)).toMatch(/another (paceline )?daemon|already|in use/i);
    expect(log).not.toContain("in use");
    expect((await node.status())?.["node"]).toBe("node1");
  });

  async function applied(node: LabNode, text: string): Promise<void> {
    const file = `${node.directory}/next.yaml`;
    writeFileSync(file, text);
    const { code, stderr } = await node.paceline("config", "apply", file, "--yes", "--wait");
    expect({ code, stderr }).toEqual({ code: 0, stderr: "" });
  }
});
