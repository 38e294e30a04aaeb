import { withList } from "../../core/listed-text.ts";
import { isTrue } from "../../core/written-boolean.ts";
import type {
  FencingSettings,
  NoQuorumPolicy,
  QuorumSettings,
  SafetyChoices,
} from "../../model/definition/definition.ts";
import type {
  PrimitiveDefinition,
  ResourceDefinition,
} from "../../model/definition/policy-definition.ts";
import { primitivesIn } from "../../model/definition/policy-definition.ts";
import { propertyOf } from "../../model/definition/property-values.ts";
import { resolvedResources, topResources } from "../../model/definition/resolved-resources.ts";
import type { NodeSource } from "../sections/nodes-section.ts";
import type { Span } from "../yaml/source-text.ts";
import { fencingLoopFindings } from "./fencing-loop-checks.ts";
import { harmlessAdvice, harmlessFindings, withHarmlessAdvice } from "./harmless-checks.ts";
import type { SafetyFacts, SafetyFinding } from "./safety-facts.ts";
import { unusedFencingFindings } from "./unused-fencing.ts";
import { tieBreakersIn, unusedTieBreakerFindings } from "./unused-tie-breakers.ts";
import { watchdogFindings, watchdogWaitIn } from "./watchdog-checks.ts";

export interface SafetyDecision {
  readonly choices: SafetyChoices;
  readonly quorum: QuorumSettings;
  readonly findings: readonly SafetyFinding[];
}

/** Agents that at most hold an address. Running one twice disrupts clients but destroys no data. */
const ADDRESS_AGENTS = [
  "vip",
  "provider-address",
  "probe-port",
  "IPaddr",
  "IPaddr2",
  "IPv6addr",
  "IPsrcaddr",
  "VIPArip",
  "Dummy",
  "dummy",
];

const DECIDE_SPLIT =
  "add fencing, a node with role: witness, quorum: { arbiter: ADDRESS } or quorum: { auto-tie-breaker: true }";

/**
 * Chooses the safety settings that the definition omits. Fencing is enabled if devices exist. Two
 * voting nodes without a tie-breaker both continue after a split, as with Keepalived, if all
 * resources may run twice; otherwise the definition is rejected. With fencing, two nodes use
 * `two-node`: the survivor takes over once the other node is fenced.
 */
export function decideSafety(facts: SafetyFacts): SafetyDecision {
  const given = givenChoices(facts);
  const stonith = facts.simulation && hasStonithResource(facts.resources);
  const hasDevices = facts.fencing.devices.length > 0 || stonith;
  const fencingEnabled = given.fencing ?? (hasDevices || watchdogWaitIn(facts.properties) > 0);
  const openSplit = isSplitOpen(facts, fencingEnabled) && given.noQuorum === undefined;
  const neverWaits = facts.quorum.waitForAllGiven && !facts.quorum.settings.waitForAll;
  const choices: SafetyChoices = {
    noQuorumPolicy: given.noQuorum ?? (openSplit ? "ignore" : "stop"),
    noQuorumPolicyIsDefault: given.noQuorum === undefined,
    fencingEnabled,
    fencingEnabledIsDefault: given.fencing === undefined,
    ...(fencingEnabled && neverWaits && { fencesAfterBoot: true }),
    // Clones count too, because a promotable clone must not be promoted twice.
    harmlessTwice: facts.resources
      .flatMap(primitivesIn)
      .every((each) => isHarmlessTwice(each, facts)),
  };
  const quorum = decideTwoNode(facts, fencingEnabled);
  const pings = pingFindings(facts, choices);
  // These findings already mention the lack of fencing.
  const isReported = openSplit || pings.length > 0 || (!facts.simulation && hasDevices);
  const findings = [
    ...(openSplit ? splitFindings(facts) : []),
    ...ignoreFindings(facts, given.noQuorum, fencingEnabled),
    ...pings,
    ...evenSplitFindings(facts, choices),
    ...watchdogFindings(facts, fencingEnabled),
    ...fencingFindings(facts, choices, hasDevices, isReported),
    ...unusedFencingFindings(facts, fencingEnabled),
    ...unusedTieBreakerFindings(facts, choices),
    ...fencingLoopFindings(facts),
    ...harmlessFindings(exclusivePrimitives(facts), facts),
  ];
  if (!propertyOf(facts, "observe-only")) return { choices, quorum, findings };
  const { fencesAfterBoot, ...rest } = choices;
  return {
    choices: { ...rest, fencingEnabled: false, isObserving: true },
    quorum,
    findings: [...findings, ...observingFindings(facts)],
  };
}

