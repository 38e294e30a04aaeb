import { expect, test } from "vitest";
import { checkDrbdSettings } from "../../src/drbd/drbd-settings.ts";
import { DUMP } from "./drbd-samples.ts";

const HOST = { canRun: (program: string) => !program.includes("missing"), survivesLoss: true };
const OWN = '"paceline drbd fence-peer"';

test.each([
  OWN,
  '"/usr/local/bin/paceline --run-dir /run/p drbd fence-peer"',
  '"LC_ALL=C exec paceline drbd fence-peer >>/var/log/handler 2>&1"',
])("the handler %s is accepted", (handler) => {
  expect(checkDrbdSettings(DUMP.replace(OWN, handler), HOST)).toEqual({
    usesOwnHandler: true,
    faults: [],
  });
});

test.each([
  [OWN, "/usr/lib/drbd/crm-fence-peer.sh", /another cluster manager/, true],
  [OWN, '"/usr/lib/drbd/crm-fence-peer.9.sh --timeout 30"', /another cluster manager/, true],
  [OWN, "/usr/lib/drbd/stonith_admin-fence-peer.sh", /another cluster manager/, true],
  [OWN, '"/missing/paceline drbd fence-peer"', /cannot run/, true],
  [OWN, '"paceline drbd fence-peer && exit 7"', /exit code/, true],
  [OWN, '"paceline drbd fence-peer | logger"', /exit code/, true],
  [OWN, '"paceline drbd unfence-peer"', /not a fence-peer handler/, true],
  [OWN, '"paceline fence reboot $DRBD_PEERS --yes --unless-off && exit 7"', /healthy peer/, false],
  [/ fence-peer .*/, "", /no fence-peer handler/, true],
  ["resource-and-stonith", "resource-only", /confirms writes/, false],
  [/ fenc.*/g, "", /dont-care/, false],
  [/^/, "common {\n    net {\n        protocol A;\n    }\n}\n", /protocol A/, false],
])("replacing %s with %j is reported", (from, to, message, preventsFailover) => {
  const { faults } = checkDrbdSettings(DUMP.replace(from, to), HOST);
  expect(faults).toMatchObject([{ message: expect.stringMatching(message), preventsFailover }]);
});

test("a resource's setting overrides the common one", () => {
  const common = "common {\n    disk {\n        fencing resource-only;\n    }\n}\n";
  expect(checkDrbdSettings(common + DUMP, HOST).faults).toEqual([]);
});

test("the handler cannot work if the survivor has no quorum", () => {
  expect(checkDrbdSettings(DUMP, { ...HOST, survivesLoss: false }).faults[0]?.message).toContain(
    "needs quorum",
  );
});

test("a promotion score for Consistent copies is reported", () => {
  expect(checkDrbdSettings(DUMP, { ...HOST, promotesConsistent: true }).faults).toMatchObject([
    { code: "DRBD_SCORE", preventsFailover: false },
  ]);
});
