/** An edit that cannot be made. The CLI shows it, and an import reports it with its line. */
export class EditError extends Error {
  readonly code: string;
  readonly hint: string | undefined;

  constructor(code: string, message: string, hint?: string) {
    super(message);
    this.code = code;
    this.hint = hint;
  }
}

export function notEditable(reason: string): EditError {
  return new EditError(
    "NOT_EDITABLE",
    `${reason}: nothing was changed`,
    "use paceline config edit",
  );
}
