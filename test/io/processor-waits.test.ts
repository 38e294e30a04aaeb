import { expect, test } from "vitest";
import { ProcessorWaits } from "../../src/io/processor-waits.ts";

function sharesOf(...files: (string | Error)[]): number[] {
  let file: string | Error = "";
  const waits = new ProcessorWaits(() => {
    if (file instanceof Error) throw file;
    return file;
  });
  return files.map((each, i) => {
    file = each;
    return waits.share(i * 1_000);
  });
}

test("only the time on a run queue counts, not that on a processor", () => {
  expect(
    sharesOf("5 7000000000 1\n", "900000005 7000000000 2\n", "900000005 7750000000 3\n"),
  ).toEqual([0, 0, 0.75]);
});

test("a kernel that does not count it has no waits", () => {
  expect(sharesOf(new Error("ENOENT"), new Error("ENOENT"), "", "1 2000000000 3\n")).toEqual([
    0, 0, 0, 0,
  ]);
});
