import { type LoadResult, loadDefinition } from "../../src/config/load-definition.ts";
import type { FencingSettings } from "../../src/model/definition/definition.ts";

/** Loads a cluster of node1 to node3 with these entries of `fencing: devices:`. */
export function withDevices(devices: string, inForce = false, topology = ""): LoadResult {
  const text = `cluster: c
nodes: { node1: 10.0.0.1, node2: 10.0.0.2, node3: 10.0.0.3 }
fencing: { devices: { ${devices} }, topology: { ${topology} } }
`;
  return loadDefinition(text, { inForce });
}

/** The settings of a stored definition, which loads in spite of mistakes. */
export function storedDevices(devices: string, topology = ""): FencingSettings {
  const { definition, diagnostics } = withDevices(devices, true, topology);
  if (definition === undefined) throw new Error(JSON.stringify(diagnostics));
  return definition.fencing;
}
