import { escapeMarkup } from "../core/markup-text.ts";
import { nodeNumber } from "../core/node-number.ts";
import type { NodeReport, ResourceReport, StatusReport } from "../model/reports/status-report.ts";
import { HELPER_EXIT, type Helper, HelperError, noSuch } from "./helper-context.ts";
import { type OptionTable, parseOptions } from "./helper-options.ts";
import { isMember } from "./node-helper.ts";

const CRM_MON: OptionTable = {
  xml: ["flag", "X", "as-xml"],
  as: ["value", "output-as"],
  daemon: ["flag", "d", "daemonize"],
  html: ["value", "h", "as-html"],
  ignored: [
    "flag",
    ...["1", "one-shot", "r", "inactive", "n", "group-by-node", "A", "show-node-attributes"],
    ...["f", "failcounts", "o", "operations", "N", "no-headers", "R", "show-detail", "V", "b"],
  ],
};

/** `crm_mon -1`: prints the cluster's status once, as text or XML. */
export const crmMon: Helper = async (context, args) => {
  const options = parseOptions(args, CRM_MON);
  if (options.has("daemon") || options.has("html")) {
    throw new HelperError(HELPER_EXIT.unimplemented, "there is no page kept up to date: -1 only");
  }
  // There is no daemon to ask, and pgsql repeats a failed call until its stop times out.
  if (context.env["PACELINE_GUARDIAN"] !== undefined) return 0;
  const report = await context.ask({ method: "status" });
  if (options.has("xml") || options.get("as") === "xml") context.out(asXml(report));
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
      id: nodeNumber(node.name),
      online: isMember(node),
      standby: node.state === "standby",
      standby_onfail: false,
      maintenance: node.state === "maintenance",
      pending: node.state === "pending",
      unclean: node.state === "unclean",
      shutdown: false,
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
function stateOf({ role, nodes, pending }: ResourceReport): ShownState {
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
      active: role !== "Stopped",
      orphaned: resource.orphan,
      blocked: resource.blocked !== null,
      managed: resource.managed,
      failed: resource.failed,
      failure_ignored: false,
      nodes_running_on: nodes.length,
      ...(pending === undefined ? {} : { pending }),
    },
    nodes.length === 0,
  );
  if (nodes.length === 0) return `    ${start}`;
  const on = nodes.map((name) => `      ${element("node", { name, cached: true }, true)}`);
  return [`    ${start}`, ...on, "    </resource>"].join("\n");
}

const CRM_SIMULATE: OptionTable = {
  live: ["flag", "L", "live-check"],
  ignored: ["flag", "s", "show-scores", "S", "simulate", "Q", "quiet", "V", "verbose"],
};

/** `crm_simulate -Ls`: lists the running actions. Agents poll until the list is empty. */
export const crmSimulate: Helper = async (context, args) => {
  if (!parseOptions(args, CRM_SIMULATE).has("live")) {
    const message = "only --live-check is understood; for files there is paceline simulate";
    throw new HelperError(HELPER_EXIT.unimplemented, message);
  }
  const { transition } = await context.ask({ method: "status" });
  const lines = transition.running.map(
    ({ operation, resource, node }) => `  * ${operation} ${resource ?? ""} ( ${node} )\n`,
  );
  context.out(`Transition Summary:\n${lines.join("")}`);
  return 0;
};

const CIBADMIN: OptionTable = {
  query: ["flag", "Q", "query"],
  xpath: ["value", "A", "xpath"],
  ignored: ["flag", "l", "local", "V", "verbose"],
};

/**
 * `cibadmin -Q`: prints only node attributes, which are all that agents look for. paceline has no
 * XML CIB, so `--xpath` supports only filters by attribute name and for online nodes.
 */
export const cibadmin: Helper = async (context, args) => {
  const options = parseOptions(args, CIBADMIN);
  if (!options.has("query")) {
    throw new HelperError(HELPER_EXIT.unimplemented, "only --query is understood");
  }
  const { nodes } = await context.ask({ method: "status" });
  const path = options.get("xpath");
  if (path === undefined) {
    const states = nodes.map((node) => stateElement(node));
    context.out(`<cib>\n  <status>\n${states.join("\n")}\n  </status>\n</cib>\n`);
    return 0;
  }
  const name = /nvpair\[@name=['"]([^'"]*)['"]\]/.exec(path)?.[1];
  const online = /@crmd=['"]online['"]/.test(path);
  const found = nodes
    .filter((node) => !online || isMember(node))
    .flatMap((node) => pairs(node).filter((pair) => pair.name === name));
  if (found.length === 0) throw noSuch();
  for (const pair of found) context.out(`${element("nvpair", pair, true)}\n`);
  return 0;
};

function stateElement(node: NodeReport): string {
  const crmd = isMember(node) ? "online" : "offline";
  const inner = pairs(node).map((pair) => `        ${element("nvpair", pair, true)}`);
  return [
    `    ${element("node_state", { id: node.name, uname: node.name, crmd }, false)}`,
    ...["      <transient_attributes><instance_attributes>", ...inner],
    ...["      </instance_attributes></transient_attributes>", "    </node_state>"],
  ].join("\n");
}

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
