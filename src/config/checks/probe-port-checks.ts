import { InheritedParams } from "../resources/inherited-params.ts";
import type { ResourceSource } from "../resources/resource-source.ts";
import type { LoadContext } from "../values/load-context.ts";

/** Requires a port of each probe port, and warns where a probe would not tell whether the service runs. */
export function checkProbePorts(
  { report }: LoadContext,
  { resources, templates }: Readonly<Record<"resources" | "templates", readonly ResourceSource[]>>,
): void {
  const params = new InheritedParams(resources, templates);
  const owners = new Map<string, string>();
  for (const source of params.usersOf("probe-port")) {
    const { id, span } = source;
    const port = params.valuesOf(source, "port")[0]?.text;
    if (port === undefined) {
      const message = `resource ${id} has no port (params: port)`;
      report.error("MISSING_KEY", span, message, "params: { port: 61000 }");
    } else if (owners.has(port)) {
      const message = `${owners.get(port)} and ${id} both use port ${port}, so a probe cannot tell them apart`;
      report.warning("BAD_PARAM", span, message, "give each its own port");
    } else owners.set(port, id);
  }
}
