import { getPriority, setPriority } from "node:os";
import { expect, test } from "vitest";
import { TakeoverPriority } from "../../src/io/takeover-priority.ts";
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

test.skipIf(lacks(required("the right to raise priorities", mayGoFirst))).for([
  { losses: 0, isBystander: false, goesFirst: false },
  { losses: 1, isBystander: false, goesFirst: true },
  { losses: 1, isBystander: true, goesFirst: false },
  { losses: 2, isBystander: true, goesFirst: true },
])(
  "with $losses losses the main thread goes first: $goesFirst (bystander: $isBystander)",
  ({ losses, isBystander, goesFirst }) => {
    const before = getPriority(process.pid);
    const loans: string[] = [];
    const lender = { borrow: (loan: string) => loans.push(loan), close() {} };
    const priority = new TakeoverPriority(lender, () => false);
    priority.lost(losses, isBystander);
    const meanwhile = getPriority(process.pid);
    priority.close();
    expect(loans).toEqual(goesFirst ? ["behind"] : []);
    expect([meanwhile, getPriority(process.pid)]).toEqual([goesFirst ? -20 : before, before]);
  },
);
