import { structuredPatch } from "diff";

/** Lines around a difference that are shown with it. */
const CONTEXT = 3;

/** Two texts with more differences than this have little in common: all lines are shown as replaced. */
const EDITS_MAX = 5_000;

/**
 * The difference of two texts as in `diff -u`, without the file names; empty if they are the same. The
 * lines are shown as `mask` renders each text, which must keep the line breaks.
 */
export function textDiff(before: string, after: string, mask = (text: string) => text): string[] {
  const options = { context: CONTEXT, maxEditLength: EDITS_MAX };
  const patch = structuredPatch("", "", before, after, undefined, undefined, options);
  if (patch === undefined) return [...marked("-", mask(before)), ...marked("+", mask(after))];
  const [old, next] = [mask(before).split("\n"), mask(after).split("\n")];
  return patch.hunks.flatMap(({ oldStart, oldLines, newStart, newLines, lines }) => {
    const shown = [`@@ -${oldStart},${oldLines} +${newStart},${newLines} @@`];
    let [oldAt, newAt] = [oldStart - 1, newStart - 1];
    for (const line of lines) {
      if (line.startsWith("-")) shown.push(`-${old[oldAt++]}`);
      else if (line.startsWith("+")) shown.push(`+${next[newAt++]}`);
      else if (line.startsWith(" ")) {
        // The line may be a secret in only one of the texts.
        const both = [` ${old[oldAt++]}`, ` ${next[newAt++]}`];
        shown.push(both.find((each) => each !== line) ?? line);
      }
    }
    return shown;
  });
}

function marked(sign: string, text: string): string[] {
  return text.split("\n").map((line) => `${sign}${line}`);
}