/** A cluster that manages resources must not be left without its fencing and its guardian. */
function observingFindings({ properties, propertySpans }: SafetyFacts): SafetyFinding[] {
  const sets = properties.filter(({ values }) => values.has("maintenance-mode"));
  const isInMaintenance =
    sets.some(({ rule }) => rule === undefined) &&
    sets.every(({ values }) => isTrue(values.get("maintenance-mode")));
  if (isInMaintenance) return [];
  return [
    {
      severity: "error",
      code: "OBSERVING_WITHOUT_MAINTENANCE",
      span: propertySpans.get("observe-only"),
      message: "observe-only needs maintenance-mode: true, because it suspends fencing",
      hint: "finish the hand-over with paceline adopt; or, once the other cluster manager has ended on all nodes, remove observe-only first",
    },
  ];
}

function givenChoices(facts: SafetyFacts): { noQuorum?: NoQuorumPolicy; fencing?: boolean } {
  const noQuorum = propertyOf(facts, "no-quorum-policy");
  const fencing = propertyOf(facts, "fencing-enabled");
  return {
    ...(noQuorum === undefined ? {} : { noQuorum }),
    ...(fencing === undefined ? {} : { fencing }),
  };
}

function voters(facts: SafetyFacts): NodeSource[] {
  return facts.nodes.filter((node) => (node.settings?.votes ?? 0) > 0);
}

/** Returns the nodes that may run resources. */
function workers(facts: SafetyFacts): NodeSource[] {
  return facts.nodes.filter((node) => node.settings?.role === "full");
}

/** Returns true for two equal voters with neither fencing nor a tie-breaker. */
function isSplitOpen(facts: SafetyFacts, fencingEnabled: boolean): boolean {
  const [one, two, ...more] = voters(facts);
  if (one === undefined || two === undefined || more.length > 0 || fencingEnabled) return false;
  if (one.settings!.votes !== two.settings!.votes) return false;
  // With one node beside a witness nothing can run twice.
  if (workers(facts).length < 2) return false;
  return !hasTieBreaker(facts.quorum.settings);
}

function hasTieBreaker(quorum: QuorumSettings): boolean {
  return tieBreakersIn(quorum).length > 0;
}

/** Both sides of a split may reach a ping target, so it can exclude a side but never choose one. */
function pingFindings(facts: SafetyFacts, choices: SafetyChoices): SafetyFinding[] {
  const { pingTargets, disk, arbiter } = facts.quorum.settings;
  const votes = voters(facts).reduce((sum, node) => sum + node.settings!.votes, 0);
  const isAlone = pingTargets.length > 0 && disk === undefined && arbiter === undefined;
  if (!isAlone || votes % 2 > 0 || choices.fencingEnabled) return [];
  if (choices.noQuorumPolicy === "ignore") return [];
  return [
    {
      severity: "warning",
      code: "PING_DECIDES_NOTHING",
      span: facts.nodesSpan,
      message:
        "ping-targets alone let neither side of an even split continue: both may reach them, " +
        "so the side that does fences the other first, and there is no fencing",
      hint:
        "configure fencing devices, or let an arbiter or a disk decide (quorum: { arbiter: ADDRESS })" +
        (choices.harmlessTwice
          ? "; or write properties: { no-quorum-policy: ignore } if both sides may continue"
          : ""),
    },
  ];
}

function decideTwoNode(facts: SafetyFacts, fencingEnabled: boolean): QuorumSettings {
  const { settings, twoNodeGiven, waitForAllGiven } = facts.quorum;
  if (twoNodeGiven || !fencingEnabled || hasTieBreaker(settings)) return settings;
  const [one, two, ...more] = voters(facts).map((node) => node.settings!.votes);
  if (more.length > 0 || one !== two) return settings;
  const waitForAll = waitForAllGiven ? settings.waitForAll : true;
  return { ...settings, twoNode: true, waitForAll };
}

