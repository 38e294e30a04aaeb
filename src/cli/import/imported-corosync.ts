import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { type CorosyncCluster, readCorosyncConf } from "../../interop/corosync/corosync-conf.ts";
import type { PolicyNode } from "../../model/definition/policy-definition.ts";
import type { CliContext } from "../common/cli-context.ts";
import { readForeignText, readingFile, refuseOtherKind } from "../simulate/cib-text.ts";
import { readUsableCib } from "../simulate/simulate-input.ts";

export function readCorosync(
  path: string,
  err: CliContext["err"],
  hostAddresses?: ReadonlyMap<string, string>,
): CorosyncCluster {
  const text = readForeignText(path, err);
  refuseOtherKind(path, text, "corosync");
  return readingFile(path, () => readCorosyncConf(text, hostAddresses));
}

export interface CorosyncBeside {
  readonly corosync?: CorosyncCluster;
  readonly remark: string;
}

/**
 * Reads the corosync.conf next to a CIB, and uses it if it describes the same cluster. Returns
 * undefined if there is none.
 */
export function corosyncBeside(
  file: string,
  nodes: readonly PolicyNode[],
  err: CliContext["err"],
): CorosyncBeside | undefined {
  const path = join(dirname(file), "corosync.conf");
  if (!existsSync(path)) return undefined;
  const corosync = readCorosync(path, err);
  return isSameCluster(nodes, corosync)
    ? { corosync, remark: `- ${path} was read as well (to use another file: --corosync FILE)` }
    : { remark: `- ${path} was not read: it belongs to a cluster with different nodes` };
}

export interface CibBeside {
  readonly path: string;
  /** Whether it describes the same cluster. */
  readonly isSame: boolean;
}

/** Finds the cib.xml next to a corosync.conf; undefined if it is missing or unreadable. */
export function cibBeside(file: string, corosync: CorosyncCluster): CibBeside | undefined {
  const path = join(dirname(file), "cib.xml");
  if (!existsSync(path)) return undefined;
  try {
    const { nodes } = readUsableCib(path).definition;
    return { path, isSame: nodes.length > 0 && isSameCluster(nodes, corosync) };
  } catch {
    return undefined;
  }
}

/** Assumes a match if either file lists no nodes. */
function isSameCluster(nodes: readonly PolicyNode[], corosync: CorosyncCluster): boolean {
  const isUnknown = nodes.length === 0 || corosync.nodes.length === 0;
  return isUnknown || corosync.nodes.some((each) => hasNode(nodes, each));
}

type Named = Pick<CorosyncCluster["nodes"][number], "name" | "id">;

/** Every cluster has a node 1: numbers count only where corosync.conf has no names. */
function hasNode(nodes: readonly PolicyNode[], { name, id }: Named): boolean {
  return nodes.some((node) => node.name === name || (name === `node${id}` && node.id === id));
}
