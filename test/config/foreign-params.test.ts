import { describe, expect, test } from "vitest";
import { checkForeignParams } from "../../src/config/checks/agent-param-checks.ts";
import { loadDefinition } from "../../src/config/load-definition.ts";
import { SourceText } from "../../src/config/yaml/source-text.ts";
import { parseMetaData } from "../../src/lrm/ocf-metadata.ts";

const parameter = (name: string, attributes = "", content = 'type="string"', options = "") =>
  `<parameter name="${name}" ${attributes}><content ${content}>${options}</content></parameter>`;
const described = (name: string, standard: string, text: string, type = "string") =>
  `<parameter name="${name}"><longdesc>${text}</longdesc><content type="${type}" default="${standard}"/></parameter>`;
const metaData = (...parameters: string[]) => {
  const text = `<resource-agent name="x"><parameters>${parameters.join("")}</parameters></resource-agent>`;
  const read = parseMetaData(text);
  return read.ok ? read.metaData : undefined;
};

const AGENTS: Record<string, ReturnType<typeof metaData>> = {
  "ocf:heartbeat:Filesystem": metaData(
    parameter("device", 'required="1"'),
    parameter("directory", 'required="1"'),
    parameter("fast_stop", "", 'type="boolean" default="yes"'),
    parameter("dampen", "", 'type="integer" default="5s"'),
    parameter("count", "", 'type="integer" default="5"'),
    described("run_fsck", "auto", '"auto": depends, "force": always, "no": never'),
    described("force_unmount", "true", '"safe" uses other methods', "boolean"),
    parameter("unit", "", 'type="select"', '<option value="B"/><option value="G"/>'),
    parameter("quiet", "", 'type="string" default="no"'),
  ),
  "stonith:fence_pdu": metaData(
    parameter("action", 'required="1"'),
    parameter("ip", 'required="1" obsoletes="ipaddr"'),
    parameter("ipaddr", 'required="1" deprecated="1"'),
    parameter("power_wait", "", 'type="integer" default="0"'),
    parameter("plug", 'required="1"'),
    parameter("power_timeout", "", 'type="second" default="20"'),
    parameter("lanplus", "", 'type="boolean" default="0"'),
    parameter("auth", "", 'type="select"', '<option value="MD5"/><option value="SHA"/>'),
  ),
};

function check(resources: string, devices = ""): string[] {
  const text = `cluster: edge
nodes: { node1: 10.0.0.1, node2: 10.0.0.2, node3: 10.0.0.3 }
fencing: { devices: { ${devices} } }
templates: { disk: { agent: ocf:heartbeat:Filesystem, params: { device: /dev/sdb1 } } }
resources: { ${resources} }
`;
  const { agentUses = [] } = loadDefinition(text, { file: "cluster.yaml" });
  const found = checkForeignParams(agentUses, (agent) => AGENTS[agent], new SourceText(text));
  return found.map(({ severity, message, hint, at }) => {
    const place = text
      .split("\n")
      [at!.line - 1]!.slice(at!.column - 1)
      .slice(0, at!.length);
    return `${severity} at ${place}: ${message}; ${hint}`;
  });
}

describe("parameters of the agents of others", () => {
  test("one that comes from a file is given", () => {
    const params = "{ device-file: /etc/paceline/device, directory: /srv }";
    expect(check(`fs: { agent: ocf:heartbeat:Filesystem, params: ${params} }`)).toEqual([]);
  });

  test("a misspelt one is one warning, though the agent needs what was meant", () => {
    expect(check("a: { template: disk, params: { dirctory: /srv } }")).toEqual([
      'warning at dirctory: the agent ocf:heartbeat:Filesystem has no parameter "dirctory" (a); did you mean directory?',
    ]);
  });

  test("what is missing may stand in the template", () => {
    expect(check("a: { template: disk, params: { trace_ra: 1 } }")).toEqual([
      "warning at a: a lacks the parameter directory, which the agent ocf:heartbeat:Filesystem requires; params: { directory: … }",
    ]);
  });

  test("values of another type, unless the agent's own default is", () => {
    const params = "directory: /srv, dampen: 7s, count: many, fast_stop: Yes";
    expect(check(`a: { template: disk, params: { ${params} } }`)).toEqual([
      'warning at many: count of a must be a whole number, not "many"; the default is 5',
      'warning at Yes: fast_stop of a: agents treat "Yes" as false; write true',
    ]);
  });

  test("fence agents: hyphens and former names are fine, and action and plug are ours to give", () => {
    const device = (params: string) =>
      `d: { agent: fence_pdu, targets: [node1, node2, node3], params: { ${params} } }`;
    expect(check("", device("ipaddr: 10.0.9.1, power-wait: 4"))).toEqual([]);
    expect(check("", device("power_wayt: 4"))).toEqual([
      "warning at d: d lacks the parameter ip, which the agent fence_pdu requires; params: { ip: … }",
      'warning at power_wayt: the agent fence_pdu has no parameter "power_wayt" (d); did you mean power_wait?',
    ]);
  });

  test("nothing is claimed of an agent that is not installed here", () => {
    expect(check("a: { agent: ocf:heartbeat:nginx, params: { confgfile: /x } }")).toEqual([]);
  });

  test.each([
    [
      "run_fsck: Auto",
      'run_fsck of a is "Auto", which the agent does not list among its values; did you mean auto?',
    ],
    [
      "run_fsck: forse",
      'run_fsck of a is "forse", which the agent does not list among its values; did you mean force?',
    ],
    ["unit: g", 'unit of a must be one of B, G, not "g"; did you mean G?'],
    ["quiet: Yes", 'quiet of a: agents treat "Yes" as false; write true'],
    ["count: 1min", 'count of a must be a whole number, not "1min"; write 60'],
    [
      "run_fsck: no count=3",
      'run_fsck of a ends with "count=3", which looks like another parameter; put a comma between the two: no, count: 3',
    ],
  ])("what a script would take for something else: %s", (written, complaint) => {
    const found = check(`a: { template: disk, params: { directory: /srv, ${written} } }`);
    expect(found.map((each) => each.replace(/^.*?: /, ""))).toEqual([complaint]);
  });

  test("what the agent speaks of is fine, whatever type it gives", () => {
    const params = "directory: /srv, force_unmount: safe, run_fsck: force, unit: G, quiet: yes";
    expect(check(`a: { template: disk, params: { ${params} } }`)).toEqual([]);
  });

  test("fence agents take choices in any case, plain seconds, and neither y nor n", () => {
    const device = (more: string) =>
      check("", `d: { agent: fence_pdu, params: { ip: 10.9.0.1, ${more} } }`);
    expect(device("auth: md5, lanplus: On, power_timeout: 30")).toEqual([]);
    expect(device("auth: md4, lanplus: y, power_timeout: 30s")).toEqual([
      'warning at md4: auth of d must be one of MD5, SHA, not "md4"; did you mean MD5?',
      'warning at y: lanplus of d must be true or false, not "y"; yes and no, on and off also work',
      'warning at 30s: power_timeout of d must be a whole number of seconds, not "30s"; write 30',
    ]);
  });
});
