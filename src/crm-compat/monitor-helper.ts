import { escapeMarkup } from "../core/markup-text.ts";
import { nodeNumber } from "../core/node-number.ts";
import type { NodeReport, ResourceReport, StatusReport } from "../model/reports/status-report.ts";
import { HELPER_EXIT, type Helper, HelperError, noSuch, unsupported } from "./helper-context.ts";
import { type OptionTable, parseOptions } from "./helper-options.ts";
import { isMember, isUnlocated } from "./node-helper.ts";

const CRM_MON: OptionTable = {
  xml: ["flag", "X", "as-xml"],
  as: ["value", "output-as"],
  daemon: ["flag", "d", "daemonize"],
  html: ["value", "h", "as-html"],
  ignored: ["flag", "1", "one-shot", "r", "inactive", "N", "V"],
  unsupported: [
    "flag",
    ...["n", "group-by-node", "A", "show-node-attributes", "f", "failcounts"],
    ...["o", "operations", "no-headers", "R", "show-detail", "b", "brief"],
  ],
};

/** `crm_mon -1`: prints the cluster's status once, as text or XML. */
export const crmMon: Helper = async (context, args) => {
  const options = parseOptions(args, CRM_MON);
  if (options.has("daemon") || options.has("html")) {
    throw new HelperError(HELPER_EXIT.unimplemented, "there is no page kept up to date: -1 only");
  }
  const format = options.has("xml") ? "xml" : (options.get("as") ?? "text");
  if (format !== "xml" && format !== "text") throw unsupported(`the format ${format}`);
  // There is no daemon to ask, and pgsql repeats a failed call until its stop times out.
  if (context.env["PACELINE_GUARDIAN"] !== undefined) return 0;
  const report = await context.ask({ method: "status" });
  if (format === "xml") context.out(asXml(report));
  else context.out(asText(report));
  return 0;
};

/** Pacemaker calls the coordinator of a partition without quorum its DC as well. */
function coordinatorOf({ dc, acting }: StatusReport): string | null {
  return dc ?? acting;
}

function asText(report: StatusReport): string {
  const lines = report.resources.map((each) => {
    const { role, nodes } = stateOf(each);
    return `  * ${each.id}\t(${each.agent}):\t ${role} ${nodes.join(" ")}`;
  });
  const online = report.nodes.filter(isMember).map((node) => node.name);
  const quorum = report.quorum.quorate ? "with" : "WITHOUT";
  return `Current DC: ${coordinatorOf(report) ?? "NONE"} - partition ${quorum} quorum
Online: [ ${online.join(" ")} ]
${lines.join("\n")}
`;
}

/** Attributes are in Pacemaker's order, because agents match them with regular expressions. */
function asXml(report: StatusReport): string {
  const dc = coordinatorOf(report) ?? "";
  const quorate = report.quorum.quorate;
  return `<?xml version="1.0"?>
<pacemaker-result api-version="2.30" request="crm_mon">
  <summary>
    ${element("current_dc", { present: dc !== "", name: dc, with_quorum: quorate }, true)}
  </summary>
  <nodes>
${report.nodes.map((node) => nodeElement(node, report)).join("\n")}
  </nodes>
  <resources>
${report.resources.map((each) => resourceElement(each)).join("\n")}
  </resources>
  <status code="0" message="OK"/>
</pacemaker-result>
`;
}

function nodeElement(node: NodeReport, report: StatusReport): string {
  const running = report.resources.filter((each) => each.nodes.includes(node.name)).length;
  return `    ${element(
    "node",
    {
      name: node.name,
      id: nodeNumber(node.name, node.id),
      online: isMember(node),
      standby: node.state === "standby",
      maintenance: node.state === "maintenance",
      pending: node.state === "pending",
      unclean: node.state === "unclean",
      shutdown: node.why?.code === "LEAVING",
      expected_up: isMember(node),
      is_dc: node.name === coordinatorOf(report),
      resources_running: running,
      type: "member",
    },
    true,
  )}`;
}

