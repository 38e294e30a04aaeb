import { describe, expect, test } from "vitest";
import { runDrill } from "../drills/drill.ts";
import { showEvidence } from "../drills/drill-evidence.ts";
import { DRILL_KINDS } from "../drills/drill-kinds.ts";
import { haveIpmi } from "../support/ipmi-sim.ts";
import { canMakeNamespaces } from "../support/lab-commands.ts";
import { canFilterBridges } from "../support/lab-switch.ts";

const usable = canMakeNamespaces() && canFilterBridges();
if (!usable) console.warn("skipped: drills (need namespaces and nftables)");
if (!haveIpmi()) console.warn("skipped: drills with fencing (need ipmitool, ipmi_sim)");

/** A few rounds of a few kinds; `npm run drills` runs as many as wanted of all. */
const KINDS = ["three-stop", "two-fenced", "five-fenced", "three-services"];
const ROUNDS = 2;
const SEED = 11;

/** Its first round splits two nodes for 2.4 s. */
const SPLIT_SEED = 12;

describe.skipIf(!usable)("drills with real daemons", { timeout: 180_000, retry: 0 }, () => {
  const kinds = DRILL_KINDS.filter((kind) => KINDS.includes(kind.name));
  test.each(kinds.filter((kind) => !kind.fenced || haveIpmi()))(
    "$name: never two owners, and served again once the fault is over",
    async (kind) => {
      const result = await runDrill({ kind, seed: SEED, rounds: ROUNDS });
      expect(result.problems, showEvidence(result.evidence)).toEqual([]);
      expect(result.rounds).toHaveLength(ROUNDS);
    },
  );

  test("two owners are reported, with what the daemons and the service wrote down", async () => {
    const kind = { name: "careless", nodes: 2, noQuorumPolicy: "ignore", fenced: false } as const;
    const { problems, evidence } = await runDrill({ kind, seed: SPLIT_SEED, rounds: 1 });
    expect(problems[0]).toMatch(/the address was up on node. and node. for/);
    expect(evidence["node2.log"]).toContain('"event":"member-lost"');
    expect(evidence["address"]).toContain('"node":"node2"');
    expect(showEvidence(evidence)).toMatch(/--- holder-journal\n[^-]* TWICE\n/);
  });
});