/** An inherited mark does not count here: it must neither waive the refusal, nor keep a stored definition from loading. */
function splitFindings(facts: SafetyFacts): SafetyFinding[] {
  const names = voters(facts).map((node) => node.name);
  const harmed = facts.resources
    .flatMap(primitivesIn)
    .filter((each) => !isHarmlessTwice(each, facts, "own"));
  const first = harmed[0];
  if (first === undefined) {
    return [
      {
        severity: "warning",
        code: "SPLIT_BOTH_ACTIVE",
        span: facts.nodesSpan,
        message: `if ${names.join(" and ")} lose each other, both continue and both hold all addresses`,
        hint: `${DECIDE_SPLIT}, or accept it with properties: { no-quorum-policy: ignore }`,
      },
    ];
  }
  const mark = harmlessAdvice(harmed, facts);
  const others = harmed.length > 1 ? ` (and ${harmed.length - 1} more)` : "";
  return [
    {
      severity: "error",
      code: "SPLIT_UNDECIDED",
      span: facts.nodesSpan,
      message:
        `nothing decides which node continues if ${names.join(" and ")} lose each other, ` +
        `and ${first.id}${others} must not run twice`,
      hint: withList("choose one of these", [
        DECIDE_SPLIT,
        "let both sides stop, with properties: { no-quorum-policy: stop }",
        mark && `${mark} and write no-quorum-policy: ignore (both continue)`,
      ]),
    },
  ];
}

/** Warns if four or more nodes can split evenly, and if the `suicide` policy lacks fencing. */
function evenSplitFindings(facts: SafetyFacts, choices: SafetyChoices): SafetyFinding[] {
  const votes = voters(facts).map((node) => node.settings!.votes);
  const total = votes.reduce((sum, each) => sum + each, 0);
  const findings: SafetyFinding[] = [];
  if (choices.noQuorumPolicy === "suicide" && !choices.fencingEnabled) {
    findings.push({
      severity: "warning",
      code: "SUICIDE_WITHOUT_FENCING",
      span: facts.propertySpans.get("no-quorum-policy"),
      message: "no-quorum-policy: suicide needs fencing: without it, it acts like stop",
      hint: "configure fencing devices, or write no-quorum-policy: stop",
    });
  }
  const even = votes.length >= 4 && total % 2 === 0 && !hasTieBreaker(facts.quorum.settings);
  if (even && choices.noQuorumPolicy !== "ignore") {
    findings.push({
      severity: "warning",
      code: "EVEN_SPLIT",
      span: facts.nodesSpan,
      message: `${total} votes can split into halves of ${total / 2}, and then neither has quorum`,
      hint: "a witness makes the total odd; or quorum: { auto-tie-breaker: true } lets one half continue",
    });
  }
  return findings;
}

/** Warns of an explicit `no-quorum-policy: ignore` if some resource must not run twice. */
function ignoreFindings(
  facts: SafetyFacts,
  noQuorum: NoQuorumPolicy | undefined,
  fencingEnabled: boolean,
): SafetyFinding[] {
  if (noQuorum !== "ignore" || fencingEnabled || voters(facts).length < 2) return [];
  const harmed = facts.resources
    .flatMap(primitivesIn)
    .filter((each) => !isHarmlessTwice(each, facts));
  // Holding addresses on both sides is Keepalived's behaviour, and the user has chosen it.
  if (harmed.length === 0) return [];
  return [
    {
      severity: "warning",
      code: "SPLIT_BOTH_ACTIVE",
      span: facts.propertySpans.get("no-quorum-policy"),
      message: `with no-quorum-policy: ignore a split makes each side run ${nameSome(harmed)}`,
      hint: withHarmlessAdvice(DECIDE_SPLIT, harmed, facts),
    },
  ];
}

