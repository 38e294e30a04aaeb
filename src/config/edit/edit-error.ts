import { CodedError } from "../../core/coded-error.ts";

/** An edit that cannot be made. The CLI shows it, and an import reports it with its line. */
export class EditError extends CodedError {}

export function notEditable(reason: string): EditError {
  return new EditError(
    "NOT_EDITABLE",
    `${reason}: nothing was changed`,
    "use paceline config edit",
  );
}
