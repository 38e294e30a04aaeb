import { errorText } from "../core/error-text.ts";
import type { Millis } from "../core/units.ts";
import { HOST_WARNINGS, writeHostWarnings } from "../health/host-warnings.ts";
import type { ControlReply, ControlRequest } from "../model/reports/control.ts";
import type { StatusWarning } from "../model/reports/status-report.ts";

/** Files and interfaces change without notice, and some problems expire. */
const POLL_MS: Millis = 3_000;

/** Combines a burst of changes. */
const DELAY_MS: Millis = 50;

/** Keeps the DC informed of this node's problems. Returns the function to call after a change. */
export function publishProblems(
  find: () => readonly StatusWarning[],
  ask: (request: ControlRequest) => Promise<ControlReply>,
  warn: (message: string) => void,
): () => void {
  const request = { method: "attribute", scope: "transient", name: HOST_WARNINGS } as const;
  let published: string | undefined;
  const publish = (): void => {
    let value = published;
    try {
      value = writeHostWarnings(find());
    } catch (error) {
      // Listing the interfaces fails on a host that is out of descriptors or memory.
      warn(`cannot check this host for problems: ${errorText(error)}`);
    }
    if (value === published) return;
    published = value;
    void ask(
      value === undefined ? { ...request, action: "delete" } : { ...request, action: "set", value },
    );
  };
  setInterval(publish, POLL_MS).unref();
  const soon = setTimeout(publish, DELAY_MS).unref();
  return () => soon.refresh();
}