function fencingFindings(
  facts: SafetyFacts,
  choices: SafetyChoices,
  hasDevices: boolean,
  isReported: boolean,
): SafetyFinding[] {
  const span = facts.propertySpans.get("fencing-enabled");
  if (choices.fencingEnabled) return enabledFindings(facts, hasDevices, span);
  // Skip the warning if the risk is already reported, or was accepted explicitly.
  if (isReported || choices.noQuorumPolicy === "ignore" || workers(facts).length < 2) return [];
  // Each of the two nodes stops without the other, so nothing starts twice.
  if (isSplitOpen(facts, false)) return [];
  const exclusive = exclusivePrimitives(facts);
  const holding = exclusive.filter((each) => !isHarmlessTwice(each, facts));
  if (holding.length === 0) return [];
  if (choices.fencingEnabledIsDefault) {
    return [
      {
        severity: "warning",
        code: "FENCING_NOT_CHOSEN",
        span: facts.nodesSpan,
        message:
          "there is no fencing: a node that hangs without being dead may still run " +
          `${nameSome(holding)} while another node starts it`,
        hint: withHarmlessAdvice("configure fencing devices", holding, facts),
      },
    ];
  }
  return [
    {
      severity: "warning",
      code: "FENCING_DISABLED",
      span,
      message: `fencing is switched off: nothing makes sure that ${nameSome(holding)} never ${holding.length === 1 ? "runs" : "run"} twice`,
      hint: withHarmlessAdvice(
        hasDevices
          ? "devices are configured, so set fencing-enabled: true"
          : "configure fencing devices",
        holding,
        facts,
      ),
    },
  ];
}

function enabledFindings(
  facts: SafetyFacts,
  hasDevices: boolean,
  span: Span | undefined,
): SafetyFinding[] {
  const watchdog = propertyOf(facts, "fencing-watchdog-timeout");
  if (/[1-9]/.test(watchdog)) return [];
  if (!hasDevices) {
    return [
      {
        severity: "error",
        code: "NO_FENCING_DEVICE",
        span,
        message:
          "fencing-enabled is true, but there is no device: the resources of a lost node stay down",
        hint: "configure fencing devices, or a fencing-watchdog-timeout, or write fencing-enabled: false",
      },
    ];
  }
  return facts.nodes
    .filter((node) => isUnfenceable(facts.fencing, node))
    .map((node) => ({
      severity: "warning" as const,
      code: "NODE_NOT_FENCEABLE",
      span: node.span,
      message: `no fencing device is configured for ${node.name}: its resources stay down if it is lost`,
      hint: `add it to the targets of a device, or give it one of its own`,
    }));
}

function isUnfenceable(fencing: FencingSettings, node: NodeSource): boolean {
  if (node.settings?.role !== "full" || fencing.devices.length === 0) return false;
  if (fencing.topology.has(node.name)) return false;
  return !fencing.devices.some((device) => {
    return device.targets.length === 0 || device.targets.includes(node.name);
  });
}

function nameSome(primitives: readonly PrimitiveDefinition[]): string {
  const names = primitives.slice(0, 3).map((each) => each.id);
  // With the count, an edit that adds a resource causes a new warning.
  const more = primitives.length - names.length;
  return more > 0 ? `${names.join(", ")} and ${more} more` : names.join(", ");
}

function isHarmlessTwice(
  { id }: PrimitiveDefinition,
  facts: SafetyFacts,
  marks: "inherited" | "own" = "inherited",
): boolean {
  const resource = resolvedResources(facts).get(id)!;
  const { agent } = resource;
  const options = marks === "own" ? resource.ownOptions() : resource.options;
  return (
    options.value("harmless-twice") ??
    (agent?.class === "ocf" && ADDRESS_AGENTS.includes(agent.type))
  );
}

function hasStonithResource(resources: readonly ResourceDefinition[]): boolean {
  return resources.flatMap(primitivesIn).some((each) => each.agent?.class === "stonith");
}

/**
 * Returns the primitives that need exclusive access: those outside clones and bundles, and those in
 * promotable clones.
 */
function exclusivePrimitives(facts: SafetyFacts): PrimitiveDefinition[] {
  return topResources(facts)
    .filter(
      ({ written: { kind }, isPromotable }) =>
        isPromotable || kind === "primitive" || kind === "group",
    )
    .flatMap(({ written }) => primitivesIn(written))
    .filter((each) => each.agent?.class !== "stonith");
}
