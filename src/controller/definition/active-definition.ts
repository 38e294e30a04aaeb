import { withPermanentAttributes } from "../../cib/attribute-policy.ts";
import { hasTrait } from "../../cib/attribute-traits.ts";
import { drainingWitnesses } from "../../cib/draining-witnesses.ts";
import { lastSites } from "../../cib/last-sites.ts";
import { applyOverrides } from "../../cib/override-policy.ts";
import { type LoadResult, loadDefinition } from "../../config/load-definition.ts";
import { type Note, note } from "../../core/note.ts";
import type { WallTime } from "../../core/units.ts";
import { withPromotionBans } from "../../drbd/promotion-bans.ts";
import type { Cib, DefinitionVersion, Override } from "../../model/cluster/cib.ts";
import type { MessagingConfig } from "../../model/cluster/peer.ts";
import type { Definition, NodeSettings } from "../../model/definition/definition.ts";
import { type PolicyDefinition, primitivesIn } from "../../model/definition/policy-definition.ts";
import type { AttributeSet } from "../../model/definition/rule.ts";
import type { StoppedValues } from "../../model/definition/stopped-settings.ts";
import { wantsUnfencing } from "../../policy/unpack/unfencing-wanted.ts";
import { hostPatience } from "../settings/host-patience.ts";
import { chainTo } from "../state/failure-reports.ts";
import { BalancingPause } from "./balancing-pause.ts";
import { withUnsupportedBlocked } from "./blocked-parts.ts";
import { earlierPolicies } from "./earlier-definitions.ts";

function leftOut(version: number): Note {
  const message = `definition ${version} of the cluster does not name this node: it runs nothing until one does`;
  return note("warn", "left-out", message, { version });
}

/** Ranks below all defaults in the definition. */
const LIVE_DEFAULTS: AttributeSet = {
  id: "paceline-live-defaults",
  score: -1_000_000,
  values: new Map([["multiple-active", "stop_unexpected"]]),
};

/** A node advertises that it is stuck once its main loop has not run for this long. */
const STUCK_AFTER_MS = 10_000;

/**
 * The definition in force on this node, with the operator's overrides: the committed one, or the
 * local file until there is one. If the committed definition omits this node, the node makes no
 * decisions and keeps the previous one, so that peers can reach it when it is added again.
 */
export class ActiveDefinition {
  readonly #self: string;
  readonly #offline: StoppedValues;
  /** The definition in this node's file. */
  readonly local: Definition;
  #definition: Definition;
  #unfencingAgents: ReadonlySet<string> = new Set();
  #mentionsUnfencing: boolean;
  #committed = false;
  readonly #pause = new BalancingPause();
  #cache:
    | {
        readonly cib: Cib;
        readonly definition: Definition;
        readonly until: WallTime;
        readonly policy: PolicyDefinition;
        readonly nextExpiry: WallTime | undefined;
      }
    | undefined;

  /** The nodes of the local file, while its addresses are in use (see `moved-nodes.ts`). */
  moved: readonly NodeSettings[] | undefined;
  /** How often local and committed addresses have alternated; undefined if they need not. */
  turns: number | undefined;
  /** This node has lost stored changes, so its definition and overrides may be incomplete. */
  isStateLost = false;
  /** A member has a contradicting history, and an operator must choose between them. */
  isDisputed = false;
  #leftOutBy: DefinitionVersion | undefined;
  #loaded: { readonly text: string; readonly result: LoadResult } | undefined;
  #heard = 0;

  constructor(self: string, local: Definition, offline: StoppedValues = {}) {
    this.#offline = offline;
    this.#self = self;
    this.local = local;
    this.#definition = local;
    this.#mentionsUnfencing = wantsUnfencing(local.policy);
  }

  get definition(): Definition {
    return this.#definition;
  }

  /** Whether the cluster has committed a definition for this node. */
  get committed(): boolean {
    return this.#committed;
  }

  /** The version of the committed definition, if that does not name this node. */
  get leftOutBy(): number | undefined {
    return this.#leftOutBy?.version;
  }

  /** The version adopted from a peer; 0 if there is none or the local CIB has caught up. */
  get heardVersion(): number {
    return this.#heard;
  }

  /** Version numbers of different epochs cannot be compared. */
  forgetHeard(): void {
    this.#heard = 0;
  }

