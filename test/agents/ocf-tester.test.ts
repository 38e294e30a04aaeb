import { spawnSync } from "node:child_process";
import { afterAll, expect, test } from "vitest";
import { OWN_AGENT_DIR } from "../../src/io/agents/agent-lookup.ts";
import { scratchDirectory } from "../../src/tools/lab/at-end.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

const home = scratchDirectory("paceline-ocf-tester");
afterAll(() => home.remove());

/** A wire with both ends in a namespace of their own, that goes with the process. */
const WIRE =
  "ip link set lo up && ip link add wire0 type veth peer name wire1 && " +
  'ip link set wire0 up && ip link set wire1 up && exec "$@"';

/** ocf-tester validates against the DTD of OCF 1.0. */
const NEW_IN_OCF_1_1 =
  /"reload-agent"|attribute reloadable|"select"|element option|Element content was declared EMPTY/;

test.skipIf(lacks(NAMESPACES, "ocf-tester", "xmllint")).each([
  ["dummy", { state: "dummy" }],
  ["stateful", { state: "stateful", score_unpromoted: "", score_promoted: "" }],
  ["service", { command: "exec sleep 1000", pidfile: "pid", log: "log" }],
  ["vip", { ip: "10.99.0.1/24", nic: "wire0", duplicate_check: "off", announce_count: "1" }],
])(
  "ocf-tester finds nothing wrong with %s",
  (agent, params) => {
    const files = new Set(["state", "pidfile", "log"]);
    const options = Object.entries(params).flatMap(([name, value]) => {
      return ["-o", `${name}=${files.has(name) ? `${home.path}/${value}` : value}`];
    });
    const tester = [
      "ocf-tester",
      "-v",
      "-n",
      `tested-${agent}`,
      ...options,
      `${OWN_AGENT_DIR}/${agent}`,
    ];
    const args = ["--net", "sh", "-c", WIRE, "sh", ...tester];
    const { stdout, stderr } = spawnSync("unshare", args, { encoding: "utf8", timeout: 60_000 });
    const wrong = `${stdout}${stderr}`.split("\n").filter((line) => /^\* rc=|^Aborting/.test(line));
    expect(wrong.filter((line) => !/rc=4: .* conform to ra-api-1.dtd$/.test(line))).toEqual([]);
    const invalid = `${stdout}${stderr}`.split("\n").filter((line) => / error : /.test(line));
    expect(invalid.filter((line) => !NEW_IN_OCF_1_1.test(line))).toEqual([]);
    expect(stdout).toContain("Beginning tests for");
  },
  60_000,
);
