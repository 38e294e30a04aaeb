import { expect, test } from "vitest";
import type { ControlReply } from "../../src/model/reports/control.ts";
import { clusterAtHome, smallDefinition } from "./small-cluster.ts";

test("with two of three gone for good, confirming them answers at once, and its hint leads out", () => {
  const cluster = clusterAtHome();
  const [left, ...gone] = cluster.hosts;
  for (const host of gone) host.powerOff();
  cluster.runFor(5_000);
  const replies: ControlReply[] = [];
  for (const { name: target } of gone) {
    const request = { method: "fence", action: "confirm", target, author: "ann" } as const;
    left!.request(request, (reply) => replies.push(reply));
  }
  cluster.runFor(100);
  const hint = expect.stringContaining("recreate the cluster");
  const refusal = { ok: false, code: "NOT_QUORATE", hint };
  expect(replies).toEqual([expect.objectContaining(refusal), expect.objectContaining(refusal)]);

  left!.crashDaemon();
  left!.loseDisk();
  cluster.foundAnew();
  const resources = "  r1: { agent: dummy }\n";
  left!.definitionText = smallDefinition([left!.name], { resources, fencing: "" });
  left!.startDaemon();
  const isServing = () =>
    cluster.observe(left!)?.quorate === true && left!.world.active().has("r1");
  expect(cluster.runUntil(isServing, 10_000)).toBe(true);
});
