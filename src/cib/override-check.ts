import { didYouMean } from "../core/suggestion.ts";
import type { WallTime } from "../core/units.ts";
import { isServerOverride, type Override } from "../model/cluster/cib.ts";
import { overrideId } from "../model/cluster/override-id.ts";
import type { Definition } from "../model/definition/definition.ts";
import type { Diagnostic } from "../model/definition/diagnostic.ts";
import { resourceIdOf } from "../model/definition/instance-id.ts";
import { sitesOf, targetedSite } from "../model/definition/node-sites.ts";
import { resolvedResources } from "../model/definition/resolved-resources.ts";
import { serverIds } from "../model/definition/service-definition.ts";
import { type FoundResource, findResource, walkResources } from "./override-target.ts";

/** Author and reason are part of every status report, so they must be short. */
const TEXT_LENGTH_MAX = 500;

/** Validates a new override, and suggests corrections for misspelled names. */
export function checkOverride(
  definition: Definition,
  override: Override,
  now: WallTime,
): Diagnostic | undefined {
  return checkForm(override, now) ?? checkTarget(definition, override);
}

function checkForm(override: Override, now: WallTime): Diagnostic | undefined {
  const { kind, target, node, author, reason, expires } = override;
  if (override.id !== overrideId(kind, target, node))
    return invalid(`the id of this override must be ${overrideId(kind, target, node)}`);
  if (author === "") return invalid("an override needs an author");
  if (author.length > TEXT_LENGTH_MAX || (reason?.length ?? 0) > TEXT_LENGTH_MAX)
    return invalid(`author and reason may have at most ${TEXT_LENGTH_MAX} characters`);
  if (expires !== undefined && expires <= now)
    return invalid("it would have expired already", "give an expiry in the future, such as 2h");
  const needsNode = kind === "migrate" || kind === "ban";
  if (needsNode && node === undefined) return invalid(`a ${kind} needs a node`);
  if (!needsNode && node !== undefined) return invalid(`a ${kind} takes no node`);
  if (!needsNode && override.role !== undefined) return invalid(`a ${kind} takes no role`);
  return undefined;
}

function checkTarget(definition: Definition, override: Override): Diagnostic | undefined {
  const { kind, target } = override;
  if (isServerOverride(kind)) return checkServer(definition, target);
  const site = targetedSite(target);
  if (kind === "standby" && site !== undefined) return checkSite(definition, site);
  const isNode = nodeNames(definition).includes(target);
  if (kind === "standby" || (kind === "maintenance" && isNode))
    return checkNode(definition, target, kind);
  const found = findResource(definition.policy, target);
  if (found === undefined) return unknownResource(definition, target, kind === "maintenance");
  if (kind === "migrate" || kind === "ban") return checkPlace(definition, override, found);
  return checkNotInstanced(found, kind);
}

function checkSite({ nodes }: Definition, site: string): Diagnostic | undefined {
  const sites = sitesOf(nodes);
  if (!sites.includes(site))
    return diagnostic("UNKNOWN_SITE", `there is no site ${site}`, didYouMean(site, sites));
  if (nodes.some((node) => node.site === site && node.role === "full")) return undefined;
  return invalid(
    `site ${site} has only witnesses: it runs no resources, so standby has no meaning there`,
  );
}

function checkServer(definition: Definition, target: string): Diagnostic | undefined {
  const known = serverIds(definition);
  if (known.includes(target)) return undefined;
  const hint = didYouMean(target, known, "`paceline server list` shows them");
  return diagnostic("UNKNOWN_SERVER", `there is no server ${target}`, hint);
}

function checkPlace(
  definition: Definition,
  override: Override,
  found: FoundResource,
): Diagnostic | undefined {
  const { kind, target, node, role } = override;
  const isPromotable =
    found.parent === undefined && resolvedResources(definition.policy).get(target)?.isPromotable;
  if (role === "Promoted" && !isPromotable) {
    return invalid(`${target} cannot be promoted, so the role Promoted has no meaning for it`);
  }
  if (kind === "migrate" && found.resource.kind === "clone" && role !== "Promoted") {
    return invalid(
      `${target} is a clone: it runs on several nodes, so it cannot be moved to one`,
      isPromotable
        ? `to move its promoted instance: paceline resource migrate ${target} ${node} --role Promoted`
        : `to clear a node of it: paceline resource ban ${target} NODE`,
    );
  }
  return checkNotInstanced(found, kind) ?? checkNode(definition, node ?? "", kind);
}

/** Instances of a clone are interchangeable, so an override must name the whole clone. */
function checkNotInstanced(found: FoundResource, kind: string): Diagnostic | undefined {
  const { parent, resource } = found;
  if (parent?.kind !== "clone" && parent?.kind !== "bundle") return undefined;
  return invalid(
    `${resource.id} is part of the ${parent.kind} ${parent.id}`,
    `use the ${parent.kind}: paceline resource ${kind} ${parent.id}`,
  );
}

function checkNode(definition: Definition, name: string, kind: string): Diagnostic | undefined {
  if (!nodeNames(definition).includes(name)) return unknownNode(definition, name);
  if (definition.nodes.find((each) => each.name === name)?.role === "witness")
    return invalid(`${name} is a witness: it runs no resources, so ${kind} has no meaning there`);
  return undefined;
}

/** Remote nodes are only in the policy, witnesses perhaps only among the cluster's nodes. */
function nodeNames(definition: Definition): string[] {
  const names = [...definition.nodes, ...definition.policy.nodes].map((each) => each.name);
  return [...new Set(names)].sort();
}

function unknownNode(definition: Definition, name: string): Diagnostic {
  const hint = didYouMean(name, nodeNames(definition));
  return diagnostic("UNKNOWN_NODE", `there is no node ${name}`, hint);
}

function unknownResource(definition: Definition, name: string, orNode: boolean): Diagnostic {
  const known = walkResources(definition.policy).map((found) => found.resource.id);
  if (/:\d+$/.test(name)) {
    const base = resourceIdOf(name);
    if (known.includes(base)) {
      const message = `${name} is one instance of a clone: its instances cannot be told apart`;
      return diagnostic("UNKNOWN_RESOURCE", message, `use the clone that ${base} belongs to`);
    }
  }
  const nodes = orNode ? nodeNames(definition) : [];
  const what = orNode ? "node or resource" : "resource";
  const hint = didYouMean(name, [...known, ...nodes]);
  return diagnostic("UNKNOWN_RESOURCE", `there is no ${what} ${name}`, hint);
}

function invalid(message: string, hint?: string): Diagnostic {
  return diagnostic("INVALID_OVERRIDE", message, hint);
}

function diagnostic(code: string, message: string, hint: string | undefined): Diagnostic {
  return { code, severity: "error", message, ...(hint === undefined ? {} : { hint }) };
}
