import { nodeNumber } from "../core/node-number.ts";
import type { NodeReport, ResourceReport } from "../model/reports/status-report.ts";
import { isUnknown } from "../model/text/status-words.ts";
import { type Helper, localNode, noSuch, usage } from "./helper-context.ts";
import { type OptionTable, parseOptions } from "./helper-options.ts";

const CRM_NODE: OptionTable = {
  name: ["flag", "n", "name"],
  id: ["flag", "i", "cluster-id"],
  list: ["flag", "l", "list"],
  partition: ["flag", "p", "partition"],
  quorum: ["flag", "q", "quorum"],
  "name-for-id": ["value", "N", "name-for-id"],
  ignored: ["flag", "V", "verbose", "Q", "quiet"],
};

/** `crm_node`: reports membership. For node ids, see `nodeNumber`. */
export const crmNode: Helper = async (context, args) => {
  const options = parseOptions(args, CRM_NODE);
  const action = options.last("name", "id", "list", "partition", "quorum", "name-for-id");
  if (action === undefined) throw usage("what is wanted? Use --name, --list or --partition");
  if (action === "name") {
    context.out(`${await localNode(context)}\n`);
    return 0;
  }
  const report = await context.ask({ method: "status" });
  const { nodes } = report;
  switch (action) {
    case "id": {
      const self = await localNode(context);
      context.out(`${nodeNumber(self, nodes.find(({ name }) => name === self)?.id)}\n`);
      break;
    }
    case "quorum":
      context.out(report.quorum.quorate ? "1\n" : "0\n");
      break;
    case "partition":
      context.out(`${nodes.filter(isMember).map(nameOf).join(" ")}\n`);
      break;
    case "list":
      for (const node of nodes) {
        const state = isMember(node) ? "member" : "lost";
        context.out(`${nodeNumber(node.name, node.id)} ${node.name} ${state}\n`);
      }
      break;
    default: {
      const number = Number(options.get("name-for-id"));
      const named = nodes.find((node) => nodeNumber(node.name, node.id) === number);
      if (named === undefined) throw noSuch();
      context.out(`${named.name}\n`);
    }
  }
  return 0;
};

function nameOf(node: NodeReport): string {
  return node.name;
}

/** Whether the node is in the local partition. */
export function isMember(node: NodeReport): boolean {
  return node.state !== "offline" && node.state !== "unclean";
}

/** Whether the resource is not known to run anywhere, but may run outside the local partition. */
export function isUnlocated(row: ResourceReport): boolean {
  return row.nodes.length === 0 && (isUnknown(row) || row.mayRunOn !== undefined);
}
