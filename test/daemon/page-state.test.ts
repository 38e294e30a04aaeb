import { expect, test } from "vitest";
import { type PageSource, pageState } from "../../src/daemon/web/page-state.ts";
import { sampleReport, sampleResource } from "../monitoring/sample-report.ts";

const AT = 1_800_000_000_000;
const ADDRESS = {
  ...{ id: "vip", address: "10.0.0.100", nic: undefined, onLinkOnly: false },
  ...{ needsLink: true, isManaged: true, hasCompany: false },
};
const SOURCE: PageSource = {
  ...{ self: "n2", version: "1", ageMs: 100, report: sampleReport(), timeline: [] },
  peers: [{ node: "n1", links: [{ link: 0, up: true }], roundTripMs: 2 }],
  addresses: [ADDRESS],
  places: new Map([["n1", ["10.0.0.1"]]]),
  isAnswered: true,
};

test("on top is what status has on top, and an address has its holder", () => {
  expect(pageState(SOURCE, AT)).toMatchObject({
    headline: "all is well; 2 of 2 nodes up, 1 of 1 resource running",
    isWell: true,
    nodes: [
      { name: "n1", resources: ["vip"], links: [{ address: "10.0.0.1", state: "up" }] },
      { name: "n2", resources: [] },
    ],
    resources: [{ id: "vip", label: "10.0.0.100", nodes: ["n1"], since: AT - 60_000 }],
    links: [{ from: "n2", to: "n1", roundTripMs: 2 }],
  });
});

test("an answer that is old is called so, and before the first one nothing is well", () => {
  expect(pageState({ ...SOURCE, ageMs: 60_000 }, AT)).toMatchObject({
    isWell: false,
    problems: [{ severity: "error", code: "STATUS_STALE" }],
    resources: [{ state: "Last seen: Started", tone: "unknown" }],
  });
  expect(pageState({ ...SOURCE, report: undefined }, AT)).toMatchObject({ isWell: false });
});

test("a node that is cut off does not know who holds what", () => {
  const { quorum } = sampleReport();
  const alone = sampleReport({ dc: null, quorum: { ...quorum, quorate: false, votes: 1 } });
  expect(pageState(SOURCE, AT)).toMatchObject({ seesAll: true });
  expect(pageState({ ...SOURCE, report: alone }, AT)).toMatchObject({ seesAll: false });
});

test("a resource whose state is not known is not called stopped", () => {
  const whyStopped = { code: "NO_DC" } as const;
  const row = sampleResource({ role: "Stopped", nodes: [], whyStopped, stoppedReason: "no DC" });
  const state = pageState({ ...SOURCE, report: sampleReport({ dc: null, resources: [row] }) }, AT);
  expect(state).toMatchObject({ resources: [{ id: "vip", state: "Unknown" }] });
});
