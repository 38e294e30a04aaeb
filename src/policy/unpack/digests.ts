import { createHash } from "node:crypto";
import { digestText } from "../../model/agents/parameter-digest.ts";
import type { OperationRecord } from "../../model/cluster/cluster-status.ts";
import { compareVersions } from "../rules/compare-values.ts";
import { mergeSets } from "../rules/merge-sets.ts";
import type { Node, Resource } from "../state/entities.ts";
import type { DigestVerdict } from "../state/history-entries.ts";
import { containerHost, followsContainer } from "../state/resource-state.ts";
import type { WorkingSet } from "../state/working-set.ts";
import { findOperation, type OperationConfigs } from "./operation-config.ts";
import { ruleInput } from "./rule-input.ts";

/** The parameters of an operation and their digest. */
export interface OperationCall {
  readonly params: ReadonlyMap<string, string>;
  /** The names of the operation-specific parameters, if any. */
  readonly ownParams?: readonly string[];
  readonly digest: string;
}

/**
 * Computes digests of operation parameters. If the digest in a recorded result differs from the
 * current one, the operation must run again. The digests are identical to Pacemaker's, so that an
 * imported status matches (Pacemaker Administration, "Agents": reload).
 */
export class Digests {
  readonly #ws: WorkingSet;
  readonly #configs: OperationConfigs;
  readonly #params: (resource: Resource, node: Node | undefined) => ReadonlyMap<string, string>;
  readonly #calls = new WeakMap<ReadonlyMap<string, string>, Map<string, OperationCall>>();
  readonly #known = new Map<string, string>();
  /** Expired monitor failures, which are outdated regardless of their digest (see expiry.ts). */
  readonly outdated = new Set<OperationRecord>();

  constructor(
    ws: WorkingSet,
    configs: OperationConfigs,
    params: (resource: Resource, node: Node | undefined) => ReadonlyMap<string, string>,
  ) {
    this.#ws = ws;
    this.#configs = configs;
    this.#params = params;
  }

  /**
   * Like `compareAll`, but ignores secrets in sanitized input. They are masked there, and the
   * results carry a second digest that excludes them.
   */
  compare(
    resource: Resource,
    node: Node,
    record: OperationRecord,
    before?: OperationRecord,
  ): DigestVerdict {
    if (this.#isOutdated(record, before)) return "restart";
    const verdict = this.compareAll(resource, node, record);
    const differs = verdict === "changed" || verdict === "restart";
    if (!differs || !this.#ws.sanitized || record.secureDigest === undefined) return verdict;
    const secure = this.#secureFields(resource, node, record);
    return digestOf(secure) === record.secureDigest ? "match" : verdict;
  }

  /** An expired monitor is restarted, unless a recorded success shows that it is still running. */
  #isOutdated(record: OperationRecord, before: OperationRecord | undefined): boolean {
    if (!this.outdated.has(record)) return false;
    return before === undefined || before.restartDigest !== undefined || this.outdated.has(before);
  }

  /**
   * Compares all parameters of a result. A probe may also match the digest of the start, because a
   * node that probes a resource on its own initiative has only the start's parameters.
   */
  compareAll(resource: Resource, node: Node, record: OperationRecord): DigestVerdict {
    const verdict = this.#compareAs(record.operation, resource, node, record);
    const isProbe = record.operation === "monitor" && record.intervalMs === 0;
    if (!isProbe || verdict === "match") return verdict;
    return this.#compareAs("start", resource, node, record) === "match" ? "match" : verdict;
  }

  #compareAs(
    operation: string,
    resource: Resource,
    node: Node,
    record: OperationRecord,
  ): DigestVerdict {
    const { restartDigest, intervalMs } = record;
    // Some executors write an empty digest where they have none.
    const digest = record.digest === "" ? undefined : record.digest;
    if (digest === undefined && restartDigest === undefined) return "unknown";
    if (restartDigest === undefined) {
      // The common case: the digest is unchanged and the same on every node.
      if (this.callOn(resource, node, operation, intervalMs).digest === digest) return "match";
    }
    const { fields, own } = this.#fields(resource, node, operation, intervalMs);
    if (restartDigest !== undefined) {
      const restartFields = restartOnly(fields, record.forceRestart);
      if (digestOf(restartFields) !== restartDigest) return "restart";
    }
    if (digest === undefined) return "unknown";
    if (digestOf(fields) === digest) return "match";
    // An operation-specific parameter can be changed only by running the operation again.
    return own.size > 0 && intervalMs === 0 ? "restart" : "changed";
  }

