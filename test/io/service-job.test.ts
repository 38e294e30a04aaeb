import { expect, test } from "vitest";
import { hasRestart, unitIn } from "../../src/io/host/service-job.ts";

test.each([
  ["0::/system.slice/paceline.service\n", "paceline.service"],
  ["12:pids:/\n1:name=systemd:/system.slice/paceline.service\n", "paceline.service"],
  ["0::/user.slice/user-0.slice/session-1.scope\n", undefined],
])("the unit of a control group: %j", (cgroup, unit) => {
  expect(unitIn(cgroup)).toBe(unit);
});

test.each([
  ["7741 paceline.service restart running\n", true],
  ["7741 paceline.service stop running\n", false],
  [" 12 nginx.service restart waiting\n 13 paceline.service stop waiting\n", false],
  ["", false],
])("the job %j", (jobs, isRestart) => {
  expect(hasRestart(jobs, "paceline.service")).toBe(isRestart);
});
