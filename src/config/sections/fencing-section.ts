import { closest } from "../../core/suggestion.ts";
import type { FencingDevice, FencingSettings } from "../../model/definition/definition.ts";
import type { TopologyLevel } from "../../model/definition/policy-definition.ts";
import { flawedDevice, flawOf, flawText } from "../../model/definition/stock-fence-agents.ts";
import { parseIp } from "../../model/network/ip-literal.ts";
import { DEVICE_OPTIONS, EXEC_PARAMS, IPMI_PARAMS, SSH_PARAMS } from "../values/fencing-options.ts";
import type { LoadContext, WrittenParam } from "../values/load-context.ts";
import { MapFields } from "../values/map-fields.ts";
import { isOption, type OptionTable, readOption } from "../values/option-table.ts";
import { quote, readMap, readScalar, warnOfBareName } from "../values/value-readers.ts";
import type { Span } from "../yaml/source-text.ts";
import type { YamlEntry, YamlValue } from "../yaml/yaml-tree.ts";
import { checkPlugs } from "./fencing-plugs.ts";
import { withHarmlessQueries } from "./fencing-queries.ts";
import { readTopology } from "./fencing-topology.ts";
import type { NodeSource } from "./nodes-section.ts";

const AGENTS = ["ipmi", "exec", "ssh"];
const DEVICE_EXAMPLE = "{ agent: ipmi, targets: [node1], params: … }";
const DEVICES_EXAMPLE = `devices: { bmc1: ${DEVICE_EXAMPLE} }`;
const PASSWORD_FILE = "/etc/paceline/NAME.pass";
/** Fence agent parameters that hold a secret. */
const SECRETS = ["password", "passwd", "passphrase", "snmp-priv-passwd", "token"];
/** Login parameters, which should not be empty. */
const ACCESS = ["username", "login", "ip", "ipaddr", ...SECRETS];

export interface FencingSource {
  readonly settings: FencingSettings;
  readonly levels: readonly TopologyLevel[];
  /** The devices as written. */
  readonly devices: YamlValue | undefined;
}

/** Reads `fencing`: the devices, and which of them to use for which node in which order. */
export function readFencing(
  context: LoadContext,
  entry: YamlEntry | undefined,
  nodes: readonly NodeSource[],
): FencingSource {
  const names = nodes.map(({ name }) => name);
  const none = {
    settings: { nodes: names, devices: [], topology: new Map() },
    levels: [],
    devices: undefined,
  };
  const map = entry && readMap(context, entry.value, "fencing", `fencing: { ${DEVICES_EXAMPLE} }`);
  if (entry === undefined || map === undefined) return none;
  const fields = new MapFields(context, map, "fencing", entry.keySpan);
  const given = fields.value("devices");
  const devices =
    (given && readMap(context, given, "fencing devices", DEVICES_EXAMPLE))?.entries ?? [];
  const read = devices.flatMap((each) => readDevice(context, each) ?? []);
  const topology = readTopology(context, fields.value("topology"), nodes, read);
  fields.finish();
  const spanOf = (name: string) => devices.find(({ key }) => key === name)?.keySpan;
  const safe = read.map((each) => withHarmlessQueries(context.report, each, spanOf(each.name)));
  const settings = { nodes: names, devices: safe, topology: topology.byNode };
  checkFlaws(context, settings, devices);
  checkPlugs(context.report, settings, spanOf);
  return { settings, levels: topology.levels, devices: given };
}

/** Only warnings, because a stored definition must load. The daemon does not count such a device. */
function checkFlaws(
  context: LoadContext,
  { devices, topology }: FencingSettings,
  entries: readonly YamlEntry[],
): void {
  const levels = [...topology.values()]
    .flat()
    .map((names) => devices.filter(({ name }) => names.includes(name)));
  for (const device of devices) {
    const own = levels.filter((level) => level.includes(device));
    if (!(own.length === 0 ? [[device]] : own).some((level) => flawedDevice(level) === device))
      continue;
    const span = entries.find(({ key }) => key === device.name)?.keySpan;
    const message = `device ${device.name} is unsafe, and its fencing does not count: ${flawText(device)}`;
    context.report.warning("UNSAFE_FENCING", span, message, flawOf(device)!.remedy);
  }
}

