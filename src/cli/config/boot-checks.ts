import { inOrder } from "../../config/yaml/definition-report.ts";
import { readBootServices } from "../../io/host/boot-service-reader.ts";
import { ownNode, thisHost } from "../../io/host/own-node.ts";
import { disableCommand, startedAtBoot } from "../../model/agents/boot-services.ts";
import type { Definition } from "../../model/definition/definition.ts";
import type { Diagnostic } from "../../model/definition/diagnostic.ts";
import type { CheckedSource } from "../common/definition-source.ts";

/** Adds warnings for cluster-managed services that this host also starts at boot. */
export function checkWithBoot(source: CheckedSource, root = "/"): CheckedSource {
  const { definition, diagnostics } = source;
  if (definition === undefined || !isNode(definition)) return source;
  return {
    ...source,
    diagnostics: inOrder([...diagnostics, ...bootDiagnostics(definition, root)]),
  };
}

export function bootDiagnostics({ policy }: Definition, root = "/"): Diagnostic[] {
  return startedAtBoot(policy, readBootServices(root)).map(({ unit, resources }) => ({
    code: "STARTED_AT_BOOT",
    severity: "warning",
    message: `this host starts ${unit} at every boot, even while ${resources.join(", ")} runs on another node`,
    hint: `leave that to the cluster, on every node: ${disableCommand(unit)}`,
  }));
}

/** Whether this host is a node. Definitions are often written on a machine outside the cluster. */
export function isNode(definition: Definition): boolean {
  return ownNode(definition, thisHost()) !== undefined;
}