  /** Returns the parameters without secrets. Before Pacemaker 2.1.5, only the agent's own count. */
  #secureFields(
    resource: Resource,
    node: Node,
    record: OperationRecord,
  ): ReadonlyMap<string, string> {
    const version = record.crmVersion ?? this.#ws.status.featureSet ?? SECURE_BY_LIST;
    const old = compareVersions(version, SECURE_BY_LIST) < 0;
    const fields = old
      ? withoutOwn(this.#params(resource, node))
      : this.#fields(resource, node, record.operation, record.intervalMs).fields;
    for (const name of record.secureParams?.split(" ") ?? []) fields.delete(name);
    // Pacemaker omits the timeout here, although it has included it when recording since 2.1.5.
    fields.delete("CRM_meta_timeout");
    if (old && resource.config.isFenceDevice) removeFenceParameters(fields);
    return fields;
  }

  /**
   * Returns an operation's current parameters and the digest to record with its result. Values that
   * do not depend on the node are cached.
   */
  callOn(resource: Resource, node: Node, operation: string, intervalMs: number): OperationCall {
    const params = this.#params(resource, node);
    const configured = findOperation(resource.config, operation, intervalMs);
    const anywhere = configured?.params.every((set) => set.rule === undefined) ?? true;
    if (!anywhere || followsContainer(resource.config)) {
      return this.#call(resource, node, operation, intervalMs);
    }
    let calls = this.#calls.get(params);
    if (calls === undefined) {
      calls = new Map();
      this.#calls.set(params, calls);
    }
    const key = `${operation}_${intervalMs}`;
    const call = calls.get(key) ?? this.#call(resource, node, operation, intervalMs);
    calls.set(key, call);
    return call;
  }

  #call(resource: Resource, node: Node, operation: string, intervalMs: number): OperationCall {
    const { fields, own } = this.#fields(resource, node, operation, intervalMs);
    const base = this.#params(resource, node);
    // Operation-specific parameters take precedence.
    const place = placeOf(resource);
    if (own.size + place.length === 0) return { params: base, digest: this.#digest(fields) };
    const params = new Map([...base, ...own, ...place]);
    const ownParams = own.size === 0 ? {} : { ownParams: [...own.keys()] };
    return { params, ...ownParams, digest: this.#digest(fields) };
  }

  /** Caches digests, because many resources have the same parameters or none. */
  #digest(fields: ReadonlyMap<string, string>): string {
    const text = digestText(fields);
    let digest = this.#known.get(text);
    if (digest === undefined) {
      digest = md5(text);
      this.#known.set(text, digest);
    }
    return digest;
  }

  /** Digests of a fence device's parameters, all of them and without secrets, for unfencing. */
  fenceDigests(resource: Resource, node: Node): { readonly all: string; readonly secure: string } {
    const { fields } = this.#fields(resource, node, "stonith-on", 0);
    const secure = new Map(fields);
    for (const secret of SECRETS) secure.delete(secret);
    const version = this.#ws.status.featureSet ?? SECURE_BY_LIST;
    if (compareVersions(version, SECURE_BY_LIST) < 0) removeFenceParameters(secure);
    return { all: digestOf(fields), secure: digestOf(secure) };
  }

  /** Returns the operation's parameters in the form that Pacemaker hashes. */
  #fields(
    resource: Resource,
    node: Node,
    operation: string,
    intervalMs: number,
  ): { fields: Map<string, string>; own: ReadonlyMap<string, string> } {
    const fields = new Map(this.#params(resource, node));
    const own = new Map<string, string>();
    const input = ruleInput(this.#ws, { nodeAttributes: node.attributes });
    const configured = findOperation(resource.config, operation, intervalMs);
    mergeSets(own, configured?.params ?? [], input);
    for (const [name, value] of own) if (!fields.has(name)) fields.set(name, value);
    for (const name of fields.keys()) if (isLeftOut(name)) fields.delete(name);
    for (const [name, value] of placeOf(resource)) fields.set(name, value);
    if (intervalMs > 0) {
      const { timeoutMs } = this.#configs.config(resource, operation, intervalMs);
      fields.set("CRM_meta_timeout", String(timeoutMs));
    }
    return { fields, own };
  }
}

/** Returns the `addr` parameter of a connection that is reached through its container's host. */
function placeOf(resource: Resource): readonly (readonly [string, string])[] {
  const host = followsContainer(resource.config) ? containerHost(resource) : undefined;
  return host === undefined ? [] : [["addr", host.name]];
}

const SECRETS = ["passwd", "password", "user"];

/** Internal parameters are excluded from digests. */
function isLeftOut(name: string): boolean {
  return (
    name.startsWith("CRM_meta") ||
    name === "id" ||
    name === "crm_feature_set" ||
    name === "op-digest" ||
    name === "on_node" ||
    name === "pcmk_external_ip"
  );
}

function withoutOwn(params: ReadonlyMap<string, string>): Map<string, string> {
  return new Map([...params].filter(([name]) => !isLeftOut(name)));
}

/** From this feature set on a secure digest leaves out exactly what the record lists. */
const SECURE_BY_LIST = "3.16.0";

const FENCE_PARAMETER =
  /^(provides|stonith-timeout|pcmk_(action_limit|delay_base|delay_max|host_argument|host_check|host_list|host_map)|pcmk_[^_]+_(action|timeout|retries))$/;

/** Removes the fencer's own parameters, which no agent's metadata declares. */
function removeFenceParameters(fields: Map<string, string>): void {
  for (const name of [...fields.keys()]) if (FENCE_PARAMETER.test(name)) fields.delete(name);
}

/** Keeps the parameters that the agent cannot reload, or all of them if the record has no list. */
function restartOnly(
  fields: ReadonlyMap<string, string>,
  forceRestart: string | undefined,
): ReadonlyMap<string, string> {
  if (forceRestart === undefined) return fields;
  const names = new Set(forceRestart.split(" "));
  return new Map([...fields].filter(([name]) => names.has(name)));
}

/** MD5 of the parameters written as one XML element, sorted by name. */
export function digestOf(fields: ReadonlyMap<string, string>): string {
  return md5(digestText(fields));
}

export function md5(text: string): string {
  return createHash("md5").update(text).digest("hex");
}
