import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { AgentCommand } from "../../src/model/agents/operation.ts";
import { NodePair } from "./node-pair.ts";

const NAMES = ["a", "b", "c", "d"];
const VALUES = ["v0", "v1", "v2", "v3", "v4"];

/** Which name stands for what changes from definition to definition, and how they belong together. */
const definitions = fc.record({
  names: fc.shuffledSubarray(NAMES, { minLength: 1 }),
  values: fc.shuffledSubarray(VALUES, { minLength: NAMES.length }),
  others: fc.subarray(NAMES, { maxLength: 1 }),
  shape: fc.constantFrom("single", "group", "clone", "cloned group"),
});
type Drawn = typeof definitions extends fc.Arbitrary<infer T> ? T : never;

/** Things that run: `dummy v0`, each with the number of nodes that it is to run on. */
function thingsOf({ names, values, others, shape }: Drawn): [string, number][] {
  const twice = shape === "clone" ? 1 : shape === "cloned group" ? 2 : 0;
  return names.map((name, i) => {
    const agent = others.includes(name) ? "stateful" : "dummy";
    return [`${agent} ${values[i]}`, i < twice ? 2 : 1];
  });
}

function textOf(drawn: Drawn): string {
  const lines = thingsOf(drawn).map(([thing], i) => {
    const [agent, value] = thing.split(" ");
    return `${drawn.names[i]}: { agent: ${agent}, params: { value: ${value} } }`;
  });
  const [first, second = first] = drawn.names;
  if (drawn.shape.includes("group")) {
    lines.push(`g: { group: [${[...new Set([first, second])].join(", ")}] }`);
  }
  if (drawn.shape.includes("clone")) {
    lines.push(`s: { clone: ${drawn.shape === "clone" ? first : "g"} }`);
  }
  return `cluster: two
nodes: { node1: 10.0.0.1, node2: 10.0.0.2 }
properties: { fencing-enabled: false, no-quorum-policy: ignore }
resources:
${lines.map((line) => `  ${line}\n`).join("")}`;
}

/** Two nodes with a world of their own: agents find, start and end what their parameters name. */
class World {
  readonly running = new Set<string>();
  /** `stop`, or `start node1`: these fail. */
  readonly broken = new Set<string>();
  readonly pair: NodePair;

  constructor(text: string) {
    this.pair = new NodePair(text, undefined, this.#act);
  }

  readonly #act = (node: string, { action, agent, params }: AgentCommand): number => {
    const thing = `${agent.type} ${params["value"]} ${node}`;
    if (action === "monitor") return this.running.has(thing) ? 0 : 7;
    if (action !== "start" && action !== "stop") return 0;
    if (this.broken.has(action) || this.broken.has(`${action} ${node}`)) return 1;
    if (action === "start") this.running.add(thing);
    else this.running.delete(thing);
    return 0;
  };

  apply(text: string): void {
    this.pair.ask("node1", { method: "config-apply", text, author: "x" });
  }

  /** As `thingsOf` says it. */
  things(): [string, number][] {
    const counts = new Map<string, number>();
    for (const each of this.running) {
      const thing = each.slice(0, each.lastIndexOf(" "));
      counts.set(thing, (counts.get(thing) ?? 0) + 1);
    }
    return [...counts];
  }
}

const steps = fc.record({
  definition: fc.option(definitions),
  broken: fc.subarray(["start", "stop", "stop node1", "stop node2"], { maxLength: 1 }),
  pauseMs: fc.constantFrom(20, 300, 3_000, 12_000),
});

test("whatever was changed while agents failed: once they work, just what is defined runs", async () => {
  const property = fc.property(definitions, fc.array(steps, { maxLength: 6 }), (first, changes) => {
    const world = new World(textOf(first));
    world.pair.runFor(3_000, 50);
    let last = first;
    for (const { definition, broken, pauseMs } of changes) {
      world.broken.clear();
      for (const each of broken) world.broken.add(each);
      if (definition !== null) {
        last = definition;
        world.apply(textOf(definition));
      }
      world.pair.runFor(pauseMs, 50);
    }
    world.broken.clear();
    world.pair.runFor(75_000, 100);
    expect(world.things().sort()).toEqual(thingsOf(last).sort());
  });
  await fc.assert(property, { numRuns: 20 });
}, 120_000);
