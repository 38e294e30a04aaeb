import { tmpdir } from "node:os";
import { expect, test } from "vitest";
import { loadDefinition } from "../../src/config/load-definition.ts";
import { loadComplaint } from "../../src/io/probes/capacity-probe.ts";
import { probeWithReasons } from "../../src/io/probes/check-probe.ts";
import { parseFreeSpace, shortage } from "../../src/model/definition/capacity-check.ts";

const load = (check: string) =>
  loadDefinition(
    `cluster: c\nnodes: { a: 10.0.0.1 }\nchecks: { it: { ${check}, interval: 1min, timeout: 1min } }\n`,
  );
const probe = (check: string) => probeWithReasons(load(check).definition!.checks[0]!);

test.each([`disk: ${tmpdir()}, free: 1kB`, "memory: 1 MiB", "load: 10000"])(
  "%s passes",
  async (check) => expect(await probe(check)).toEqual({ passed: [""] }),
);

test.each([
  ["disk: /, free: 99999TB", /^\/: [\d.]+ .B \(\d+%\) available, less than 99999 TB$/],
  ["disk: /no such; path", /^\/no such; path: \S/],
  ["memory: 99.999%", /available, less than 99.999%$/],
])("%s fails with a reason", async (check, reason) => {
  expect(await probe(check)).toEqual({ passed: [], complaint: expect.stringMatching(reason) });
});

test.each([
  ...["disk: var", "disk: [/, /var]", "disk: /, free: 10", "disk: /, memory: 1G"],
  ...["memory: 100%", "memory: -1G", "memory: 1G, free: 1G", "load: 0", "load: 80%", "load: ''"],
])("%s is refused", (check) => expect(load(check).definition).toBeUndefined());

test("a value that equals the limit passes", () => {
  expect(shortage(parseFreeSpace("1.5k")!, 1536, 4096)).toBeUndefined();
  expect(shortage(parseFreeSpace("25%")!, 1024, 4096)).toBeUndefined();
  expect(shortage(parseFreeSpace("25%")!, 0, 4096)).toBe("0 kB (0%) available, less than 25%");
  expect(loadComplaint(2, 8, 4)).toBeUndefined();
  expect(loadComplaint(2, 9, 4)).toBe("the load is 2.25 per processor, more than 2");
});
