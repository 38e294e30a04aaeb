import { writeFileSync } from "node:fs";
import { loadDefinition } from "../../config/load-definition.ts";
import { writePlain } from "../../config/write/plain-writer.ts";
import { countText } from "../../core/count-text.ts";
import { moveLimits } from "../../model/network/service-limits.ts";
import { plain } from "../../views/format/paint.ts";
import type { CliContext } from "../common/cli-context.ts";
import { EXIT, type ExitCode } from "../common/cli-exit-codes.ts";
import { definedLosses } from "../common/defined-losses.ts";
import { reportDiagnostics } from "../simulate/cib-diagnostics.ts";
import { reportLosses } from "./import-losses.ts";

interface OutputOptions {
  readonly output?: string;
  readonly strict?: boolean;
  /** The definition is meant only for `simulate`. */
  readonly devicesAsResources?: boolean;
}

const INCOMPLETE =
  "warning: the definition is incomplete, because the input lacks the addresses of nodes\n" +
  "→ import again with --address NODE=ADDRESS for each node\n";

/**
 * Writes an imported definition and checks it. An invalid one is written too, so that it can be
 * corrected. Missing node addresses are only a warning, because most formats do not contain them.
 */
export function writeChecked(
  context: CliContext,
  text: string,
  options: OutputOptions,
  losses: readonly string[] = [],
): ExitCode {
  const { output, devicesAsResources: simulation = false } = options;
  if (output === undefined) context.out(text);
  // The text may contain device passwords.
  else writeFileSync(output, text, { mode: 0o600 });
  const isAccepted = reportLosses(context, losses, options.strict === true);
  const withNodes = /^nodes:/m.test(text) ? text : `${text}nodes: {}\n`;
  const { definition, diagnostics } = loadDefinition(withNodes, { simulation });
  const all = diagnostics.filter(({ severity }) => severity === "error");
  const errors = all.filter(({ code }) => code !== "NO_ADDRESS" && code !== "NO_NODES");
  if (errors.length < all.length) context.err(INCOMPLETE);
  if (errors.length === 0 && !simulation) {
    // The forecast needs no addresses.
    const loaded = definition ?? loadDefinition(withNodes, { simulation: true }).definition;
    const gap = definedLosses(loaded, output ?? "FILE", context.now())?.gap;
    if (gap !== undefined) context.err(`warning: ${plain(gap.message)}\n→ ${gap.hint}\n`);
  }
  if (errors.length === 0) return isAccepted ? EXIT.ok : EXIT.failed;
  reportDiagnostics(context, output ?? "(output)", errors);
  context.err(
    `error: the imported definition has ${countText(errors.length, "error")}\n` +
      "→ read the comments at its top, correct it, then run: paceline config check\n",
  );
  return EXIT.invalidDefinition;
}

/** Returns a definition as YAML, headed by the remarks and the limits of its services. */
export function withHeader(
  origin: string,
  plain: Readonly<Record<string, unknown>>,
  remarks: readonly string[],
): string {
  const { definition } = loadDefinition(writePlain(plain), { simulation: true });
  return writePlain(plain, [
    `Imported from ${origin}. Before use:`,
    ...remarks,
    ...moveLimits(definition?.services).map((each) => `- ${each}`),
    "- check it: paceline config check",
  ]);
}
