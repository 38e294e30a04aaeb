import type { FencingDevice } from "../../model/definition/definition.ts";
import type { DefinitionReport } from "../yaml/definition-report.ts";
import type { Span } from "../yaml/source-text.ts";

const QUERY_OPTIONS: readonly string[] = ["status-action", "list-action"];
const SWITCHING = /^(off|on|reboot|reset|diag|enable|disable)$/i;

/** Routine checks query the devices of healthy nodes, so a query must not switch. A stored definition loses the option. */
export function withHarmlessQueries(
  report: DefinitionReport,
  device: FencingDevice,
  span: Span | undefined,
): FencingDevice {
  const options = new Map(device.options);
  for (const option of QUERY_OPTIONS) {
    const action = options.get(option)?.trim() ?? "";
    if (!SWITCHING.test(action)) continue;
    const message = `device ${device.name} has ${option}: ${action}, so its routine check would switch a healthy node`;
    report.mistake(
      "BAD_VALUE",
      span,
      message,
      `remove ${option}, or name an action that only reads`,
    );
    options.delete(option);
  }
  return { ...device, options };
}
