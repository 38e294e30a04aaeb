import { expect } from "vitest";
import type { ControlReply, ControlRequest, FenceReport } from "../../src/model/reports/control.ts";
import type { SimulatedCluster } from "./simulated-cluster.ts";
import { asked, dcOf } from "./small-cluster.ts";

type Action = Extract<ControlRequest, { method: "fence" }>["action"];

/** Types a fence command on a node. The returned function waits for its report; an error code becomes the outcome. */
export function typeFence(cluster: SimulatedCluster, on: string, action: Action, target: string) {
  let reply: ControlReply | undefined;
  cluster.host(on).request({ method: "fence", action, target, author: "jo" }, (answer) => {
    reply = answer;
  });
  return (): { outcome: string; detail?: string } => {
    cluster.runUntil(() => reply !== undefined, 200_000, 10);
    return reply?.ok ? (reply.result as FenceReport) : { outcome: reply?.code ?? "no reply" };
  };
}

/** Applies an edited definition, and lets the cluster settle. */
export function redefine(cluster: SimulatedCluster, edit: (text: string) => string): void {
  const text = edit(cluster.observe(dcOf(cluster))!.cib!.definition!.text);
  expect(asked(cluster, { method: "config-apply", text, author: "jo" })).toMatchObject({
    ok: true,
  });
  cluster.runFor(3_000);
}

/** Gives options to the power controller of a node. */
export function withOptions(target: string, options: string) {
  return (text: string) => text.replace(`targets: [${target}],`, `$& options: { ${options} },`);
}

/** The power cuts so far, as "CALLER>TARGET". */
export function cutsOf({ power }: SimulatedCluster): string[] {
  return power.cuts.map(({ by, target }) => `${by}>${target}`);
}
