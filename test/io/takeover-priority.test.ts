import { getPriority, setPriority } from "node:os";
import { expect, test } from "vitest";
import { TakeoverPriority } from "../../src/io/runtime/takeover-priority.ts";
import { lacks, required } from "../support/prerequisites.ts";

/** It takes CAP_SYS_NICE (setpriority(2)), which not every root has. */
function mayGoFirst(): boolean {
  const before = getPriority(process.pid);
  try {
    setPriority(process.pid, before - 1);
    setPriority(process.pid, before);
    return before > -20;
  } catch {
    return false;
  }
}

test.skipIf(lacks(required("the right to raise priorities", mayGoFirst)))(
  "the main thread goes first when a peer is down",
  () => {
    const before = getPriority(process.pid);
    let loans = 0;
    const priority = new TakeoverPriority({ borrow: () => loans++, close() {} });
    priority.peerDown();
    const meanwhile = getPriority(process.pid);
    priority.close();
    expect([loans, meanwhile, getPriority(process.pid)]).toEqual([1, -20, before]);
  },
);
