import type { Millis } from "../../core/units.ts";
import type { Definition } from "../../model/definition/definition.ts";
import { columns } from "../../views/format/columns.ts";
import { plain } from "../../views/format/paint.ts";
import { type CliContext, confirmOrThrow } from "../common/cli-context.ts";
import { CliError } from "../common/cli-error.ts";
import type { YesOptions } from "../common/program-options.ts";
import type { AdoptingHost } from "./adopting-host.ts";
import type { ActiveResource, FormerManager } from "./former-manager.ts";

export interface HandOverOptions extends YesOptions {
  /** The limit for each wait. */
  readonly timeout?: Millis;
  readonly allowChanges?: boolean;
}

/** One node's part in a hand-over. */
export interface Adoption {
  readonly context: CliContext;
  readonly host: AdoptingHost;
  readonly manager: FormerManager;
  readonly definition: Definition;
  readonly node: string;
  readonly options: HandOverOptions;
}

export const RESUME = "run paceline adopt again to resume, or take the way back shown above";

export function timeoutOf({ options }: Adoption): Millis {
  return options.timeout ?? 30 * 60_000;
}

export async function requireConsent({ context, options }: Adoption, question: string) {
  if (await confirmOrThrow(context, question, options.yes === true)) return;
  throw new CliError("NOT_CONFIRMED", "the step was not confirmed, and was not done", RESUME);
}

export function showActive(context: CliContext, title: string, all: readonly ActiveResource[]) {
  const rows = all.map(({ resource, role, node }) => [resource, role, node].map(plain));
  context.out(`\n${title}:\n${columns(rows, "  ").join("\n") || "  nothing"}\n`);
}
