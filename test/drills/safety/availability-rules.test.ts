import { describe, expect, test } from "vitest";
import { SeededRandom } from "../../../src/core/random.ts";
import { LASTING_KINDS } from "../drill-kinds.ts";
import { promiseFor } from "./availability-promise.ts";
import { findExcessFencing, findUnavailability, type Phase } from "./availability-rules.ts";
import { brokenLinks, drawLastingFault, EVENTS, LINK_FAULT_NAMES } from "./lasting-rounds.ts";
import { parseLedger, runsIn } from "./ledger.ts";

/** The fault strikes after 10 s, the bound ends after 30 s, and the phase after 42 s. */
const phase = (service: Phase["service"]): Phase => ({
  service,
  boundMs: 20_000,
  from: 10_000,
  to: 42_000,
});

/** Makes a ledger from words such as `node1:0-12`: one writer on that node, from second 0 to second 12. */
function runs(text: string) {
  const lines = [...text.matchAll(/(\w+):(\d+)-(\d+)/g)].map(
    ([, node, from, to], pid) => `${from}.000 ${node} ${pid}\n${to}.000 ${node} ${pid}\n`,
  );
  return runsIn(parseLedger(lines.join("")));
}

describe("a service during a fault", () => {
  test.each([
    ["continues", "node1:0-42"],
    ["continues", "node2:0-3 node1:4-42"],
    ["resumes", "node1:0-12 node2:30-42"],
    ["may-wait", "node1:0-12"],
  ] as const)("that %s may run as %s", (service, ledger) => {
    expect(findUnavailability(phase(service), runs(ledger))).toBeUndefined();
  });

  test.each([
    ["resumes", "node1:0-12", "does not run after 32000 ms"],
    ["resumes", "node1:0-12 node2:15-35", "does not run after 32000 ms"],
    ["resumes", "node1:0-12 node2:31-42", "resumed too late, on node2 after 21000 ms"],
    [
      "resumes",
      "node1:0-12 node2:15-18 node1:19-42",
      "resumed on node2 after 5000 ms, and again on node1 after 9000 ms",
    ],
    ["continues", "node1:0-12", "does not run after 32000 ms"],
    [
      "continues",
      "node1:0-12 node1:13-42",
      "was started on node1 after 3000 ms, although the node that served had quorum",
    ],
  ] as const)("that %s must not run as %s", (service, ledger, expected) => {
    expect(findUnavailability(phase(service), runs(ledger))).toBe(expected);
  });
});

describe("fencing during a fault", () => {
  const loss = (node: string, seconds: number) => ({ node, at: 1_000 * seconds });

  test("each node may lose power once within the bound, or in an earlier phase", () => {
    expect(
      findExcessFencing(phase("resumes"), [loss("node1", 5), loss("node2", 30)]),
    ).toBeUndefined();
  });

  test("no node may lose power after the bound", () => {
    expect(findExcessFencing(phase("resumes"), [loss("node1", 31)])).toBe(
      "node1 lost power after 21000 ms",
    );
  });

  test("no node may lose power twice, even if no service is promised", () => {
    expect(findExcessFencing(phase("may-wait"), [loss("node1", 5), loss("node1", 15)])).toBe(
      "node1 lost power 2 times",
    );
  });
});

test.each([
  ["lasting-witness", "node1>node2", "node1", "continues", 20_000],
  ["lasting-witness", "node1>node2 node3>node1", "node1", "resumes", 20_000],
  ["lasting-witness", "node1>node2", undefined, "resumes", 40_000],
  ["lasting-three", "node1>node2 node2>node3 node3>node1", "node1", "may-wait", 20_000],
  ["lasting-watchdog", "node1>node2 node1>node3", "node1", "resumes", 30_000],
  ["lasting-two", "node1>node2", "node2", "continues", 20_000],
  ["lasting-two", "node1>node2", undefined, "may-wait", 40_000],
])(
  "the promise in %s with %s broken and the holder %s is %s",
  (name, links, holder, service, boundMs) => {
    const kind = LASTING_KINDS.find((each) => each.name === name)!;
    const broken = links.split(" ").map((link) => link.split(">") as [string, string]);
    expect(promiseFor(kind, broken, holder)).toEqual({ service, boundMs });
  },
);

test("every link fault is drawn with every event", () => {
  const random = new SeededRandom(1);
  const faults = Array.from({ length: 200 }, () => drawLastingFault(LASTING_KINDS[0]!, random));
  const pairs = new Set(faults.map(({ name, event }) => `${name} ${event}`));
  expect(pairs.size).toBe(LINK_FAULT_NAMES.length * EVENTS.length);
});

test.each([
  ["broken-link", /^a>(.) \1>a$/],
  ["one-way-out", /^a>[bc]$/],
  ["one-way-in", /^[bc]>a$/],
  ["isolation", /^a>b b>a a>c c>a$/],
] as const)("%s breaks the links that it names", (name, expected) => {
  const links = brokenLinks(name, "a", ["a", "b", "c"], new SeededRandom(1));
  expect(links.map((link) => link.join(">")).join(" ")).toMatch(expected);
});
