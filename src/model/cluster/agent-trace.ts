import type { WallTime } from "../../core/units.ts";
import { resourceIdOf } from "../definition/instance-id.ts";
import type { AttributeRecord } from "./cib.ts";

/** Somebody wants to see what the agent of a resource does, step by step, on every node. */
export interface AgentTrace {
  /** Id in the definition, without an instance's number. */
  readonly resource: string;
  /** Only this one; absent: every operation. */
  readonly operation?: string;
  readonly author: string;
  readonly reason?: string;
  readonly at: WallTime;
  readonly expires: WallTime;
}

const PREFIX = "paceline-trace:";

/**
 * Traces are kept in the CIB as attributes of the cluster: a daemon of an earlier release replicates
 * those without a thought, where it could not read a new kind of override.
 */
export function traceAttribute(resource: string): string {
  return `${PREFIX}${resource}`;
}

/** The resource that an attribute of that name speaks of; undefined: it is no trace. */
export function tracedBy(name: string): string | undefined {
  return name.startsWith(PREFIX) ? name.slice(PREFIX.length) : undefined;
}

export function writeTrace({ resource: _, ...trace }: AgentTrace): string {
  return JSON.stringify(trace);
}

/** The trace that an attribute of the cluster stands for; undefined: it is another one. */
export function readTrace({ node, name, value }: AttributeRecord): AgentTrace | undefined {
  const resource = tracedBy(name);
  if (node !== undefined || resource === undefined) return undefined;
  try {
    const found = JSON.parse(value) as Omit<AgentTrace, "resource"> | null;
    const isTrace = typeof found?.author === "string" && typeof found.at === "number";
    if (!isTrace || typeof found.expires !== "number") return undefined;
    return { ...found, resource };
  } catch {
    return undefined;
  }
}

/** Those that are over are left out. */
export function tracesIn(
  attributes: readonly AttributeRecord[] | undefined,
  now: WallTime,
): AgentTrace[] {
  const found = (attributes ?? []).flatMap((each) => readTrace(each) ?? []);
  return found.filter(({ expires }) => expires > now);
}

/** `the agent of web is traced`, or what of it. */
export function traceWords({ resource, operation }: AgentTrace): string {
  return operation === undefined
    ? `${resource} is traced`
    : `${operation} of ${resource} is traced`;
}

/** Where the runs of a resource are written down; instances of a clone share the folder. */
export function traceFolder(resource: string): string {
  return resourceIdOf(resource).replace(/[^\w.-]|^\.+/g, "_");
}
