import { parse } from "yaml";
import {
  type Draft,
  familyOf,
  mentions,
  parentOf,
  primitivesOf,
  type Tree,
  topLevel,
  WRITER_AGENT,
} from "./draft.ts";

/** These settings give up the protection against two owners during a fault. */
const WAIVES_FENCING =
  /(fencing-enabled|stonith-enabled|startup-fencing|enable-startup-probes): false|requires: (nothing|quorum)|harmless-twice: true|no-quorum-policy: ignore|discovery: (never|exclusive)/;

/** These settings ask the cluster to leave resources running that it would otherwise stop. */
const LEAVES_RUNNING =
  /(is[-_]managed(-default)?|stop-(orphan|removed)-resources): false|maintenance(-mode)?: true/;

/** A definition's requirements, read from the YAML without the product's loader or planner. */
export class Demands {
  readonly text: string;
  readonly #draft: Draft;

  constructor(text: string) {
    this.text = text;
    this.#draft = parse(text);
  }

  get toleratesFaults(): boolean {
    return !WAIVES_FENCING.test(this.text);
  }

  get leavesRunning(): boolean {
    return LEAVES_RUNNING.test(this.text);
  }

  /** The settings by which the nodes find and count each other. */
  get membership(): string {
    return JSON.stringify(["nodes", "messaging", "quorum"].map((section) => this.#draft[section]));
  }

  /** The generator writes delays in seconds. */
  get longestStartDelayMs(): number {
    const delays = [...this.text.matchAll(/start-delay: (\d+)s/g)];
    return Math.max(0, ...delays.map(([, seconds]) => Number(seconds) * 1_000));
  }

  get fencesOnFailure(): boolean {
    return this.text.includes("on-fail: fence");
  }

  /** The failure of one resource then moves all others off its node. */
  get entersStandbyOnFailure(): boolean {
    return this.text.includes("on-fail: standby");
  }

  /**
   * A resource that can never start may also fail every stop. `on-fail: fence` then has its nodes fenced in turn, and
   * `on-fail: restart` repeats the stop for ever, so nothing settles.
   */
  get asksForLoop(): boolean {
    const isMistyped = (name: string): boolean =>
      !this.volumeOf(name) || "device" in this.#draft.resources[name]!.params!;
    return (
      /on-fail: (fence|restart)\b/.test(this.text) &&
      (this.withoutAgent.length > 0 || primitivesOf(this.#draft).some(isMistyped))
    );
  }

  /** These fail without a record, because no agent runs. */
  get withoutAgent(): string[] {
    return primitivesOf(this.#draft).filter((name) => {
      const { agent, template = "" } = this.#draft.resources[name]!;
      return (agent ?? this.#draft.templates?.[template]?.agent) !== WRITER_AGENT;
    });
  }

  isWitness(node: string): boolean {
    return this.#draft.nodes[node]?.["role"] === "witness";
  }

  /** The test cluster has only the first link. */
  addressOf(node: string): unknown {
    return [this.#draft.nodes[node]?.["addresses"]].flat()[0];
  }

  volumeOf(resource: string): string | undefined {
    return this.#draft.resources[resource]?.params?.["volume"]?.toString();
  }

  has(resource: string): boolean {
    return resource in this.#draft.resources;
  }

  /** The largest number of started or promoted writers of a volume. */
  limit(volume: string, role: "start" | "promote"): number {
    const nodes = Object.keys(this.#draft.nodes).length;
    const limits = primitivesOf(this.#draft)
      .filter((name) => this.volumeOf(name) === volume)
      .map((name) => {
        const meta = this.#cloneMeta(name);
        if (meta === undefined) return 1;
        if (role === "start") return Number(meta["clone-max"] ?? nodes);
        return Number(meta["promoted-max"] ?? meta["master-max"] ?? 1);
      });
    return limits.reduce((sum, each) => sum + each, 0);
  }

  membersBefore(resource: string): string[] {
    const members = this.#draft.resources[parentOf(this.#draft, resource) ?? ""]?.group ?? [];
    return members.slice(0, members.indexOf(resource));
  }

  /** The resources that groups, clones and constraints connect with one of these. */
  tiedTo(resources: Iterable<string>): Set<string> {
    const draft = this.#draft;
    const names = Object.keys(draft.resources);
    const ties = [
      ...topLevel(draft).map((name) => familyOf(draft, name)),
      ...Object.values(draft.constraints ?? {})
        .flat()
        .map((constraint) => names.filter((name) => mentions(constraint, name))),
    ];
    const tied = new Set(resources);
    for (const name of tied) {
      for (const other of ties.filter((tie) => tie.includes(name)).flat()) tied.add(other);
    }
    return tied;
  }

  #cloneMeta(name: string): Tree | undefined {
    const parent = parentOf(this.#draft, name);
    if (parent === undefined) return undefined;
    const { clone, meta } = this.#draft.resources[parent]!;
    const defaults = this.#draft["defaults"] as { resource?: Tree } | undefined;
    return clone === undefined ? this.#cloneMeta(parent) : { ...defaults?.resource, ...meta };
  }
}
