import { expect, test } from "vitest";
import { type CheckedLink, findingsOf } from "../../src/cli/node/network-findings.ts";
import type { Attempt } from "../../src/io/transport/network-trial.ts";

const NONE: Attempt = { isBack: false, isUnreadable: false };
const HEARD = { node: "node2", offsetMs: 3, knows: true };
const WELL: Attempt = { heard: HEARD, isBack: true, isUnreadable: false };
const AROUND = { self: "node1", maxDatagram: 1400, keyFile: "/etc/paceline/key" };

const heard = (more: Partial<typeof HEARD>): CheckedLink["trial"] => ({
  small: { ...WELL, heard: { ...HEARD, ...more } },
});

test.each<[string, CheckedLink["trial"], Partial<CheckedLink>, RegExp]>([
  ["PORT", { small: NONE }, { isThere: true }, /firewall-cmd --add-port=7700\/udp/],
  ["PORT", { small: NONE }, {}, /on node2: .*\n- ufw allow 7700\/udp/s],
  ["PORT", { small: { ...NONE, error: "EHOSTUNREACH" } }, {}, /dport 7700 accept/],
  ["NO_HOST", { small: NONE }, { isThere: false }, /switch node2 on/],
  ["NO_DAEMON", { small: { ...NONE, error: "ECONNREFUSED" } }, {}, /systemctl start paceline/],
  ["REFUSED_HERE", { small: { ...NONE, error: "EPERM" } }, {}, /ufw allow out 7700/],
  ["PORT_HERE", { small: { ...WELL, isBack: false } }, {}, /^here: .*\n- firewall-cmd/],
  ["KEY", { small: { ...NONE, isUnreadable: true } }, {}, /copy \/etc\/paceline\/key/],
  ["NAME", heard({ node: "node3" }), {}, /nodes:/],
  ["UNKNOWN_HERE", heard({ knows: false }), {}, /paceline config apply/],
  ["CLOCK", heard({ offsetMs: -9_000 }), {}, /chrony/],
  ["SIZE", { small: WELL, largest: 1200 }, {}, /max-datagram: 1200/],
  ["HOST_PROBE", { small: WELL, answersHostProbe: false }, {}, /ufw allow 33434\/udp/],
  ["MULTICAST", { small: WELL, group: NONE }, {}, /transport: unicast/],
])("%s: %j", (code, trial, more, hint) => {
  const checked = { node: "node2", link: 0, address: "10.0.0.2", port: 7700, trial, ...more };
  const found = findingsOf(checked, AROUND);
  expect(found.map((each) => each.code)).toEqual([code]);
  expect(found[0]?.hint).toMatch(hint);
});

test("nothing is wrong", () => {
  const checked = { node: "node2", link: 0, address: "10.0.0.2", port: 7700 };
  expect(findingsOf({ ...checked, trial: { small: WELL, group: WELL } }, AROUND)).toEqual([]);
});
