import { expect, test } from "vitest";
import { runLinkCampaign, selectCases } from "./link-campaign.ts";

/** Each part takes about a minute. */
const PARTS = 100;

/** Registers every other part of the enumeration, so that two files share the work. */
export function testHalfOfCases(first: 1 | 2): void {
  const parts = Array.from({ length: PARTS / 2 }, (_, index) => `${first + 2 * index}/${PARTS}`);
  test.each(parts)("availability under broken links, part %s", { timeout: 900_000 }, (part) => {
    const lines: string[] = [];
    const failed = runLinkCampaign(selectCases(part, 0), (line) => lines.push(line));
    expect(failed, lines.join("\n")).toBe(0);
  });
}
