import { expect, test } from "vitest";
import { Bench } from "./bench.ts";

/** The agent runs that announce an active address of IPaddr2. */
function announcements(params: Record<string, string>, meta: Record<string, string> = {}) {
  const bench = new Bench();
  const agent = { class: "ocf", provider: "heartbeat", type: "IPaddr2" };
  bench.execute("start", { agent, meta, params: { ip: "10.0.0.9", ...params } });
  bench.done("web.start", 0);
  bench.step({ kind: "announce" });
  return bench.outputs.flatMap((output) => (output.kind === "run" ? [output.command] : []));
}

test.each([
  [{ nic: "eth0:1" }, { nic: "eth0", announce_count: "1", duplicate_check: "after" }],
  [
    { arp_count: "0", run_arping: "false" },
    { announce_count: "0", duplicate_check: "off" },
  ],
])("the agent vip announces once for IPaddr2 with %j", (given, params) => {
  expect(announcements(given)).toMatchObject([
    { agent: { type: "vip" }, params, env: { OCF_RESKEY_CRM_meta_announce: "once" } },
  ]);
});

test("an address of IPaddr2 in a clone or in another namespace is not announced", () => {
  expect(announcements({}, { CRM_meta_clone: "0" })).toEqual([]);
  expect(announcements({ network_namespace: "blue" })).toEqual([]);
});
