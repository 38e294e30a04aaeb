import type { Definition } from "../../model/definition/definition.ts";
import { changedStoppedPaths } from "../../model/definition/stopped-settings.ts";
import { stoppedRefusal } from "../../model/text/stopped-refusal.ts";
import { type CliContext, withClient } from "../common/cli-context.ts";
import { CliError } from "../common/cli-error.ts";

/**
 * Refuses the `stopped` settings in place of a DC of an earlier release, and warns of absent nodes that could not learn
 * their new addresses. Returns true if it warned.
 */
export async function reviewSettings(
  context: CliContext,
  before: Definition | undefined,
  after: Definition | undefined,
): Promise<boolean> {
  if (after === undefined || before?.cluster !== after.cluster) return false;
  const stopped = changedStoppedPaths(before, after);
  const moved = after.nodes.filter(({ name, addresses }) =>
    before.nodes
      .find((old) => old.name === name)
      ?.addresses.every((old, link) => old !== addresses[link]),
  );
  if (stopped.length + moved.length === 0) return false;
  const { nodes, dc, isOwnView } = await withClient(context, (client) =>
    client.request({ method: "status" }),
  );
  const running = nodes.filter(({ state }) => state !== "offline" && state !== "unclean");
  const older = running.flatMap(({ name, features }) =>
    features?.includes("set-offline") ? [] : name,
  );
  if (stopped.length > 0 && dc !== null && older.includes(dc)) {
    // A node's own view lacks the features of the others.
    const { code, message, hint } = stoppedRefusal(stopped, after, isOwnView === true ? [] : older);
    throw new CliError(code, message, hint);
  }
  const absent = moved.filter(({ name }) => !running.some((each) => each.name === name));
  for (const { name } of absent) {
    context.err(
      `${context.paint("yellow", "warning")}: ${name} is absent and keeps none of its addresses, so it cannot learn of this change; give its host the new addresses and the new cluster.yaml before it starts\n`,
    );
  }
  return absent.length > 0;
}
