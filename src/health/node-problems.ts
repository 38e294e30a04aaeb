import type { Contact, NodeReason } from "../model/reports/status-codes.ts";
import type { NodeReport, StatusReport } from "../model/reports/status-report.ts";
import { contactAdvice, contactWords } from "../model/text/contact-words.ts";
import { nodeList, nodeWords } from "../model/text/status-words.ts";
import type { Problem } from "./problem.ts";
import { problem } from "./problem.ts";
import { canManageResources } from "./report-facts.ts";

/** Reasons for a deliberate absence, which needs no warning. */
const ON_PURPOSE: ReadonlySet<NodeReason["code"]> = new Set(["LEFT"]);

export function nodeProblems(row: NodeReport, report: StatusReport): Problem[] {
  const { name: node, why } = row;
  const detail = (why && nodeList(why)) ?? row.detail;
  switch (row.state) {
    case "unclean": {
      const state =
        why?.code === "LOST" || why?.code === "WAITING"
          ? `${detail}`
          : `unclean: ${detail ?? "it may still run resources"}`;
      const advice =
        report.fencing.enabled && !isAlive(row) && !mayBeStarting(row) && !isMinority(report)
          ? `if you know that it is off${confirmAdvice(report, node)}`
          : adviceFor(row);
      return [problem("NODE_UNCLEAN", { node, state, advice }, { node })];
    }
    case "offline": {
      if (why !== undefined && ON_PURPOSE.has(why.code)) {
        return [problem("NODE_OFFLINE", { node, detail }, { node, severity: "info" })];
      }
      const advice = powerAdvice(row) ?? adviceFor(row);
      const cause = lossCause(why) ?? detail;
      return [problem("NODE_OFFLINE", { node, detail: cause, advice }, { node })];
    }
    case "pending":
      return [problem("NODE_JOINING", { node, detail }, { node })];
    default:
      return linkProblems(row);
  }
}

/** Only the cause of a loss that is over, since "offline" says the rest. */
function lossCause(why: NodeReason | undefined): string | undefined {
  if (why?.code !== "LOST" || why.mayRun || why.grace !== undefined || why.isOwnGrace)
    return undefined;
  return contactWords(why.contact) ?? "no heartbeat";
}

function contactOf({ why }: NodeReport): Contact | undefined {
  return why !== undefined && "contact" in why ? why.contact : undefined;
}

/** Whether the node shows signs of life, in which case `fence confirm` must not be suggested. */
function isAlive(node: NodeReport): boolean {
  const code = contactOf(node)?.code;
  return code !== undefined && !["NEVER", "SILENT", "CRASHED"].includes(code);
}

/** Nodes that are booted or set up together do not start at the same moment. */
const STARTUP_MS = 60_000;

function mayBeStarting(node: NodeReport): boolean {
  const contact = contactOf(node);
  return contact?.code === "NEVER" && contact.forMs < STARTUP_MS;
}

/** `fence confirm` is useless on such a side, because it can give quorum only to half of the votes. */
function isMinority(report: StatusReport): boolean {
  const { quorate, votes, expected } = report.quorum;
  return !quorate && 2 * votes < expected && !canManageResources(report);
}

/** Whether the tie-breaker could let a node start alone after this side has confirmed that it is off. */
export function mustStayOff({ quorum: { quorate, tieBreaker } }: StatusReport): boolean {
  return !quorate && tieBreaker != null && tieBreaker.means !== "ping" && tieBreaker.state !== "ok";
}

function confirmAdvice(report: StatusReport, name: string): string {
  return mustStayOff(report)
    ? `, and stays off until the tie-breaker answers: paceline fence confirm ${name} --stays-off`
    : `: paceline fence confirm ${name}`;
}

/** The remedy for a side without quorum. */
export function quorumAdvice(report: StatusReport): string {
  const { nodes, quorum, definition, warnings } = report;
  if (warnings.some(({ code }) => code === "STATE_CONFLICT")) return "resolve the conflict below";
  if (quorum.isWaiting) {
    return "the other nodes have quorum, and manage the resources: see paceline status there. This node joins when it has contact with all of them: repair the link shown below";
  }
  const voters = nodes.filter(({ votes }) => votes > 0);
  const peer = voters.find(({ state }) => state === "offline" || state === "unclean");
  const isPair = voters.length === 2 && voters[0]!.votes === voters[1]!.votes;
  const canConfirm = isPair && definition !== null && report.acting !== null;
  if (canConfirm && quorum.mayBeOutdated && peer && !isAlive(peer)) {
    return `start ${peer.name}, or repair its network; to continue without its latest changes, if you know that it is off${confirmAdvice(report, peer.name)}`;
  }
  if (nodes.some(mayBeStarting)) {
    return "this daemon has just started: wait for the other nodes, or start paceline there";
  }
  const absent = nodes.filter(({ state }) => state === "offline" || state === "unclean");
  const restore = "bring back the nodes that are missing below, or their network";
  if (absent.every(isAlive)) return restore;
  if (2 * quorum.votes < quorum.expected) {
    if (absent.some(isAlive) || definition === null) return restore;
    return `${restore}; if all of them are off for good: paceline cluster recover`;
  }
  const only = absent.length === 1 ? absent[0]!.name : undefined;
  return `${restore}; if ${only ?? "one"} is off for good${confirmAdvice(report, only ?? "NODE")}`;
}

/** A fenced node may be booting. It may also be off, even after a boot if its device carried out an `off` late. */
function powerAdvice({ name, why }: NodeReport): string | undefined {
  if (why?.code !== "FENCED") return undefined;
  const powerOn =
    why.hasPowerDevice && `if it has no power and should run: paceline fence on ${name}`;
  if (!why.isConfirmed) return powerOn && `it may be booting; ${powerOn}`;
  const removal = `if it is gone for good: paceline node remove ${name}`;
  return ["boot it only where it can reach the other nodes", powerOn ?? [], removal]
    .flat()
    .join("; ");
}

function adviceFor(node: NodeReport): string | undefined {
  const contact = contactOf(node);
  if (contact === undefined) return `on ${node.name}: systemctl status paceline`;
  return contactAdvice(node.name, contact);
}

/** The reason for a node's state; null if it needs none. */
export function nodeDetail({ why, detail }: NodeReport): string | null {
  return (why === undefined ? undefined : nodeWords(why)) ?? detail;
}

function linkProblems(node: NodeReport): Problem[] {
  const down = node.links.filter((link) => !link.up);
  if (down.length === 0 || down.length === node.links.length) return [];
  const links = down.map((link) => `${link.link} (${link.address})`);
  return [problem("LINK_DOWN", { node: node.name, links }, { node: node.name })];
}
