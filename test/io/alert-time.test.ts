import { afterEach, beforeEach, expect, test } from "vitest";
import { alertTime } from "../../src/io/alerts/alert-time.ts";

const AT = Date.UTC(2026, 6, 4, 1, 2, 3) + 45.678;
let zone: string | undefined;

beforeEach(() => {
  zone = process.env["TZ"];
  process.env["TZ"] = "Europe/Vienna";
});
afterEach(() => {
  if (zone === undefined) delete process.env["TZ"];
  else process.env["TZ"] = zone;
});

test.each([
  [undefined, "03:02:03.045678"],
  ["%F %T %z", "2026-07-04 03:02:03 +0200"],
  ["%H%M.%01N %03N %6N %N", "0302.0 045 045678 045678000"],
  ["%a %b %e %Y, day %j, %I:%M %p", "Sat Jul  4 2026, day 185, 03:02 AM"],
  ["%s %% %Q", "1783126923 % %Q"],
])("%s", (format, expected) => {
  expect(alertTime(AT, format)).toBe(expected);
});
