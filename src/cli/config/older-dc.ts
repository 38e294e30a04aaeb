import type { ControlClient } from "../../io/control/control-client.ts";
import { FEATURES } from "../../model/cluster/feature.ts";
import { CliError, shownError } from "../common/cli-error.ts";

/** An older DC reports newer settings as mistakes. Rethrows its refusal of a valid definition with the real cause. */
export async function explainOlderDc(client: ControlClient, error: unknown): Promise<never> {
  const { code, details } = shownError(error);
  if (code !== "INVALID_DEFINITION" || details === undefined) throw error;
  const dc = (await client.request({ method: "status" })).nodes.find(({ isDc }) => isDc);
  if (dc === undefined || FEATURES.every((each) => dc.features?.includes(each))) throw error;
  const message = `${dc.name} runs an earlier release, which cannot read this definition: nothing was changed`;
  throw Object.assign(new CliError(code, message, "upgrade paceline on every node first"), {
    details,
  });
}
