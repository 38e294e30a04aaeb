import { expect, test } from "vitest";
import { previewChange } from "../../src/daemon/web/page-answers.ts";
import { PageQueries } from "../../src/daemon/web/page-queries.ts";
import type { StatusReport } from "../../src/model/reports/status-report.ts";
import { sampleReport } from "../monitoring/sample-report.ts";

test("a DC that can't foretell anything is not asked, and the page says what helps", async () => {
  const asked: unknown[] = [];
  const report = sampleReport();
  const [first, ...others] = report.nodes;
  const ask = (features: NonNullable<StatusReport["nodes"][number]["features"]> | undefined) => {
    const { features: _, ...node } = first!;
    const dc = { ...node, ...(features && { features }) };
    const status = { ...report, dc: dc.name, nodes: [dc, ...others] };
    const answer = async (request: unknown) => {
      asked.push(request);
      return {
        ok: true,
        result: { changes: [], quorate: true, phases: [], unmeasured: [] },
      } as const;
    };
    return previewChange(new PageQueries(), answer, status, { lost: "n2" });
  };
  expect(await ask(undefined)).toMatchObject({
    status: 409,
    body: { problem: expect.stringContaining("earlier release"), hint: expect.any(String) },
  });
  expect(asked).toEqual([]);
  expect(await ask(["what-if"])).toMatchObject({ status: 200 });
  expect(asked).toEqual([{ method: "what-if", lost: "n2" }]);
});
