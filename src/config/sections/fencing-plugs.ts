import type { FencingDevice, FencingSettings } from "../../model/definition/definition.ts";
import { isSameName, parseHostMap } from "../../model/definition/host-map.ts";
import { plugProblems } from "../../model/definition/plug-problems.ts";
import type { DefinitionReport } from "../yaml/definition-report.ts";
import type { Span } from "../yaml/source-text.ts";

/** Refuses devices that might switch the wrong machine. In a stored definition they are never called. */
export function checkPlugs(
  report: DefinitionReport,
  settings: FencingSettings,
  spanOf: (device: string) => Span | undefined,
): void {
  const problems = plugProblems({ ...settings, devices: settings.devices.map(withStatedPort) });
  for (const device of settings.devices) {
    const { name } = device;
    const problem = problems.find((each) => each.device === name);
    if (problem !== undefined) {
      const message = `device ${name} cannot fence ${problem.node}: ${problem.reason}`;
      report.mistake("BAD_PLUG", spanOf(name), message, problem.remedy);
    }
    const unused = unusedPlugs(device, settings.nodes);
    if (unused !== undefined) {
      const hint = "correct or remove them; paceline fence test NODE shows the plug in use";
      report.warning("UNUSED_PLUG", spanOf(name), `device ${name} ignores ${unused}`, hint);
    }
  }
}

/** With `host-argument: plug`, only the agent's metadata can tell whether `port` is a plug too. */
function withStatedPort(device: FencingDevice): FencingDevice {
  if (device.options.get("host-argument") !== "plug") return device;
  return { ...device, declared: { synonyms: [], hasOtherPort: true } };
}

function unusedPlugs(
  { agent, plugs, options }: FencingDevice,
  nodes: readonly string[],
): string | undefined {
  const map = options.get("host-map");
  if (agent === "fence_legacy" && (plugs ?? map) !== undefined) {
    return "its plugs, because a plugin receives the name of the node";
  }
  if (map === undefined) return undefined;
  if (plugs !== undefined) return "the plugs in host-map, because targets has plugs";
  const unknown = parseHostMap(map)
    .map(({ node }) => node)
    .filter((name) => !nodes.some((node) => isSameName(node, name)));
  return unknown.length === 0 ? undefined : `the plugs of unknown nodes: ${unknown.join(", ")}`;
}
