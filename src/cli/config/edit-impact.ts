import { isDeepStrictEqual } from "node:util";
import { applyOverrides } from "../../cib/override-policy.ts";
import { findRenames } from "../../config/rename/find-renames.ts";
import { isSameAgent } from "../../model/agents/agent-name.ts";
import type {
  CheckResourcesRequest,
  ResourceCheck,
  ResourceSetup,
  SetupProblem,
} from "../../model/agents/resource-check.ts";
import { type ClusterStatus, JOINED } from "../../model/cluster/cluster-status.ts";
import type { Definition } from "../../model/definition/definition.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import type {
  LocationConstraint,
  PolicyDefinition,
} from "../../model/definition/policy-definition.ts";
import { newNames } from "../../model/definition/rename.ts";
import { INFINITY_SCORE } from "../../model/definition/score.ts";
import type { StatusReport } from "../../model/reports/status-report.ts";
import { plan } from "../../policy/make-plan.ts";
import { startOrder } from "../../policy/ordering/start-order.ts";
import { type ResourceSetups, resourceSetups } from "../../policy/resource-setups.ts";
import { AddressImpact } from "./address-impact.ts";
import { checksToTry, type StuckAttribute, stuckAttributes } from "./check-impact.ts";

export interface CertainOutage {
  /** The resources that no node could start. */
  readonly broken: readonly string[];
  /** The checks that cannot be executed: `NAME`, or `of SERVICE` for those of servers. */
  readonly brokenChecks: readonly string[];
  /** The running resources that would stop and stay stopped, lose their promotion, or have no server to forward to. */
  readonly lost: readonly string[];
}

const PREVENTS_START: ReadonlySet<SetupProblem["code"]> = new Set([
  "AGENT_MISSING",
  "UNIT_MISSING",
  "INTERFACE_MISSING",
  "FILE_MISSING",
  "CHECK_NOT_EXECUTABLE",
]);

/** Node attributes that keep resources off a node only for a while. */
const TEMPORARY = /^(standby$|maintenance$|fail-count-|last-failure-|interface-fault-)/;

/** Decides which resources and checks an edit requires to be checked, and what the results mean for those that run. */
export class EditImpact {
  readonly #old: Definition;
  readonly #next: Definition;
  readonly #policy: PolicyDefinition;
  readonly #report: StatusReport;
  readonly #status: ClusterStatus;
  readonly #before: ResourceSetups;
  readonly #after: ResourceSetups;
  readonly #newNames: ReadonlyMap<string, string>;

  constructor(old: Definition, next: Definition, report: StatusReport) {
    const [before, after] = [old.policy, next.policy];
    this.#newNames = newNames(findRenames(old, next), "resource");
    this.#old = old;
    this.#next = next;
    this.#policy = after;
    this.#report = report;
    this.#status = healthyStatus(after, before, report);
    this.#before = resourceSetups(before, healthyStatus(before, before, report), report.at);
    this.#after = resourceSetups(after, this.#status, report.at);
  }

