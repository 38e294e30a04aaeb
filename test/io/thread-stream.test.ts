import * as fc from "fast-check";
import { expect, test, vi } from "vitest";
import { ThreadReader, ThreadWriter, threadMemory } from "../../src/io/runtime/thread-stream.ts";

test("messages arrive whole and in their order, also those larger than the memory", async () => {
  const sizes = fc.array(fc.oneof(fc.nat(100), fc.nat(300_000), fc.nat(900_000)), {
    minLength: 1,
    maxLength: 9,
  });
  await fc.assert(
    fc.property(sizes, async (lengths) => {
      const memory = threadMemory();
      let rings = 0;
      const writer = new ThreadWriter(memory, () => rings++);
      const reader = new ThreadReader(memory);
      const messages = lengths.map((length, index) => Buffer.alloc(length, index + 1));
      for (const message of messages) writer.write(message);
      const arrived: Buffer[] = [];
      await vi.waitUntil(
        () => arrived.push(...(reader.take() as Buffer[])) && arrived.length === lengths.length,
        {
          interval: 0,
          timeout: 30_000,
        },
      );
      expect(arrived.map((each, index) => each.equals(messages[index]!))).not.toContain(false);
      expect(rings).toBeGreaterThan(0);
      expect(reader.take()).toEqual([]);
    }),
    { numRuns: 15 },
  );
});

test("the reader is woken once, until it has looked", () => {
  const memory = threadMemory();
  const wake = vi.fn();
  const writer = new ThreadWriter(memory, wake);
  const reader = new ThreadReader(memory);
  writer.write("a");
  writer.write("b");
  expect(wake).toHaveBeenCalledTimes(1);
  expect(reader.take()).toEqual(["a", "b"]);
  writer.write("c");
  expect(wake).toHaveBeenCalledTimes(2);
});

test("its counters wrap around", () => {
  const memory = threadMemory();
  const counters = new Int32Array(memory, 0, 2);
  counters.fill(2 ** 31 - 100);
  const writer = new ThreadWriter(memory, () => undefined);
  const reader = new ThreadReader(memory);
  for (let i = 0; i < 20; i++) {
    writer.write({ i, text: "x".repeat(i) });
    expect(reader.take()).toEqual([{ i, text: "x".repeat(i) }]);
  }
  expect(counters[0]).toBeLessThan(0);
});

test("nobody is woken once the reader is gone", () => {
  const wake = vi.fn();
  const writer = new ThreadWriter(threadMemory(), wake);
  writer.close();
  writer.write(new Uint8Array(1_000_000));
  expect(wake).not.toHaveBeenCalled();
});
