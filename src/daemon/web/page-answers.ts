import type { ServerResponse } from "node:http";
import { outageWords, stoppedBy } from "../../health/expected-outcome.ts";
import { send } from "../../io/http/monitoring-server.ts";
import type {
  ControlFailure,
  ControlReply,
  ControlRequest,
  WhatIfReport,
  WhatIfRequest,
} from "../../model/reports/control.ts";
import type { StatusReport } from "../../model/reports/status-report.ts";
import { changeCells } from "../../views/explain/changes-view.ts";
import { whatIfLines } from "../../views/explain/what-if-view.ts";
import type { PageQueries } from "./page-queries.ts";

export type AskDaemon = (request: ControlRequest) => Promise<ControlReply>;

/** The response to a request from the page's script. */
export interface PageAnswer {
  readonly status: number;
  readonly body:
    | readonly string[]
    | { readonly rows?: readonly (readonly string[])[]; readonly lines: readonly string[] }
    | { readonly problem: string; readonly hint?: string };
}

export function sendAnswer(response: ServerResponse, { status, body }: PageAnswer): void {
  send(response, status, "application/json; charset=utf-8", JSON.stringify(body));
}

export const TOO_MANY: PageAnswer = {
  status: 503,
  body: { problem: "too many requests are waiting", hint: "try again soon" },
};

export function refused({ message, hint }: Pick<ControlFailure, "message" | "hint">): PageAnswer {
  return { status: 409, body: { problem: message, ...(hint !== undefined && { hint }) } };
}

/** Describes the effect of a change as the CLI does. */
export async function previewChange(
  questions: PageQueries,
  ask: AskDaemon,
  what: Omit<WhatIfRequest, "method">,
  status?: StatusReport,
): Promise<PageAnswer> {
  const reply = await questions.ask(() => ask({ method: "what-if", ...what }));
  if (reply === undefined) return TOO_MANY;
  if (!reply.ok) return refused(reply);
  const report = reply.result as WhatIfReport;
  const stopped = status === undefined ? [] : stoppedBy(status, report.changes);
  const lines = [...(stopped.length === 0 ? [] : [outageWords(stopped)]), ...whatIfLines(report)];
  return {
    status: 200,
    body: { rows: report.changes.map(changeCells), lines },
  };
}
