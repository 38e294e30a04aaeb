import { type Fields, isFields } from "../core/json-fields.ts";
import type { OverrideKind } from "../model/cluster/cib.ts";
import { overrideId } from "../model/cluster/override-id.ts";
import { sitesOf, siteTarget } from "../model/definition/node-sites.ts";
import type { ControlFailure, ManualChange } from "../model/reports/control.ts";
import type { ResourceReport, StatusReport } from "../model/reports/status-report.ts";

/** The actions of the status page. Each behaves like its CLI command. */
const ACTIONS = [
  "standby",
  "online",
  "maintenance",
  "ready",
  "migrate",
  "unmigrate",
  "cleanup",
] as const;
type PageAction = (typeof ACTIONS)[number];

export interface PageCommand {
  readonly action: PageAction;
  /** A node, `site:NAME`, or a resource of the top level. */
  readonly target: string;
  /** The destination of a move. */
  readonly node?: string;
  /** Only predict the effect. */
  readonly isPreview: boolean;
}

/** Parses a request body; undefined if it is invalid. */
export function readPageCommand(value: unknown): PageCommand | undefined {
  const fields: Fields = isFields(value) ? value : {};
  const { target, node, preview } = fields;
  const action = ACTIONS.find((each) => each === fields["action"]);
  if (action === undefined || typeof target !== "string" || target === "") return undefined;
  if ((action === "migrate") !== (typeof node === "string")) return undefined;
  const place = typeof node === "string" ? { node } : {};
  return { action, target, ...place, isPreview: preview !== false };
}

export function pageCommandText({ action, target, node }: PageCommand): string {
  return `${action} ${target}${node === undefined ? "" : ` to ${node}`}`;
}

/** The override kinds that each action removes. */
const ENDED: Partial<Record<PageAction, readonly OverrideKind[]>> = {
  online: ["standby"],
  ready: ["maintenance", "unmanage"],
  unmigrate: ["migrate", "ban"],
};

/** Translates a command into a change, or into a failure if there is nothing to change. */
export function changeFor(
  { action, target, node }: PageCommand,
  { overrides, resources }: StatusReport,
  author: string,
): ManualChange | ControlFailure {
  const kinds = ENDED[action];
  if (kinds !== undefined) {
    const ended = overrides.filter((each) => each.target === target && kinds.includes(each.kind));
    if (ended.length > 0) return { remove: ended.map(({ id }) => id) };
    const message = `nothing of that kind was set by hand for ${target}`;
    const hint = "to change the definition, run `paceline config edit`";
    return { ok: false, code: "NOTHING_SET", message, hint };
  }
  if (action === "cleanup") return { cleanup: { resource: target } };
  if (action !== "migrate") {
    const kind = action === "standby" ? "standby" : "maintenance";
    return { override: { id: overrideId(kind, target), kind, target, author } };
  }
  const rows = resources.filter((row) => topOf(row) === target);
  const role = rows.some(({ promotable }) => promotable) ? { role: "Promoted" } : {};
  const place = node === undefined ? {} : { node };
  const id = overrideId("migrate", target, node);
  // A ban from the destination would override the move.
  const banned = overrides.filter((each) => each.id === overrideId("ban", target, node));
  return {
    override: { id, kind: "migrate", target, ...place, ...role, author },
    ...(banned.length > 0 && { remove: banned.map((each) => each.id) }),
  };
}

/** The actions that the page offers for a node or resource. */
export interface Offer {
  readonly label: string;
  readonly target: string;
  /** The page also offers a move to each node of `movePlaces`. */
  readonly isMovable?: true;
  readonly choices: readonly {
    readonly words: string;
    readonly action: PageAction;
  }[];
}

/** The nodes that can run resources. */
export function movePlaces({ nodes }: StatusReport): string[] {
  return nodes.filter(({ role }) => role !== "witness").map(({ name }) => name);
}

export function pageOffers(report: StatusReport): Offer[] {
  const { resources, overrides } = report;
  const isSet = (target: string, ...kinds: readonly OverrideKind[]): boolean =>
    overrides.some((each) => each.target === target && kinds.includes(each.kind));
  const maintenance = (target: string): Offer["choices"][number] =>
    isSet(target, "maintenance", "unmanage")
      ? { words: "end maintenance", action: "ready" }
      : { words: "start maintenance: it is left as it is", action: "maintenance" };
  const standby = (target: string): Offer["choices"][number] =>
    isSet(target, "standby")
      ? { words: "end standby", action: "online" }
      : { words: "put in standby: all resources move away", action: "standby" };
  const ofNodes = movePlaces(report).map(
    (target): Offer => ({
      label: `node ${target}`,
      target,
      choices: [standby(target), maintenance(target)],
    }),
  );
  const ofSites = sitesOf(report.nodes.filter(({ role }) => role !== "witness")).map(
    (site): Offer => {
      const target = siteTarget(site);
      return { label: `site ${site}`, target, choices: [standby(target)] };
    },
  );
  const tops = new Map(resources.filter(({ orphan }) => !orphan).map((row) => [topOf(row), row]));
  const ofResources = [...tops].map(([target, row]): Offer => {
    const isMovable = row.clone === null || row.promotable;
    const back = { words: "undo the move", action: "unmigrate" } as const;
    return {
      label: `resource ${target}`,
      target,
      ...(isMovable && { isMovable }),
      choices: [
        ...(isSet(target, "migrate", "ban") ? [back] : []),
        maintenance(target),
        { words: "clear failures", action: "cleanup" },
      ],
    };
  });
  return [...ofSites, ...ofNodes, ...ofResources];
}

/** The id of the enclosing clone or group, or else of the resource itself. */
function topOf({ clone, group, resource }: ResourceReport): string {
  return clone ?? group ?? resource;
}
