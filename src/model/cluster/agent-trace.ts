import type { WallTime } from "../../core/units.ts";
import { resourceIdOf } from "../definition/instance-id.ts";
import type { AttributeRecord } from "./cib.ts";

/** A request to trace a resource's agent on every node. */
export interface AgentTrace {
  /** Id in the definition, without an instance's number. */
  readonly resource: string;
  /** The operation to trace; absent for all operations. */
  readonly operation?: string;
  readonly author: string;
  readonly reason?: string;
  readonly at: WallTime;
  readonly expires: WallTime;
}

const PREFIX = "paceline-trace:";

/**
 * Traces are stored in the CIB as cluster attributes, because older daemons replicate unknown
 * attributes but cannot read a new kind of override.
 */
export function traceAttribute(resource: string): string {
  return `${PREFIX}${resource}`;
}

/** The resource that a trace attribute refers to; undefined for other attributes. */
export function tracedResource(name: string): string | undefined {
  return name.startsWith(PREFIX) ? name.slice(PREFIX.length) : undefined;
}

export function writeTrace({ resource: _, ...trace }: AgentTrace): string {
  return JSON.stringify(trace);
}

/** Parses a trace attribute; undefined for other attributes. */
export function readTrace({ node, name, value }: AttributeRecord): AgentTrace | undefined {
  const resource = tracedResource(name);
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

/** Returns the traces that have not expired. */
export function tracesIn(
  attributes: readonly AttributeRecord[] | undefined,
  now: WallTime,
): AgentTrace[] {
  const found = (attributes ?? []).flatMap((each) => readTrace(each) ?? []);
  return found.filter(({ expires }) => expires > now);
}

/** For example `web is traced` or `start of web is traced`. */
export function traceWords({ resource, operation }: AgentTrace): string {
  return operation === undefined
    ? `${resource} is traced`
    : `${operation} of ${resource} is traced`;
}

/** The folder for a resource's traces. Instances of a clone share it. */
export function traceFolder(resource: string): string {
  return resourceIdOf(resource).replace(/[^\w.-]|^\.+/g, "_");
}
