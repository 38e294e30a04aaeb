import { join } from "node:path";
import { type ScenarioCommand, testScenarios } from "../support/scenario-file.ts";
import { MessagingNet } from "./messaging-net.ts";

/** Runs the commands of test/scenarios/detector. Node `a` is the observer. */
class DetectorScenario {
  #net = new MessagingNet({ nodes: [] });

  run({ name, args, options }: ScenarioCommand): string[] {
    const [first = "", second = ""] = args;
    const net = this.#net;
    const commands: Record<string, () => unknown> = {
      start: () => this.#start(args, options),
      crash: () => net.crash(first),
      restart: () => net.start(first),
      leave: () => net.post(first, { kind: "leave" }),
      cut: () => net.cut(first, second),
      isolate: () => net.isolate(first),
      pause: () => net.pause(first, Number(second)),
      "block-main": () => net.blockMain(first, true),
      "drop-multicast-to": () => net.deafToGroup.add(first),
      "host-answers": () => net.answeringHosts.add(first),
    };
    if (name === "run") return this.#observe(Number(first), second === "frames");
    commands[name]!();
    return [];
  }

  #start(nodes: readonly string[], options: ScenarioCommand["options"]): void {
    const numbers = Object.fromEntries([...options].map(([key, value]) => [key, Number(value)]));
    const net = new MessagingNet({ nodes, jitterMs: 0, ...numbers });
    for (const node of nodes) net.start(node, { waitsForHosts: "all", stallFloorMs: 300 });
    for (const node of nodes) net.jitterTicks(node, numbers["lateMs"] ?? 0);
    this.#net = net.run(numbers["forMs"] ?? 4_030);
  }

  #observe(ms: number, showsFrames: boolean): string[] {
    const net = this.#net;
    const begin = net.now;
    const sent = new Map<string, number[]>();
    net.events.length = 0;
    net.wiretap = ({ from, link }, to) => {
      if (!showsFrames || from.address !== net.addressOf(0, link)) return;
      const way = `${to === "group" ? "all" : " abcdef"[Number(to.at(-1))]} on link ${link}`;
      sent.set(way, [...(sent.get(way) ?? []), Math.round(net.now - begin)]);
    };
    const verdicts = net
      .run(ms)
      .told("peer-down", "a")
      .map(({ node, reason, at, lastHeard }) => {
        return `${node} is down (${reason}) at ${Math.round(at - begin)}, ${Math.round(at - lastHeard)} ms after its last frame`;
      });
    const frames = [...sent].map(([way, times]) => `a sends to ${way} at ${times.join(" ")}`);
    return [...frames, ...(verdicts.length > 0 ? verdicts : ["no verdict"])];
  }
}

testScenarios(join(import.meta.dirname, "../scenarios/detector"), () => {
  const scenario = new DetectorScenario();
  return (command) => scenario.run(command);
});
