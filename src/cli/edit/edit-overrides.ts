import { mapOf } from "../../config/edit/plain-edits.ts";
import type { PlainMap } from "../../config/write/flow-text.ts";
import { withCloneOrChild } from "../../interop/pcs/interpreter/resource-edits.ts";
import { withMembers } from "../../interop/pcs/interpreter/written-resources.ts";
import { overrideRemoval } from "../../model/text/override-words.ts";
import { overrideText } from "../../views/status/failures-and-overrides.ts";
import type { CliContext } from "../common/cli-context.ts";
import { CliError } from "../common/cli-error.ts";
import { currentStatus } from "../common/override-change.ts";
import { verifyStarted, verifyStopped } from "../common/resource-verdicts.ts";
import type { ApplySteps } from "../config/config-command.ts";

/** `resource start` and `stop` take precedence over the definition, so `disable` and `enable` undo them. */
export function switchSteps(
  context: CliContext,
  values: PlainMap,
  ids: readonly string[],
  isEnabled: boolean,
): ApplySteps {
  const targets = ids.flatMap((id) => (isEnabled ? withCloneOrChild : withMembers)(values, id));
  return {
    commit: async (client, send) => {
      const { overrides } = await currentStatus(client);
      const contrary = overrides.filter(
        ({ kind, target }) => kind === (isEnabled ? "stop" : "start") && targets.includes(target),
      );
      const report = await send({});
      if (contrary.length === 0) return report;
      await client.request({ method: "override-remove", ids: contrary.map(({ id }) => id) });
      if (!context.json)
        for (const each of contrary) context.out(`undone: ${overrideText(each)}\n`);
      return report;
    },
    verify: (report) => {
      const verdicts = ids.map((id) => (isEnabled ? verifyStarted : verifyStopped)(id)(report));
      return verdicts.find((each) => each instanceof CliError) ?? verdicts.join("; ");
    },
  };
}

/** Refuses to take a resource out of a group or clone that is stopped, banned or unmanaged by hand. */
export function keepingOverrides(before: PlainMap, after: PlainMap): ApplySteps {
  const shrunk = Object.keys(mapOf(before["resources"])).filter((id) => {
    const kept = withMembers(after, id);
    return withMembers(before, id).some((member) => !kept.includes(member));
  });
  if (shrunk.length === 0) return {};
  return {
    commit: async (client, send) => {
      const report = await currentStatus(client);
      const lost = report.overrides.find(
        ({ kind, target }) =>
          /^(stop|ban|unmanage|maintenance)$/.test(kind) && shrunk.includes(target),
      );
      if (lost === undefined) return await send({});
      throw new CliError(
        "NOT_EDITABLE",
        `${overrideText(lost)}, which would no longer hold for the resources that leave it: nothing was changed`,
        `set the same for those resources if they need it, then: ${overrideRemoval(lost, report)}`,
      );
    },
  };
}
