import { pino } from "pino";
import { expect, onTestFinished, test, vi } from "vitest";
import { loadDefinition } from "../../src/config/load-definition.ts";
import { rehearseSoon } from "../../src/daemon/warmup-schedule.ts";
import { plan } from "../../src/policy/make-plan.ts";

function definitionOf(count: number) {
  const nodes = Array.from({ length: count }, (_, i) => `n${i}: 10.0.0.${i + 1}`);
  return loadDefinition(`cluster: rehearsed
nodes: { ${nodes.join(", ")} }
resources:
  vip: { agent: vip, params: { ip: 10.0.0.100/24 } }
`).definition!;
}

test.each([
  { nodes: 12, getsOrders: true, isPlayed: true },
  { nodes: 12, getsOrders: false, isPlayed: false },
  { nodes: 3, getsOrders: true, isPlayed: false },
])(
  "on a busy machine, among $nodes nodes, with standing orders: $getsOrders, a loss is rehearsed early: $isPlayed",
  ({ nodes, getsOrders, isPlayed }) => {
    vi.useFakeTimers({ toFake: ["setTimeout", "Date"], now: 0 });
    const clock = vi.spyOn(performance, "now").mockImplementation(() => Date.now());
    onTestFinished(() => {
      clock.mockRestore();
      vi.useRealTimers();
    });
    const planner = vi.fn(plan);
    const timing = {
      workedAt: () => 0,
      isSuccessor: () => getsOrders && Date.now() > 30_000,
      load: () => 10,
    };
    rehearseSoon({ definition: definitionOf(nodes), planner }, timing, pino({ enabled: false }));
    vi.advanceTimersByTime(30_000);
    expect(planner).not.toHaveBeenCalled();
    vi.advanceTimersByTime(6_000);
    expect(planner.mock.calls.length > 0).toBe(isPlayed);
  },
);
