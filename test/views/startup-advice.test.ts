import { expect, test } from "vitest";
import { findProblems } from "../../src/health/problems.ts";
import type { Contact } from "../../src/model/reports/status-codes.ts";
import { node, report } from "../cli/report-fixture.ts";

test.each<[Contact, number]>([
  [{ code: "NEVER", by: "node1", forMs: 3_000 }, 0],
  [{ code: "JOINING" }, 0],
  [{ code: "NEVER", by: "node1", forMs: 90_000 }, 2],
  [{ code: "SILENT", agoMs: 5_000 }, 2],
])("with contact %j, %i problems advise fence confirm", (contact, count) => {
  const { quorum, fencing } = report();
  const problems = findProblems(
    report({
      quorum: { ...quorum, quorate: false },
      fencing: { ...fencing, enabled: true },
      nodes: [
        node("node1"),
        node("node2", { state: "unclean", why: { code: "LOST", mayRun: true, contact } }),
      ],
    }),
  );
  expect(problems.filter(({ help }) => help?.includes("fence confirm"))).toHaveLength(count);
});
