import { afterEach, expect, test, vi } from "vitest";
import type { DeviceCommand } from "../../src/fencing/fence-types.ts";
import { agentEnvironment, agentInput } from "../../src/io/fencing/agent-input.ts";
import { readMetadata } from "../../src/io/fencing/agent-metadata.ts";

const option = (name: string, getopt: string): string =>
  `<parameter name="${name}"><getopt mixed="${getopt}"/></parameter>`;

const METADATA = {
  stock: '<parameter name="plug" obsoletes="port"/><parameter name="port" deprecated="1"/>',
  renamed: "<parameter obsoletes='plug' name='vm'/><parameter name='plug' obsoletes='port'/>",
  oneOption: option("port", "-n") + option("outlet", "-n"),
  networkPort: option("plug", "-n") + option("port", "-u"),
  unlinked: '<parameter name="plug"/><parameter name="port"/>',
  plugOnly: '<parameter name="plug"/>',
  missing: "",
};

type Case = [keyof typeof METADATA, Record<string, string>, string, string];

function input(...[metadata, params, plug]: Case): ReturnType<typeof agentInput> {
  const device = { runId: 1, device: "d", agent: "fence_x", timeoutMs: 1 };
  const command: DeviceCommand = { ...device, action: "off", target: "node1", params, plug };
  return agentInput(command, "off", readMetadata(METADATA[metadata]));
}

afterEach(() => vi.unstubAllEnvs());

test.each<Case>([
  ["stock", { plug: "a" }, "a", "plug=a\nnodename=node1"],
  ["stock", { port: "a" }, "a", "port=a\nnodename=node1"],
  ["stock", { plug: "dynamic" }, "a", "nodename=node1\nport=a"],
  ["renamed", { vm: "a" }, "a", "vm=a\nnodename=node1"],
  ["oneOption", { outlet: "a" }, "a", "outlet=a\nnodename=node1"],
  ["networkPort", { port: "443" }, "a", "port=443\nnodename=node1\nplug=a"],
  ["unlinked", { port: "a" }, "a", "port=a\nnodename=node1"],
  ["missing", { plug: "a" }, "a", "plug=a\nnodename=node1"],
])("with %s metadata and %j, the plug is named once", (...each) => {
  expect(input(...each)).toEqual({ stdin: `action=off\n${each[3]}\n` });
});

test.each<Case>([
  ["renamed", { vm: "a" }, "node1", 'but the parameter vm is "a"'],
  ["plugOnly", { port: "a" }, "a", "has no parameter port"],
  ["stock", { Port: "a" }, "a", "has no parameter Port"],
  ["stock", { "port=a": "" }, "node1", "is not a parameter name"],
  ["stock", {}, "a\raction=on", "line break"],
])("with %s metadata, %j and the plug %j, the agent is not run", (...each) => {
  expect(input(...each)).toEqual({ problem: expect.stringContaining(each[3]) });
});

test("agents cannot notify systemd in the daemon's name", () => {
  vi.stubEnv("NOTIFY_SOCKET", "/nowhere");
  expect(Object.keys(agentEnvironment())).not.toContain("NOTIFY_SOCKET");
});
