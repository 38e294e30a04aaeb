import { pathToFileURL } from "node:url";
import { expect, test } from "vitest";
import { SeededRandom } from "../../src/core/random.ts";
import { MessagingMachine } from "../../src/messaging/messaging-machine.ts";
import { MessagingNet } from "../messaging/messaging-net.ts";
import { lacks } from "../support/prerequisites.ts";
import { GIT_HISTORY, RELEASE_0_4 } from "../support/released-build.ts";

const SEEDS = Number(process.env["PACELINE_SEEDS"] ?? 20);

/** The events of a cluster of 2 to 5 nodes under random faults, with times rounded to microseconds. */
function eventsOf(Machine: typeof MessagingMachine, seed: number): string[] {
  const random = new SeededRandom(seed);
  const pick = <T>(...items: T[]): T => items[random.below(items.length)]!;
  const nodes = [..."abcde".slice(0, 2 + (seed % 4))];
  const net = new MessagingNet({
    ...{ Machine, seed, nodes, links: pick(1, 2), intervalMs: pick(40, 100, 300) },
    ...{ loss: pick(0, 0, 0.1), transport: pick("multicast", "unicast") },
  });
  const start = (node: string) => net.start(node, { waitsForHosts: "all", stallFloorMs: 300 });
  nodes.forEach(start);
  net.answeringHosts.add("a");
  for (let round = 0; round < 8; round++) {
    net.run(500 + random.below(1_000)).heal();
    const node = pick(...nodes);
    const advertIntervalMs = pick(50, 200);
    pick(
      () => net.isolate(node),
      () => net.cut(node, pick(...nodes)),
      () => net.pause(node, random.below(500)),
      () => net.jitterTicks(node, random.below(20)),
      () => net.post(node, { kind: "configure", config: net.config(node, { advertIntervalMs }) }),
      () => start(node),
    )();
  }
  const rounded = (_: string, value: unknown) =>
    typeof value === "number" ? value.toFixed(3) : value;
  return net.events.map((event) => JSON.stringify(event, rounded));
}

test.skipIf(lacks(GIT_HISTORY)).each(Array.from({ length: SEEDS }, (_, i) => i + 1))(
  "small clusters see the same events as with release 0.4: seed %i",
  async (seed) => {
    const file = pathToFileURL(`${RELEASE_0_4.directory}/dist/messaging/messaging-machine.js`);
    const earlier = await import(/* @vite-ignore */ file.href);
    expect(eventsOf(MessagingMachine, seed)).toEqual(eventsOf(earlier.MessagingMachine, seed));
  },
);
