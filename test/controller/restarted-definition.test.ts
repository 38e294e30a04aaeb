import { expect, test } from "vitest";
import { loadRaftState } from "../../src/consensus/raft-codec.ts";
import type { NodeInput, NodeOutput } from "../../src/controller/contracts/node-io.ts";
import type { NodeMachine } from "../../src/controller/node.ts";
import { newNodeMachine } from "./new-node-machine.ts";

/** A node of its own with a disk that outlives its daemon. */
class LoneNode {
  readonly #disk = new Map<string, Uint8Array>();
  #machine: NodeMachine | undefined;
  #incarnation = 0;
  #now = 0;

  /** Starts a daemon: what it says of definitions in its first second. */
  start(text: string): string[] {
    const loaded = loadRaftState(this.#disk);
    if (!loaded.ok) throw new Error(`its state is damaged: ${loaded.key}`);
    this.#incarnation += 1;
    const start = { incarnation: this.#incarnation, now: this.#now, stored: loaded.state };
    this.#machine = newNodeMachine(text, "node1", start);
    return this.runOn();
  }

  /** A second passes: what was committed is noted on the disk as well. */
  runOn(): string[] {
    const end = this.#now + 1_000;
    const outputs: NodeOutput[] = [];
    for (; this.#now < end; this.#now += 10) outputs.push(...this.#step({ kind: "tick" }));
    return this.#definitions(outputs);
  }

  apply(text: string): string[] {
    const request = { method: "config-apply", text, author: "t" } as const;
    return this.#definitions(this.#step({ kind: "request", requestId: 1, request }));
  }

  #step(first: NodeInput): NodeOutput[] {
    const all: NodeOutput[] = [];
    const inputs = [first];
    for (let input = inputs.shift(); input !== undefined; input = inputs.shift()) {
      const outputs = this.#machine?.step(this.#now, input) ?? [];
      for (const output of outputs) {
        if (output.kind !== "persist") continue;
        for (const { key, bytes } of output.writes) {
          if (bytes === undefined) this.#disk.delete(key);
          else this.#disk.set(key, bytes);
        }
        inputs.push({ kind: "stored", token: output.token });
      }
      all.push(...outputs);
    }
    return all;
  }

  #definitions(outputs: readonly NodeOutput[]): string[] {
    return outputs.flatMap((output) =>
      output.kind === "definition"
        ? [`${output.version} ${output.isCurrent ? "written" : "known"}`]
        : [],
    );
  }
}

function text(comment: string): string {
  return `cluster: alone # ${comment}
nodes: { node1: 10.0.0.1 }
messaging: { key-file: /k }
properties: { fencing-enabled: false }
resources: { r: { agent: dummy } }
`;
}

test("a node that died before it noted the newest definition as committed does not write the one before", () => {
  const node = new LoneNode();
  node.start(text("first"));
  expect(node.apply(text("second"))).toEqual(["2 written"]);
  expect(node.start(text("second"))).toEqual(["1 known", "2 written"]);
});

test("a node whose newest definition is noted as committed writes it once it leads", () => {
  const node = new LoneNode();
  node.start(text("first"));
  node.apply(text("second"));
  node.runOn();
  expect(node.start(text("edited meanwhile"))).toEqual(["2 known", "2 written"]);
});
