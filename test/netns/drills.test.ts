import { describe, expect, test } from "vitest";
import { runDrill } from "../drills/drill.ts";
import { showEvidence } from "../drills/drill-evidence.ts";
import { DRILL_KINDS } from "../drills/drill-kinds.ts";
import { BRIDGE_FILTER, IPMI, lacks, NAMESPACES } from "../support/prerequisites.ts";

/** A few rounds of a few kinds; `npm run drills` runs as many as wanted of all. */
const KINDS = ["three-stop", "two-fenced", "five-fenced", "three-services"];
const ROUNDS = 2;
const SEED = 11;

/** Its first round splits two nodes for 2.4 s. */
const SPLIT_SEED = 12;

describe.skipIf(lacks(NAMESPACES, BRIDGE_FILTER, IPMI))(
  "drills with real daemons",
  { timeout: 180_000 },
  () => {
    const kinds = DRILL_KINDS.filter((kind) => KINDS.includes(kind.name));
    test.each(kinds)(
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
  },
);
