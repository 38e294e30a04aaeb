import { setTimeout as sleep } from "node:timers/promises";
import { spanText } from "../../core/span-text.ts";
import type { Millis } from "../../core/units.ts";
import type { ControlClient } from "../../io/control/control-client.ts";
import { overrideRemoval } from "../../model/text/override-words.ts";
import { overrideText } from "../../views/status/failures-and-overrides.ts";
import { type CliContext, withClient } from "./cli-context.ts";
import { CliError, shownError } from "./cli-error.ts";
import { type OverrideSpec, overrideFor } from "./override-change.ts";

/** How long to retry, since the local daemon may be restarting. */
const INSIST_MS: Millis = 30_000;
const AGAIN_MS: Millis = 500;

/** Keeps overrides in force while `work` runs. They expire in case the command is killed. */
export async function withOverrides<Result>(
  context: CliContext,
  client: ControlClient,
  specs: readonly OverrideSpec[],
  options: { readonly reason: string; readonly expires: Millis },
  work: () => Promise<Result>,
): Promise<Result> {
  try {
    for (const spec of specs) {
      await client.request({
        method: "override-set",
        override: overrideFor(context, spec, options),
      });
    }
    return await work();
  } finally {
    await removeWithRetries(context, specs, options.expires);
  }
}

/** Uses a new connection, because a broken connection may be why the command failed. */
export async function removeWithRetries(
  context: CliContext,
  specs: readonly OverrideSpec[],
  lifetimeMs: Millis,
): Promise<void> {
  const overrides = specs.map((spec) => ({ ...overrideFor(context, spec, {}), at: 0 }));
  const ids = overrides.map(({ id }) => id);
  for (const started = performance.now(); ; await sleep(AGAIN_MS)) {
    try {
      await withClient(context, (client) => client.request({ method: "override-remove", ids }));
      return;
    } catch (error) {
      if (performance.now() - started < INSIST_MS) continue;
      const what = overrides.map(overrideText).join(", ");
      const message = `not moved back (${shownError(error).message}): ${what}`;
      const commands = [...new Set(overrides.map((each) => overrideRemoval(each)))].join("; ");
      const hint = `${commands}; otherwise the override expires in ${spanText(lifetimeMs)}`;
      throw new CliError("NOT_PUT_BACK", message, hint);
    }
  }
}
