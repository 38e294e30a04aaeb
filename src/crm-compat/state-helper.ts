import { type Helper, type HelperContext, usage } from "./helper-context.ts";

/** `paceline_state`: the records of agents, and several transient attributes in one call. */
export const pacelineState: Helper = async (context, [action, ...args]) => {
  const [name = "", first, second = ""] = args;
  if (action === "read" && args.length <= 2) await read(context, name, first);
  else if ((action === "swap" || action === "choose") && args.length === 3) {
    await context.ask({
      method: "record",
      name,
      swap: {
        expected: first ?? "",
        value: second,
        ...(action === "choose" && { isChoice: true }),
      },
    });
  } else if (action === "publish" && args.every((each) => each.includes("="))) {
    await Promise.all(args.map((each) => publish(context, each)));
  } else
    throw usage(
      "use read RECORD [ATTRIBUTE], swap RECORD, choose RECORD, or publish NAME=VALUE...",
    );
  return 0;
};

async function read(context: HelperContext, name: string, attribute?: string): Promise<void> {
  const wanted = attribute === undefined ? {} : { attribute };
  const { value, nodes, isOutdated } = await context.ask({ method: "record", name, ...wanted });
  context.out(`${value}\n`);
  for (const node of nodes) {
    const state = node.isOnline ? "online" : "offline";
    context.out(
      `${node.name} ${node.addresses.join(",")} ${state} ${node.value.replaceAll("\n", " ")}\n`,
    );
  }
  if (isOutdated === true && attribute !== undefined) context.out("#outdated\n");
}

async function publish(context: HelperContext, assignment: string): Promise<void> {
  const name = assignment.slice(0, assignment.indexOf("="));
  const value = assignment.slice(name.length + 1);
  const change =
    value === "" ? ({ action: "delete" } as const) : ({ action: "set", value } as const);
  await context.ask({ method: "attribute", scope: "transient", name, ...change });
}
