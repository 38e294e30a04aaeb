import type { Definition } from "../../model/definition/definition.ts";
import { type CliContext, withClient } from "../common/cli-context.ts";

/** Warns of absent nodes that could not learn their new addresses. Returns true if it warned. */
export async function reviewSettings(
  context: CliContext,
  before: Definition | undefined,
  after: Definition | undefined,
): Promise<boolean> {
  if (after === undefined || before?.cluster !== after.cluster) return false;
  const moved = after.nodes.filter(({ name, addresses }) =>
    before.nodes
      .find((old) => old.name === name)
      ?.addresses.every((old, link) => old !== addresses[link]),
  );
  if (moved.length === 0) return false;
  const { nodes } = await withClient(context, (client) => client.request({ method: "status" }));
  const running = nodes.filter(({ state }) => state !== "offline" && state !== "unclean");
  const absent = moved.filter(({ name }) => !running.some((each) => each.name === name));
  for (const { name } of absent) {
    context.err(
      `${context.paint("yellow", "warning")}: ${name} is absent and keeps none of its addresses, so it cannot learn of this change; give its host the new addresses and the new cluster.yaml before it starts\n`,
    );
  }
  return absent.length > 0;
}
