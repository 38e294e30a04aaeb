import { didYouMean } from "../../core/suggestion.ts";
import { untilText } from "../../core/time-text.ts";
import { isServerOverride, type ServerOverrideKind } from "../../model/cluster/cib.ts";
import { serverId } from "../../model/definition/service-definition.ts";
import type { ServerReport, ServiceReport } from "../../model/reports/service-report.ts";
import type { StatusReport } from "../../model/reports/status-report.ts";
import { endedOverrideWords } from "../../model/text/override-words.ts";
import { columns } from "../../views/format/columns.ts";
import { plain } from "../../views/format/paint.ts";
import { overrideText } from "../../views/status/failures-and-overrides.ts";
import { serviceRows } from "../../views/status/service-view.ts";
import { type CliContext, confirm, printJson, withClient } from "../common/cli-context.ts";
import { CliError } from "../common/cli-error.ts";
import { EXIT, type ExitCode } from "../common/cli-exit-codes.ts";
import { showDryRun } from "../common/dry-run.ts";
import {
  currentStatus,
  nothingToDo,
  overrideFor,
  removeOverrides,
} from "../common/override-change.ts";
import type { DryRunOptions, OverrideOptions } from "../common/program-options.ts";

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
    const report = await currentStatus(client);
    const found = knownServers(report, name);
    const wanted = found.map(({ target }) => overrideFor(context, { kind, target }, options));
    const shortages = found.flatMap(({ service, server }) => shortageOf(service, server) ?? []);
    if (options.dryRun) {
      const effects = wanted.map((each) => overrideText({ ...each, at: 0 }));
      return showDryRun(context, [...effects, ...shortages], { overrides: wanted });
    }
    const mayAsk = shortages.length > 0 && context.interactive && !options.force;
    if (
      mayAsk &&
      !(await confirm(
        context,
        `Without that server, ${shortages.join(", and ")}. Continue?`,
        false,
      ))
    ) {
      context.err("nothing was done\n");
      return EXIT.failed;
    }
    // Sent together, so that the cluster commits and applies them in few steps.
    const overrides = await Promise.all(
      wanted.map(async (override) => {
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
    for (const text of shortages) context.out(`${context.paint("red", text)}\n`);
    const removal = `paceline server enable ${plain(name)}`;
    context.out(`${context.paint("cyan", `→ to undo it: ${removal}`)}\n`);
    return EXIT.ok;
  });
}

/** A warning, if taking this server out leaves the service with too few. */
function shortageOf(
  { name, working, quorum, servers }: ServiceReport,
  { state }: ServerReport,
): string | undefined {
  const left = working - (state === "up" || state === "suspected" ? 1 : 0);
  if (left >= quorum) return undefined;
  return `${plain(name)} has ${left} of ${servers.length} servers left, but needs ${quorum}`;
}

/** `paceline server enable NAME`. */
export async function enableServer(
  context: CliContext,
  name: string,
  options: DryRunOptions,
): Promise<ExitCode> {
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
    if (options.dryRun)
      return showDryRun(context, meant.map(endedOverrideWords), {
        removed: meant.map(({ id }) => id),
      });
    const result = await removeOverrides(context, client, meant);
    if (context.json) printJson(context, result);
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
