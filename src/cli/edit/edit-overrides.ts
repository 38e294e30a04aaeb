import { mapOf } from "../../config/edit/plain-edits.ts";
import type { PlainMap } from "../../config/write/flow-text.ts";
import { withCloneOrChild } from "../../interop/pcs/interpreter/resource-edits.ts";
import { withMembers } from "../../interop/pcs/interpreter/written-resources.ts";
import { overrideRemoval } from "../../model/text/override-words.ts";
import { overrideText } from "../../views/status/failures-and-overrides.ts";
import { type CliContext, withClient } from "../common/cli-context.ts";
import { CliError } from "../common/cli-error.ts";
import { currentStatus } from "../common/override-change.ts";
import { verifyStarted, verifyStopped } from "../common/resource-verdicts.ts";
import type { ApplySteps } from "../config/carry-out.ts";

/** `resource start` and `stop` take precedence over the definition, so `disable` and `enable` undo them. */
export async function switchSteps(
  context: CliContext,
  values: PlainMap,
  ids: readonly string[],
  isEnabled: boolean,
): Promise<ApplySteps> {
  const targets = ids.flatMap((id) => (isEnabled ? withCloneOrChild : withMembers)(values, id));
  const { overrides } = await withClient(context, currentStatus);
  return {
    ...(!isEnabled && { stops: ids }),
    ends: overrides.filter(
      ({ kind, target }) => kind === (isEnabled ? "stop" : "start") && targets.includes(target),
    ),
    verify: (report) => {
      const verdicts = ids.map((id) => (isEnabled ? verifyStarted : verifyStopped)(id)(report));
      return verdicts.find((each) => each instanceof CliError) ?? verdicts.join("; ");
    },
  };
}

/** Refuses to take a resource out of a group or clone that is stopped, banned or unmanaged by hand. */
export async function keepingOverrides(
  context: CliContext,
  before: PlainMap,
  after: PlainMap,
): Promise<ApplySteps> {
  const shrunk = Object.keys(mapOf(before["resources"])).filter((id) => {
    const kept = withMembers(after, id);
    return withMembers(before, id).some((member) => !kept.includes(member));
  });
  if (shrunk.length === 0) return {};
  const report = await withClient(context, currentStatus);
  const lost = report.overrides.find(
    ({ kind, target }) => /^(stop|ban|unmanage|maintenance)$/.test(kind) && shrunk.includes(target),
  );
  if (lost === undefined) return {};
  throw new CliError(
    "NOT_EDITABLE",
    `${overrideText(lost)}, which would no longer hold for the resources that leave it: nothing was changed`,
    `set the same for those resources if they need it, then: ${overrideRemoval(lost, report)}`,
  );
}