  /** Adopts the definition in the CIB. */
  update(cib: Cib): { changed: boolean; notes: Note[] } {
    const version = cib.definition;
    if (version === undefined || version === this.#leftOutBy || version.version < this.#heard) {
      return { changed: false, notes: [] };
    }
    this.#leftOutBy = undefined;
    this.#heard = 0;
    const first = !this.#committed;
    if (!this.#pause.lastsWith(cib.overrides)) this.#pause.end();
    if (version.text === this.#definition.text) {
      this.#committed = true;
      return { changed: first, notes: [] };
    }
    const { definition, diagnostics } = this.#load(version.text);
    if (definition?.nodes.every(({ name }) => name !== this.#self)) {
      this.#leftOutBy = version;
      return { changed: false, notes: [leftOut(version.version)] };
    }
    this.#committed = true;
    if (definition === undefined) {
      // A later release wrote it. Keep the current definition and tell the operator.
      return {
        changed: false,
        notes: [
          note(
            "error",
            "definition-unreadable",
            `this version cannot read definition ${version.version}: the previous one stays in force; upgrade this node`,
            { problems: diagnostics.slice(0, 5).map((problem) => problem.message) },
          ),
        ],
      };
    }
    this.#take(definition);
    if (!first) this.#pause.begin(cib.overrides);
    return { changed: true, notes: [] };
  }

  resumeBalancing(): void {
    if (this.#cache?.policy.pausesBalancing) this.#cache = undefined;
    this.#pause.end();
  }

  /**
   * Adopts a definition that a peer reports as committed. Returns false if it is not newer or is
   * unusable.
   */
  hear(version: number, text: string): boolean {
    const { definition } = this.#load(text);
    if (version <= this.#heard || definition?.cluster !== this.#definition.cluster) return false;
    if (definition.nodes.every(({ name }) => name !== this.#self)) return false;
    this.#heard = version;
    this.#leftOutBy = undefined;
    this.#take(definition);
    return true;
  }

  #take(definition: Definition): void {
    this.#definition = definition;
    this.#mentionsUnfencing = wantsUnfencing(definition.policy);
  }

  /** Parses a committed text. Returns undefined if this release cannot read it. */
  read(text: string): Definition | undefined {
    if (text === this.#definition.text) return this.#definition;
    return this.#load(text).definition;
  }

  /** Caches the result for the last text. */
  #load(text: string): LoadResult {
    if (this.#loaded?.text !== text) {
      this.#loaded = { text, result: loadDefinition(text, { inForce: true }) };
    }
    return this.#loaded.result;
  }

  /**
   * Adapts the policy for a running cluster. After a split, an instance may be active twice.
   * Pacemaker restarts it by default; paceline stops only the surplus copy, so service continues.
   */
  #live(cib: Cib, definition = this.#definition): PolicyDefinition {
    const attributes = (cib.attributes ?? []).filter(({ name }) =>
      hasTrait("permanent", name, "rules"),
    );
    const policy = withPermanentAttributes(withUnsupportedBlocked(definition.policy), attributes);
    return {
      ...withPromotionBans(policy, cib),
      resourceDefaults: [...policy.resourceDefaults, LIVE_DEFAULTS],
      keepsMonitoredCopy: true,
      keepsPromotedGroup: true,
      keepsGroupOrder: true,
      awaitsFencingOfMembers: true,
      pausesBalancing:
        definition.text !== this.#definition.text || this.#pause.lastsWith(cib.overrides),
      earlier: earlierPolicies(cib, definition.text),
      lastSites: lastSites(cib),
      draining: drainingWitnesses(cib, definition),
      ...(this.#hasUnfencing ? { providesUnfencing: true } : {}),
    };
  }

  /** Sets the agents whose metadata requires unfencing whenever a node joins. */
  setUnfencingAgents(agents: readonly string[]): void {
    this.#unfencingAgents = new Set(agents);
    this.#cache = undefined;
  }

  /** Whether resources may have to wait for a node to be unfenced. */
  get wantsUnfencing(): boolean {
    return this.#mentionsUnfencing || this.#hasUnfencing;
  }

  get #hasUnfencing(): boolean {
    const { devices } = this.#definition.fencing;
    return devices.some(({ agent, options }) => {
      const provides = options.get("provides");
      return provides === undefined ? this.#unfencingAgents.has(agent) : provides === "unfencing";
    });
  }

  /** The policy with the overrides of the CIB, and when the next of them expires. */
  policy(cib: Cib, wall: WallTime): { policy: PolicyDefinition; nextExpiry?: WallTime } {
    const cached = this.#cache;
    if (cached?.cib !== cib || cached.definition !== this.#definition || wall >= cached.until) {
      const applied = applyOverrides(this.#live(cib), cib.overrides, wall);
      this.#cache = {
        cib,
        definition: this.#definition,
        until: applied.nextExpiry ?? Number.POSITIVE_INFINITY,
        policy: applied.policy,
        nextExpiry: applied.nextExpiry,
      };
    }
    const { policy, nextExpiry } = this.#cache as NonNullable<typeof cached>;
    return nextExpiry === undefined ? { policy } : { policy, nextExpiry };
  }

  /** The policy that would result from adding `override` and dropping the `removed` ones. */
  withOverride(
    cib: Cib,
    override: Override | undefined,
    wall: WallTime,
    removed: readonly string[] = [],
  ): PolicyDefinition {
    const others = cib.overrides.filter(({ id }) => id !== override?.id && !removed.includes(id));
    const all = override === undefined ? others : [...others, override];
    return applyOverrides(this.#live({ ...cib, overrides: all }), all, wall).policy;
  }

  /** The policy that would result from another definition with the current overrides. */
  withDefinition(
    cib: Cib,
    definition: Definition,
    wall: WallTime,
    removed: readonly string[] = [],
  ): PolicyDefinition {
    const overrides = cib.overrides.filter(({ id }) => !removed.includes(id));
    return applyOverrides(this.#live({ ...cib, overrides }, definition), overrides, wall).policy;
  }

  /** The id of a resource and the ids of its primitives. */
  expand(id: string): Set<string> {
    const found = chainTo(this.#definition.policy.resources, id).at(-1);
    const ids = new Set([id]);
    if (found !== undefined) for (const primitive of primitivesIn(found)) ids.add(primitive.id);
    return ids;
  }

  messagingConfig(self: string): MessagingConfig {
    const { cluster, messaging, nodes } = this.#definition;
    return {
      cluster,
      self,
      transport: messaging.transport,
      group: messaging.group,
      port: Number(this.#offline["messaging.port"] ?? messaging.port),
      advertIntervalMs: messaging.advertIntervalMs,
      maxDatagram: messaging.maxDatagram,
      stuckAfterMs: STUCK_AFTER_MS,
      nodes: (this.moved ?? nodes).map(({ name, addresses }) => ({ name, addresses })),
      ...hostPatience(this.#definition),
      ...(this.moved && { haveMoved: true }),
    };
  }
}
