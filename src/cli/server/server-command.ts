import { didYouMean } from "../../core/suggestion.ts";
import { untilText } from "../../core/time-text.ts";
import { isServerOverride, type ServerOverrideKind } from "../../model/cluster/cib.ts";
import { serverId } from "../../model/definition/service-definition.ts";
import type { ServerReport, ServiceReport } from "../../model/reports/service-report.ts";
import type { StatusReport } from "../../model/reports/status-report.ts";
import { columns } from "../../views/format/columns.ts";
import { plain } from "../../views/format/paint.ts";
import { overrideText } from "../../views/status/failures-and-overrides.ts";
import { serviceRows } from "../../views/status/service-view.ts";
import { type CliContext, printJson, withClient } from "../common/cli-context.ts";
import { CliError } from "../common/cli-error.ts";
import { EXIT, type ExitCode } from "../common/cli-exit-codes.ts";
import { currentStatus, nothingToDo, overrideFor } from "../common/override-change.ts";
import type { OverrideOptions } from "../common/program-options.ts";

/** `paceline server list`. */
export async function listServers(context: CliContext): Promise<ExitCode> {
  const report = await withClient(context, (client) => client.request({ method: "status" }));
  if (context.json) printJson(context, report.services ?? []);
  else {
    const rows = serviceRows(report, context.paint, true);
    const none = "the definition has no services; to add one, see: paceline help services";
    context.out(`${rows.length === 0 ? none : columns(rows).join("\n")}\n`);
  }
  return EXIT.ok;
}

/** `paceline server drain|disable NAME`: in every service that has a server of that name. */
export async function takeOutServer(
  context: CliContext,
  kind: ServerOverrideKind,
  name: string,
  options: OverrideOptions,
): Promise<ExitCode> {
  return await withClient(context, async (client) => {
    const report = await client.request({ method: "status" });
    const found = knownServers(report, name);
    // Sent together, so that the cluster commits and applies them in few steps.
    const overrides = await Promise.all(
      found.map(async ({ target }) => {
        const override = overrideFor(context, { kind, target }, options);
        return (await client.request({ method: "override-set", override }, { timeoutMs: 60_000 }))
          .override;
      }),
    );
    if (context.json) {
      printJson(context, { overrides });
      return EXIT.ok;
    }
    for (const override of overrides) {
      const { expires } = override;
      const until = expires === undefined ? "" : ` ${untilText(expires, context.now())}`;
      context.out(`${overrideText(override)}${until}\n`);
    }
    for (const { service, server } of found) tellShortage(context, service, server);
    const removal = `paceline server enable ${plain(name)}`;
    context.out(`${context.paint("cyan", `→ to undo it: ${removal}`)}\n`);
    return EXIT.ok;
  });
}

/** Warns if taking this server out leaves the service with too few. */
function tellShortage(
  { out, paint }: CliContext,
  { name, working, quorum, servers }: ServiceReport,
  { state }: ServerReport,
): void {
  const left = working - (state === "up" || state === "suspected" ? 1 : 0);
  if (left >= quorum) return;
  const text = `${plain(name)} has ${left} of ${servers.length} servers left, but needs ${quorum}`;
  out(`${paint("red", text)}\n`);
}

/** `paceline server enable NAME`. */
export async function enableServer(context: CliContext, name: string): Promise<ExitCode> {
  return await withClient(context, async (client) => {
    const report = await currentStatus(client);
    const taken = report.overrides.filter(({ kind }) => isServerOverride(kind));
    const found = serversOf(report, name).map(({ target }) => target);
    // An override remains after its server is removed from the definition.
    const meant = taken.filter(({ target }) => {
      return target === name || target.endsWith(`/${name}`) || found.includes(target);
    });
    if (meant.length === 0) {
      knownServers(report, name);
      return nothingToDo(context, `${name} is neither drained nor disabled`);
    }
    const ids = meant.map(({ id }) => id);
    const result = await client.request({ method: "override-remove", ids });
    if (context.json) printJson(context, result);
    else for (const each of meant) context.out(`undone: ${overrideText(each)}\n`);
    return EXIT.ok;
  });
}

interface KnownServer {
  readonly target: string;
  readonly service: ServiceReport;
  readonly server: ServerReport;
}

/**
 * `web1` selects that server in every service, and `web/web1` in one. An address selects all
 * servers at that address, since a host that is to be rebooted may serve several ports.
 */
function serversOf({ services = [] }: StatusReport, name: string): KnownServer[] {
  return services
    .flatMap((service) =>
      service.servers.map((server) => {
        return { target: serverId(service.name, server.name), service, server };
      }),
    )
    .filter(({ target, server }) => [target, server.name, server.address].includes(name));
}

function knownServers(report: StatusReport, name: string): KnownServer[] {
  const found = serversOf(report, name);
  if (found.length > 0) return found;
  const { services = [] } = report;
  const service = services.find((each) => each.name === name);
  const names = [...new Set(services.flatMap((each) => each.servers.map((one) => one.name)))];
  const hint =
    service === undefined
      ? didYouMean(name, names, "`paceline server list` shows them")
      : `${name} is a service; its servers are ${service.servers.map((each) => each.name).join(", ")}`;
  throw new CliError("UNKNOWN_SERVER", `there is no server ${name}`, hint);
}
