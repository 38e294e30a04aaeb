/** Numbers instructions, each of which may have several lines. */
export function stepList(steps: readonly string[]): string {
  return steps.map((step, i) => `  ${i + 1}. ${step.replaceAll("\n", "\n     ")}\n`).join("");
}
