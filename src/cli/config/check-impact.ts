/* Decides which health checks an edit requires to be tried, and what it means if a node cannot execute them. */
import { isDeepStrictEqual } from "node:util";
import type { CheckSetup, ResourceCheck } from "../../model/agents/resource-check.ts";
import type { CheckSettings, Definition } from "../../model/definition/definition.ts";
import type { Constraint } from "../../model/definition/policy-definition.ts";
import {
  quorumStrength,
  type ServerSettings,
  type ServiceSettings,
  serverId,
  serviceAttribute,
} from "../../model/definition/service-definition.ts";
import { attributesIn } from "../../policy/outcome/idle-checks.ts";

/** A node attribute that cannot get above `value`, because the node cannot execute a check. */
export interface StuckAttribute {
  readonly node: string;
  readonly attribute: string;
  readonly value: number;
  /** The check's name or, for the check of a server, that of its service. */
  readonly name: string;
  readonly service?: ServiceSettings;
}

/** The checks that are new or changed, or that other rules refer to than before. */
export function checksToTry(old: Definition, next: Definition): CheckSetup[] {
  const isKnown = (check: CheckSettings): boolean =>
    old.checks.some((each) => isDeepStrictEqual(each, check)) &&
    isDeepStrictEqual(constraintsOn(old, check.attribute), constraintsOn(next, check.attribute));
  const checks = next.checks
    .filter((check) => !isKnown(check))
    .map((probe): CheckSetup => ({ kind: "check", name: probe.name, probe }));
  const serverChecks = (next.services ?? []).flatMap((service) => {
    const before = old.services?.find(({ name }) => name === service.name);
    const { servers } = service;
    if (isDeepStrictEqual(commandsOf(servers), commandsOf(before?.servers ?? []))) return [];
    const standIns = new Set(servers.map((each) => standInFor(each, servers)));
    return [...standIns].flatMap((each) => serverSetup(service.name, each) ?? []);
  });
  return [...checks, ...serverChecks];
}

/** Leaves out the checks that no rule refers to. */
export function stuckAttributes(
  next: Definition,
  results: readonly ResourceCheck[],
): StuckAttribute[] {
  const broken = results.filter(({ problems }) =>
    problems.some(({ code }) => code === "CHECK_NOT_EXECUTABLE"),
  );
  const used = attributesIn(next.policy.constraints);
  return [...new Set(broken.map(({ node }) => node))].flatMap((node) => {
    const isBroken = (kind: CheckSetup["kind"], name: string): boolean =>
      broken.some((each) => each.node === node && each.kind === kind && each.resource === name);
    const checks = next.checks
      .filter(({ name, attribute }) => isBroken("check", name) && used.has(attribute))
      .map(({ name, attribute }) => ({ node, attribute, value: 0, name }));
    const services = (next.services ?? []).flatMap((service) => {
      const { name, servers } = service;
      const left = servers.filter(
        (each) => !isBroken("server-check", serverId(name, standInFor(each, servers).name)),
      );
      if (left.length === servers.length) return [];
      return {
        node,
        attribute: serviceAttribute(name),
        value: quorumStrength(service, left),
        name,
        service,
      };
    });
    return [...checks, ...services];
  });
}

function constraintsOn({ policy }: Definition, attribute: string): Constraint[] {
  return policy.constraints.filter((each) => attributesIn([each]).has(attribute));
}

/** The program that a server's check needs, as a command that shows whether it can be executed. */
function commandOf({ check }: ServerSettings): string | undefined {
  if (check?.kind === "ping") return "ping -V";
  return check?.kind === "command" ? check.command : undefined;
}

function commandsOf(servers: readonly ServerSettings[]): Set<string | undefined> {
  return new Set(servers.map(commandOf));
}

/** The first server with a command stands for all that have it, unless the name may select the program. */
function standInFor(server: ServerSettings, servers: readonly ServerSettings[]): ServerSettings {
  const command = commandOf(server);
  if (command?.includes("SERVER_NAME")) return server;
  return servers.find((each) => commandOf(each) === command) ?? server;
}

function serverSetup(service: string, server: ServerSettings): CheckSetup | undefined {
  const command = commandOf(server);
  if (command === undefined || server.check === undefined) return undefined;
  const { intervalMs, timeoutMs, rise, fall, port = server.port } = server.check;
  const name = serverId(service, server.name);
  return {
    kind: "server-check",
    name,
    probe: {
      kind: "command",
      command,
      name,
      attribute: name,
      weight: 1,
      intervalMs,
      timeoutMs,
      rise,
      fall,
    },
    env: { SERVER_NAME: server.name, SERVER_ADDRESS: server.address, SERVER_PORT: String(port) },
  };
}
