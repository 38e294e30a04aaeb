import { expect, test } from "vitest";
import { byLine } from "../../src/io/process/process-output.ts";

test("an event of nft monitor is recognized wherever its output is split", () => {
  const output = "delete table inet other\ndelete table inet paceline\n";
  for (let at = 0; at <= output.length; at++) {
    const lines: string[] = [];
    const listener = byLine((line) => lines.push(line));
    for (const chunk of [output.slice(0, at), output.slice(at)]) listener(Buffer.from(chunk));
    expect(lines).toEqual(["delete table inet other", "delete table inet paceline"]);
  }
});
