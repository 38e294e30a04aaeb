import type { WallTime } from "../../core/units.ts";
import type { LocalStatus } from "../../model/agents/operation.ts";
import { type Cib, isServerOverride } from "../../model/cluster/cib.ts";
import type { Definition } from "../../model/definition/definition.ts";
import {
  quorumStrength,
  type ServiceSettings,
  serverId,
} from "../../model/definition/service-definition.ts";
import type { ServerStatus, ServiceStatus } from "../../model/network/service-health.ts";
import type { ServerReport, ServiceReport } from "../../model/reports/service-report.ts";

export interface ServiceSource {
  readonly definition: Definition;
  readonly cib: Cib;
  readonly wall: WallTime;
  readonly members: ReadonlyMap<string, number>;
  readonly collected: { get(node: string): LocalStatus | undefined } | undefined;
}

/** Reports each service as seen by the node that holds its address. */
export function serviceReports(
  source: ServiceSource,
  holderOf: (resource: string) => string | undefined,
): ServiceReport[] {
  const { definition, members, collected } = source;
  const views = [...members.keys()].sort().flatMap((node) => {
    const services = collected?.get(node)?.services;
    return services === undefined ? [] : [{ node, services }];
  });
  const overrides = takenOutBy(source);
  return (definition.services ?? []).map((settings) => {
    const seen = views.flatMap(({ node, services }): Seen[] => {
      const standing = services.find(({ name }) => name === settings.name);
      return standing === undefined ? [] : [{ node, standing }];
    });
    return reportOf(overrides, settings, seen, holderOf(settings.resource));
  });
}

interface Seen {
  readonly node: string;
  readonly standing: ServiceStatus;
}

function reportOf(
  overrides: TakenOut,
  settings: ServiceSettings,
  seen: readonly Seen[],
  holder: string | undefined,
): ServiceReport {
  const { name, protocol, address, port, mode, scheduler, resource, quorum } = settings;
  const view = seen.find(({ node }) => node === holder) ?? seen[0];
  const servers = settings.servers.map((server): ServerReport => {
    const { name: id, address: at, port: to, weight: fullWeight } = server;
    const state = of(view, id)?.state ?? "unknown";
    const takenOut = overrides.get(serverId(name, id));
    const otherwise = seen
      .map((each) => ({ node: each.node, state: of(each, id)?.state ?? "unknown" }))
      .filter((each) => each.state !== state && each.state !== "unknown");
    return {
      ...{ name: id, address: at, port: to, state },
      ...(takenOut === undefined ? {} : { takenOut }),
      since: of(view, id)?.since ?? null,
      weight: of(view, id)?.weight ?? 0,
      ...{ fullWeight, detail: of(view, id)?.detail ?? null },
      ...(otherwise.length === 0 ? {} : { otherwise }),
    };
  });
  const isWorking = ({ state, fullWeight }: ServerReport) =>
    fullWeight > 0 && (state === "up" || state === "suspected");
  const working = servers.filter(isWorking);
  const faults = seen.flatMap(({ node, standing }) =>
    (standing.faults ?? []).map((fault) => ({ ...fault, node })),
  );
  return {
    ...{ name, protocol, address, port, mode, scheduler, resource, quorum },
    ...{ node: holder ?? null, seenBy: view?.node ?? null },
    working: working.length,
    ...weightOf(settings, working, view),
    ...(view?.standing.isSorry === true ? { isSorry: true } : {}),
    servers,
    ...(faults.length > 0 && { faults }),
  };
}

/** Compares the servers' total weight with the quorum, if the quorum is given as a weight. */
function weightOf(
  settings: ServiceSettings,
  servers: readonly ServerReport[],
  view: Seen | undefined,
): Pick<ServiceReport, "quorumWeight"> {
  if (settings.quorumWeight === undefined) return {};
  const weights = servers.map(({ fullWeight: weight }) => ({ weight }));
  const working = quorumStrength(settings, weights);
  const isEnough = view?.standing.hasQuorum ?? working >= settings.quorum;
  return { quorumWeight: { working, isEnough } };
}

function of(view: Seen | undefined, server: string): ServerStatus | undefined {
  return view?.standing.servers.find(({ name }) => name === server);
}

type TakenOut = ReadonlyMap<string, ServerReport["takenOut"]>;

function takenOutBy({ cib, wall }: ServiceSource): TakenOut {
  return new Map(
    cib.overrides.flatMap(({ kind, target, expires = Number.POSITIVE_INFINITY }) =>
      isServerOverride(kind) && expires > wall ? [[target, kind] as const] : [],
    ),
  );
}