/**
 * The pending states that Pacemaker shows instead of the role (native.c, `native_pending_state`).
 */
const UNDER_WAY: Readonly<Record<string, string>> = {
  start: "Starting",
  stop: "Stopping",
  migrate_to: "Migrating",
  migrate_from: "Migrating",
  promote: "Promoting",
  demote: "Demoting",
};

interface ShownState {
  readonly role: string;
  readonly nodes: readonly string[];
  /** A pending operation that does not change the role: a monitor. */
  readonly pending?: string;
}

/**
 * An instance that is being promoted is not promoted yet: galera looks for a promoted one while it
 * decides whether to found a new cluster. One that is being started counts as active on its node.
 */
function stateOf(row: ResourceReport): ShownState {
  const { role, nodes, pending } = row;
  if (isUnlocated(row)) return { role: "Unknown", nodes };
  const underWay = UNDER_WAY[pending?.operation ?? ""];
  if (pending && underWay) {
    return { role: underWay, nodes: nodes.length === 0 ? [pending.node] : nodes };
  }
  const monitored = pending?.operation === "monitor" && role !== "Stopped";
  return { role, nodes, ...(monitored ? { pending: "Monitoring" } : {}) };
}

function resourceElement(resource: ResourceReport): string {
  const { clone } = resource;
  const { role, nodes, pending } = stateOf(resource);
  const start = element(
    "resource",
    {
      // An instance of an anonymous clone goes by the name of its resource.
      id: clone === null ? resource.id : resource.resource,
      resource_agent: resource.agent.replace(/^([^:]+):(?=[^:]+:)/, "$1::"),
      role,
      active: nodes.length > 0,
      orphaned: resource.orphan,
      blocked: resource.blocked !== null,
      managed: resource.managed,
      failed: resource.failed,
      nodes_running_on: nodes.length,
      ...(pending === undefined ? {} : { pending }),
    },
    nodes.length === 0,
  );
  if (nodes.length === 0) return `    ${start}`;
  const on = nodes.map((name) => `      ${element("node", { name, cached: true }, true)}`);
  return [`    ${start}`, ...on, "    </resource>"].join("\n");
}

const CIBADMIN: OptionTable = {
  query: ["flag", "Q", "query"],
  xpath: ["value", "A", "xpath"],
  ignored: ["flag", "l", "local", "V", "verbose"],
};

const ATTRIBUTE_PATH =
  /^\/\/node_state(\[@crmd=['"]online['"]\])?\/\/nvpair\[@name=['"]([^'"]*)['"]\]$/;

/** `cibadmin -Q --xpath`: finds node attributes by name. paceline has no XML CIB to answer other queries from. */
export const cibadmin: Helper = async (context, args) => {
  const options = parseOptions(args, CIBADMIN);
  if (!options.has("query")) {
    throw new HelperError(HELPER_EXIT.unimplemented, "only --query is understood");
  }
  const [, online, name] = ATTRIBUTE_PATH.exec(options.get("xpath") ?? "") ?? [];
  if (name === undefined) throw unsupported("a query for anything but a node attribute");
  const { nodes } = await context.ask({ method: "status" });
  const found = nodes
    .filter((node) => !online || isMember(node))
    .flatMap((node) => pairs(node).filter((pair) => pair.name === name));
  if (found.length === 0) throw noSuch();
  for (const pair of found) context.out(`${element("nvpair", pair, true)}\n`);
  return 0;
};

function pairs(node: NodeReport): { id: string; name: string; value: string }[] {
  return Object.entries(node.attributes).map(([name, value]) => ({
    id: `status-${node.name}-${name}`,
    name,
    value,
  }));
}

function element(
  name: string,
  attributes: Readonly<Record<string, string | number | boolean>>,
  empty: boolean,
): string {
  const words = Object.entries(attributes).map(
    ([key, value]) => `${key}="${escapeMarkup(String(value))}"`,
  );
  return `<${[name, ...words].join(" ")}${empty ? "/" : ""}>`;
}