function readDevice(context: LoadContext, entry: YamlEntry): FencingDevice | undefined {
  const name = entry.key;
  const map = readMap(context, entry.value, `device ${name}`, `${name}: ${DEVICE_EXAMPLE}`);
  if (map === undefined) return undefined;
  const fields = new MapFields(context, map, `device ${name}`, entry.keySpan);
  const agent = readFenceAgent(context, fields);
  const options = readPairs(context, withPlainDelay(context, fields), DEVICE_OPTIONS, {
    label: `options of ${name}`,
    example: "options: { delay-base: 5s }",
  });
  const targets = readTargets(context, fields);
  const table = { ipmi: IPMI_PARAMS, exec: EXEC_PARAMS, ssh: SSH_PARAMS }[agent ?? ""];
  const spans = new Map<string, Span>();
  const block = { label: `params of ${name}`, example: "params: { address: 10.0.9.1 }" };
  const params = readPairs(context, fields.entry("params"), table, block, spans);
  fields.finish((key) =>
    isOption(DEVICE_OPTIONS, key) ? `write options: { ${key}: … }` : undefined,
  );
  if (agent === undefined) return undefined;
  context.agentUses.push({
    id: name,
    agent: { class: "stonith", type: agent },
    isTemplate: false,
    span: fields.span,
    params: writtenParams(fields.value("params")),
    operations: [],
  });
  checkSecrets(context, fields);
  checkParams(context, fields, agent, params, (param) => spans.get(param) ?? fields.span);
  return { name, agent, ...targets, params, options };
}

function readFenceAgent(context: LoadContext, fields: MapFields): string | undefined {
  const given = fields.text("agent");
  if (given === undefined) {
    if (!fields.has("agent"))
      fields.missing("agent", "ipmi, exec, ssh, or an installed fence_* agent");
    return undefined;
  }
  const agent = given.replace(/^stonith:/, "");
  if (AGENTS.includes(agent) || /^fence_[\w-]+$/.test(agent)) return agent;
  const near = closest(agent, AGENTS);
  const hint = near ? `did you mean ${near}?` : "ipmi, exec, ssh, or an installed fence_* agent";
  const message = `${quote(agent)} is not a fence agent`;
  context.report.error("UNKNOWN_AGENT", fields.value("agent")?.span, message, hint);
  return undefined;
}

/** `targets: [node1]`, or `targets: { node1: PLUG }`. */
function readTargets(
  context: LoadContext,
  fields: MapFields,
): Pick<FencingDevice, "targets" | "plugs"> {
  const value = fields.value("targets");
  const by = fields.label;
  if (value?.kind === "map") {
    const plugs = value.entries.map((entry): [string, string] => {
      context.references.push({ kind: "node", name: entry.key, span: entry.keySpan, by });
      return [entry.key, readPlug(context, entry)];
    });
    return { targets: plugs.map(([node]) => node), plugs: new Map(plugs) };
  }
  const words = fields.words("targets") ?? [];
  for (const { text: name, span } of words) {
    context.references.push({ kind: "node", name, span, by, isListed: true });
  }
  return { targets: words.map((word) => word.text) };
}

/** After an error, the node's name stands in, so that no second error follows. */
function readPlug(context: LoadContext, { key, value }: YamlEntry): string {
  if (value.kind !== "list") return readScalar(context, value, `plug of ${key}`)?.text ?? key;
  const hint = `write several plugs as the agent expects them: ${key}: "1,2"`;
  context.report.error(
    "WRONG_TYPE",
    value.span,
    `plug of ${key} must be one value, not a list`,
    hint,
  );
  return key;
}

/**
 * Returns the options with `delay-base: { node1: 0s }` converted to Pacemaker's form, `node1:0s`.
 */
function withPlainDelay(context: LoadContext, fields: MapFields): YamlEntry | undefined {
  const options = fields.entry("options");
  if (options?.value.kind !== "map") return options;
  const entries = options.value.entries.map((entry) => {
    const { key, value } = entry;
    if (key !== "delay-base" || value.kind !== "map" || value.entries.length === 0) return entry;
    const pairs = value.entries.map((each) => {
      context.references.push({
        kind: "node",
        name: each.key,
        span: each.keySpan,
        by: fields.label,
      });
      return `${each.key}:${readScalar(context, each.value, `delay of ${each.key}`)?.text ?? ""}`;
    });
    const { span, weight } = value;
    const text = pairs.join(";");
    return { ...entry, value: { kind: "scalar" as const, text, span, weight, isNull: false } };
  });
  return { ...options, value: { ...options.value, entries } };
}

function readPairs(
  context: LoadContext,
  entry: YamlEntry | undefined,
  table: OptionTable | undefined,
  { label, example }: { readonly label: string; readonly example: string },
  spans?: Map<string, Span>,
): Map<string, string> {
  const pairs = new Map<string, string>();
  const map = entry && readMap(context, entry.value, label, example);
  for (const each of map?.entries ?? []) {
    if (table !== undefined) {
      const option = readOption(context, table, each);
      if (option === undefined) continue;
      pairs.set(option.name, option.value);
      spans?.set(option.name, each.value.span);
      continue;
    }
    const scalar = readScalar(context, each.value, `${each.key} in ${label}`);
    if (scalar !== undefined) pairs.set(each.key, scalar.text);
    warnOfBareName(context, each, label);
    spans?.set(each.key, each.value.span);
  }
  return pairs;
}

