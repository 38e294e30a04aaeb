import { describe, expect, onTestFinished, test } from "vitest";
import { until } from "../../src/tools/lab/lab-commands.ts";
import { GraceLab, type GraceLabSetup } from "../support/grace-lab.ts";
import { BRIDGE_FILTER, IPMI, lacks, NAMESPACES } from "../support/prerequisites.ts";

async function started(setup: GraceLabSetup): Promise<GraceLab> {
  const lab = new GraceLab(setup);
  onTestFinished(() => lab.close());
  await lab.startAll();
  await lab.settled();
  return lab;
}

// test/stress/long-interruptions.test.ts has all cluster sizes, and durations close to the deadline.
describe.skipIf(lacks(NAMESPACES, BRIDGE_FILTER, IPMI))(
  "the grace period",
  { timeout: 120_000 },
  () => {
    test("with fencing, a node is spared until its BMC says that it is off", async () => {
      const lab = await started({ nodes: 3, isFenced: true });
      await lab.ridesOut([1_000]);
      const victim = await lab.dc();
      const others = lab.nodes.filter((node) => node !== victim);
      await expect
        .poll(async () => (await victim.paceline("history")).stdout)
        .toMatch(/node\d rode out an interruption/);

      await lab.losePower(victim);
      await until("another node has its address", async () => {
        const found = others.map((node) => node.hasAddress(`10.77.0.${100 + victim.index}`));
        return (await Promise.all(found)).includes(true);
      });
      expect(others.flatMap((node) => node.logEntries())).toContainEqual(
        expect.objectContaining({ event: "grace-over", isOff: true }),
      );
    });

    test("without fencing, a node that stays away stops its group before another starts it", async () => {
      const lab = await started({ nodes: 3, isFenced: false });
      await lab.ridesOut([1_000]);
      const [victim, ...others] = lab.nodes;
      const since = new Date().toISOString();
      const timeOf = (nodes: typeof others, pattern: RegExp) =>
        until(String(pattern), async () => {
          const entries = nodes.flatMap((node) => node.logEntries());
          return entries.find(({ time, message }) => time > since && pattern.test(message))?.time;
        }).then(Date.parse);

      lab.lab.setCable(victim!, false, 0);
      const stoppedAt = await timeOf([victim!], /^app1 stopped/);
      expect(await timeOf(others, /^app1 started/)).toBeGreaterThan(stoppedAt);
    });
  },
);