  /** One request for each node that has something to check. */
  requests(): Required<CheckResourcesRequest>[] {
    const byNode = this.setupsToCheck();
    const checks = checksToTry(this.#old, this.#next);
    const addresses = new AddressImpact(this.#before, this.#after, this.#policy);
    return this.#members()
      .map((node) => ({
        method: "check-resources" as const,
        node,
        setups: (byNode.get(node) ?? []).map((setup) => addresses.withAddresses(setup, node)),
        checks,
      }))
      .filter(({ setups }) => setups.length + checks.length > 0);
  }

  /** For each node, the resources that are new or changed there, or that must leave their current node. */
  setupsToCheck(): Map<string, ResourceSetup[]> {
    const displaced = new Set(
      this.#report.resources
        .filter(({ resource, nodes }) =>
          nodes.some(
            (node) =>
              this.#before.get(resource)?.has(node) && !this.#after.get(resource)?.has(node),
          ),
        )
        .map(({ resource }) => resource),
    );
    const byNode = new Map<string, ResourceSetup[]>(
      this.#policy.nodes.map(({ name }) => [name, []]),
    );
    for (const [id, setups] of this.#after) {
      for (const [node, setup] of setups) {
        if (displaced.has(id) || !isSameSetup(setup, this.#before.get(id)?.get(node)))
          byNode.get(node)?.push(setup);
      }
    }
    return new Map([...byNode].filter(([, setups]) => setups.length > 0));
  }

  /**
   * Plans a cold start of the new definition twice: as it is, and with each resource banned where it cannot start and
   * each check failing where it cannot be executed. The difference therefore follows groups and constraints, and
   * excludes what the edit stops on purpose.
   */
  certainOutage(results: readonly ResourceCheck[]): CertainOutage | undefined {
    const checks = results.filter(({ kind }) => kind === undefined);
    const failing = checks.filter((check) => this.#cannotStart(check, checks));
    const stuck = stuckAttributes(this.#next, results);
    if (failing.length === 0 && stuck.length === 0) return undefined;
    const { overrides, resources, at } = this.#report;
    const lasting = overrides.filter(({ kind }) => !["standby", "ban", "migrate"].includes(kind));
    const { policy } = applyOverrides(this.#policy, lasting, at);
    const intended = this.#planned("start", policy, []);
    const constraints = [...policy.constraints, ...failing.map(banOf)];
    const possible = this.#planned("start", { ...policy, constraints }, stuck);
    const staysDown = (id: string): boolean => intended.has(id) && !possible.has(id);
    const unserved = [...this.#neverPromoted(policy, stuck), ...this.#withoutServers(stuck)];
    const isLost = (id: string): boolean =>
      staysDown(id) || (intended.has(id) && unserved.includes(id));
    const running = resources.filter(({ nodes, failed }) => nodes.length > 0 && !failed);
    const broken = namesIn(failing).filter(staysDown);
    const brokenChecks = [
      ...new Set(stuck.map(({ name, service }) => (service ? `of ${name}` : name))),
    ];
    const lost = namesIn(running).filter((id) => isLost(this.#newNames.get(id) ?? id));
    const hasCause = broken.length + brokenChecks.length > 0;
    return hasCause && lost.length > 0 ? { broken, brokenChecks, lost } : undefined;
  }

  /** The resources that get this operation in a cold start. */
  #planned(
    wanted: "start" | "promote",
    policy: PolicyDefinition,
    stuck: readonly StuckAttribute[],
  ): Set<string> {
    const nodes = this.#status.nodes.map((node) => {
      const attributes = new Map(node.attributes);
      for (const each of stuck)
        if (each.node === node.name) attributes.set(each.attribute, String(each.value));
      return { ...node, attributes };
    });
    const actions = plan(policy, { ...this.#status, nodes }, this.#report.at).actions.filter(
      ({ kind, operation }) => kind === "resource" && operation === wanted,
    );
    return new Set(actions.map(({ resource = "" }) => resourceIdOf(resource)));
  }

  /** Counts only checks that no node can execute, because agents may move their promotion scores to any node. */
  #neverPromoted(policy: PolicyDefinition, stuck: readonly StuckAttribute[]): string[] {
    const everywhere = stuck.filter(({ attribute }) =>
      isStuckOn(this.#members(), attribute, stuck),
    );
    if (everywhere.length === 0) return [];
    const possible = this.#planned("promote", policy, everywhere);
    return [...this.#planned("promote", policy, [])].filter((id) => !possible.has(id));
  }

  /** The addresses of existing services for which no eligible node could find a working server. */
  #withoutServers(stuck: readonly StuckAttribute[]): string[] {
    const empty = stuck.filter(({ value }) => value === 0);
    return empty.flatMap(({ service, attribute }) => {
      if (service === undefined) return [];
      const { address, port, protocol, resource } = service;
      const isOld = this.#old.services?.some(
        (each) => each.address === address && each.port === port && each.protocol === protocol,
      );
      const eligible = [...(this.#after.get(resource)?.keys() ?? [])];
      return isOld && isStuckOn(eligible, attribute, empty) ? resource : [];
    });
  }

  #members(): string[] {
    return this.#policy.nodes.filter(({ type }) => type === "member").map(({ name }) => name);
  }

  #cannotStart(check: ResourceCheck, all: readonly ResourceCheck[]): boolean {
    if (lacksPrerequisite(check)) {
      return all.some(
        (peer) =>
          peer.resource === check.resource &&
          lacksPrerequisite(peer) &&
          this.#hasDependenciesRunning(peer),
      );
    }
    if (check.unchecked === undefined) return this.#lacksParameter(check);
    // An unchecked node may have any agent or interface, but its parameters are known.
    const setups = this.#after.get(check.resource);
    const peers = all.filter(
      ({ resource, node, validation }) =>
        resource === check.resource &&
        validation !== "not-run" &&
        isSameSetup(setups?.get(node), setups?.get(check.node)),
    );
    return peers.length > 0 && peers.every((peer) => this.#lacksParameter(peer));
  }

  /** Until they run, the resources that start earlier may still mount a missing file or create a missing interface. */
  #hasDependenciesRunning({ resource, node }: ResourceCheck): boolean {
    const { before } = startOrder(this.#policy);
    const earlier = new Set(before.get(resource));
    for (const id of earlier) for (const next of before.get(id) ?? []) earlier.add(next);
    return [...earlier].every(
      (id) =>
        this.#report.resources.some((row) => row.resource === id && row.nodes.includes(node)) &&
        isSameSetup(this.#before.get(id)?.get(node), this.#after.get(id)?.get(node)),
    );
  }

  /** Meta-data can be wrong, so the agent must agree, and the resource must not have done without the parameter. */
  #lacksParameter({ resource, node, validation, problems }: ResourceCheck): boolean {
    const oldName = [...this.#newNames].find(([, to]) => to === resource)?.[0] ?? resource;
    const before = this.#before.get(oldName)?.get(node);
    const after = this.#after.get(resource)?.get(node);
    const old =
      before && after && isSameAgent(before.agent, after.agent) ? before.params : undefined;
    const isNew = ({ code, parameter = "" }: SetupProblem): boolean =>
      code === "MISSING_PARAM" &&
      (old === undefined || Boolean(old[parameter] || old[`${parameter}-file`]));
    return validation === "failed" && problems.some(isNew);
  }
}

function isStuckOn(
  nodes: readonly string[],
  attribute: string,
  stuck: readonly StuckAttribute[],
): boolean {
  return nodes.every((node) =>
    stuck.some((each) => each.node === node && each.attribute === attribute),
  );
}

function namesIn(rows: readonly { readonly resource: string }[]): string[] {
  return [...new Set(rows.map(({ resource }) => resource))];
}

function lacksPrerequisite({ problems }: ResourceCheck): boolean {
  return problems.some(({ code }) => PREVENTS_START.has(code));
}

/** Compares the agent, the parameters, and the clone options that agents validate. */
function isSameSetup(a: ResourceSetup | undefined, b: ResourceSetup | undefined): boolean {
  if (a === undefined || b === undefined) return false;
  const isSameKind = ["globally_unique", "promoted_max", "notify"].every(
    (name) => a.meta[name] === b.meta[name],
  );
  return isSameKind && isSameAgent(a.agent, b.agent) && isDeepStrictEqual(a.params, b.params);
}

function banOf({ resource, node }: ResourceCheck): LocationConstraint {
  return {
    kind: "location",
    id: `cannot start ${resource} on ${node}`,
    resource,
    node,
    score: -INFINITY_SCORE,
    rules: [],
  };
}

/** A cluster in which nothing runs yet, every node is online, and every health check passes. */
function healthyStatus(
  policy: PolicyDefinition,
  inForce: PolicyDefinition,
  report: StatusReport,
): ClusterStatus {
  const nodes = policy.nodes.map(({ name }) => {
    // The report includes the attributes of the definition in force, which would hide their new values.
    const defined = inForce.nodes.find((each) => each.name === name)?.attributes ?? [];
    const reported = Object.entries(
      report.nodes.find((each) => each.name === name)?.attributes ?? {},
    ).filter(([key]) => !TEMPORARY.test(key) && !defined.some(({ values }) => values.has(key)));
    const attributes = new Map([...reported, ...(policy.passedChecks ?? [])]);
    return {
      name,
      ...JOINED,
      attributes,
      history: [],
    } as const;
  });
  return { quorate: true, nodes, tickets: report.tickets ?? [] };
}
