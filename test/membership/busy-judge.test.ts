import { expect, test } from "vitest";
import type { PeerEvent } from "../../src/model/cluster/peer.ts";
import { ViewLab } from "./view-lab.ts";

function formed(): ViewLab {
  const lab = new ViewLab([..."abcde"].map((name) => ({ name, votes: 1 })));
  for (const { name } of lab.nodes) lab.up(name);
  lab.run(2_000);
  lab.log.length = 0;
  return lab;
}

test.each([
  [10, []],
  [600, ["c"]],
])("a node that reads its reports late judges a cut by how long it was: %i ms", (ms, evicted) => {
  const lab = formed();
  const begin = lab.now;
  const tell = (node: string, hears: string, at: number) => {
    const { incarnation, advert } = lab.node(node);
    lab.now += 1_000;
    lab.input("a", {
      kind: "peer",
      event: { kind: "peer-advert", node, incarnation, advert, hears: [...hears], at },
    });
  };
  tell("b", "ade", begin);
  tell("d", "abce", begin + ms);
  tell("b", "acde", begin + ms);
  expect(lab.node("a").machine?.view?.evicted).toEqual(evicted);
});

test("the loss of a node gives the others no new word to advertise", () => {
  const lab = formed();
  const words = () => lab.nodes.map(({ advert }) => advert.viewId).join();
  const said = new Set([words()]);
  lab.down("a");
  for (let i = 0; i < 200; i++) {
    lab.run(10);
    said.add(words());
  }
  expect(lab.log).toContain("e: lost a (silent)");
  expect(said.size).toBe(1);
});

test("while a newcomer waits to get in, its words change no view, and a loss changes it at once", () => {
  const lab = formed();
  lab.down("e");
  lab.run(2_000);
  const members = () => lab.node("a").machine?.view?.members.join("");
  const { advert } = lab.node("b");
  const at = lab.now;
  const tell = (event: PeerEvent) => lab.input("a", { kind: "peer", event });
  tell({ kind: "peer-up", node: "e", incarnation: 2, advert, at });
  tell({ kind: "peer-advert", node: "e", incarnation: 2, advert, hears: [..."abc"], at });
  for (const node of "bc")
    tell({ kind: "peer-advert", node, incarnation: 1, advert, hears: [..."abcde"], at });
  expect(members()).toBe("abcd");
  tell({ kind: "peer-down", node: "d", incarnation: 1, reason: "silent", lastHeard: at, at });
  expect(members()).toBe("abc");
  lab.now += 20;
  lab.input("a", { kind: "tick" });
  expect(members()).toBe("abce");
});

test("nodes that came together join together, though their reports are read late", () => {
  const lab = formed();
  for (const name of "cde") lab.down(name);
  lab.run(2_000);
  const members = () => lab.node("a").machine?.view?.members.join("");
  const { advert } = lab.node("b");
  const at = lab.now;
  const hears = [..."abcde"];
  const event = { kind: "peer-advert", node: "b", incarnation: 1, advert, hears, at } as const;
  lab.input("a", { kind: "peer", event });
  for (const node of "cde") {
    const said = { node, incarnation: 2, advert, at };
    lab.input("a", { kind: "peer", event: { kind: "peer-up", ...said } });
    lab.now += 100;
    lab.input("a", { kind: "peer", event: { kind: "peer-advert", hears, ...said } });
    expect(members()).toBe("ab");
  }
  lab.input("a", { kind: "tick" });
  expect(members()).toBe("abcde");
});