function writtenParams(value: YamlValue | undefined): Map<string, WrittenParam> {
  const entries = value?.kind === "map" ? value.entries : [];
  return new Map(
    entries.flatMap(({ key, keySpan, value: { span, ...rest } }) =>
      rest.kind === "scalar" ? [[key, { text: rest.text, span, keySpan }]] : [],
    ),
  );
}

/**
 * Warns of plain-text secrets, because the definition is copied to every node and kept in the
 * history.
 */
function checkSecrets(context: LoadContext, fields: MapFields): void {
  const params = fields.value("params");
  if (params?.kind !== "map") return;
  for (const entry of params.entries) {
    if (!SECRETS.includes(entry.key.replaceAll("_", "-"))) continue;
    const message = `the ${entry.key} of ${fields.label} is stored in plain text in the definition`;
    const hint = `password-file: ${PASSWORD_FILE} (mode 0600, on every node) keeps it out of the definition`;
    context.report.warning("PLAIN_SECRET", entry.keySpan, message, hint);
  }
}

function checkParams(
  context: LoadContext,
  fields: MapFields,
  agent: string,
  params: ReadonlyMap<string, string>,
  spanOf: (name: string) => Span,
): void {
  const { report } = context;
  const file = params.get("password-file");
  if (file !== undefined && !file.startsWith("/")) {
    const message = `${quote(file)} is not an absolute path`;
    report.error(
      "BAD_PATH",
      spanOf("password-file"),
      message,
      `write the whole path: ${PASSWORD_FILE}`,
    );
  }
  if (agent === "ipmi") checkIpmi(context, fields, params, spanOf);
  if (agent === "exec" && !params.has("command") && !params.has("off")) {
    fields.missing("params: command", "the command that powers a node off, or one per action");
  }
  for (const [name, value] of params) {
    if (value.trim() !== "" || !(agent === "exec" || ACCESS.includes(name))) continue;
    const hint =
      agent === "exec"
        ? "write a command, or remove the parameter"
        : "fill it in, unless the device really accepts an empty one";
    report.warning("EMPTY_PARAM", spanOf(name), `${name} of ${fields.label} is empty`, hint);
  }
  if (agent.startsWith("fence_") && params.has("action")) {
    const message = `the parameter action of ${fields.label} is ignored: paceline sets it for each call`;
    report.warning(
      "BAD_PARAM",
      spanOf("action"),
      message,
      "to leave a node off, write options: { action: off }",
    );
  }
  if (agent === "fence_dummy") {
    const message = `${fields.label}: fence_dummy is unsafe, because it stops no node`;
    report.warning("WEAK_FENCING", fields.span, message, "use a power device or a watchdog");
  }
  if (agent === "ssh") {
    const hint = "use ipmi or a fence_* agent; ssh is only for experiments";
    const message = `${fields.label}: a node that hangs, or is cut off, can't be fenced by ssh`;
    report.warning("WEAK_FENCING", fields.span, message, hint);
  }
}

function checkIpmi(
  context: LoadContext,
  fields: MapFields,
  params: ReadonlyMap<string, string>,
  spanOf: (name: string) => Span,
): void {
  const address = params.get("address");
  const isHost = address !== undefined && /^[A-Za-z0-9][A-Za-z0-9.-]*$/.test(address);
  if (address === undefined) fields.missing("params: address", "the address of the node's BMC");
  else if (parseIp(address) === undefined && (!isHost || /^[\d.]+$/.test(address))) {
    const message = `${quote(address)} is not an address of a BMC`;
    const hint = "its IP address, like 10.0.9.1, or its host name";
    context.report.error("BAD_ADDRESS", spanOf("address"), message, hint);
  }
  const port = Number(params.get("port") ?? 623);
  if (port < 1 || port > 65_535) {
    context.report.error(
      "BAD_NUMBER",
      spanOf("port"),
      `port ${port} is out of range`,
      "1 to 65535",
    );
  }
  if (Number(params.get("cipher-suite") ?? 3) > 17) {
    const message = "cipher-suite must be from 0 to 17";
    context.report.error(
      "BAD_NUMBER",
      spanOf("cipher-suite"),
      message,
      "3 is common, 17 is better",
    );
  }
  if (params.get("cipher-suite") === "0") {
    const message = "cipher suite 0 accepts any password";
    context.report.warning(
      "WEAK_FENCING",
      spanOf("cipher-suite"),
      message,
      "3, or 17 where it works",
    );
  }
  if (!params.has("username")) fields.missing("params: username", "a user of the BMC");
  if (!params.has("password-file") && !params.has("password")) {
    fields.missing("params: password-file", `${PASSWORD_FILE}, mode 0600, on every node`);
  }
}
