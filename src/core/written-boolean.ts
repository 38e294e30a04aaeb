const TRUE = /^(true|yes|on|y|1)$/i;
const FALSE = /^(false|no|off|n|0)$/i;

/** Parses one of Pacemaker's boolean spellings; undefined for other text. */
export function parseBoolean(text: string | undefined): boolean | undefined {
  if (text === undefined) return undefined;
  if (TRUE.test(text)) return true;
  return FALSE.test(text) ? false : undefined;
}

/** True only for a text that means true. */
export function isTrue(text: string | undefined): boolean {
  return text !== undefined && TRUE.test(text);
}
