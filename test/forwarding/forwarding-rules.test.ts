import { resolve } from "node:path";
import { syncSteps } from "../../src/forwarding/connection-sync.ts";
import { directRules } from "../../src/forwarding/direct-rules.ts";
import { divide } from "../../src/forwarding/forwarding-backends.ts";
import { ipvsCommands, serviceKey } from "../../src/forwarding/ipvs-commands.ts";
import { natRules } from "../../src/forwarding/nat-rules.ts";
import {
  EMPTY_TABLE,
  mergeParts,
  type NftParts,
  tableChanges,
} from "../../src/forwarding/nft-table.ts";
import type { ForwardedServer, ForwardedService } from "../../src/model/network/forwarding.ts";
import { forwardingWords } from "../../src/model/text/forwarding-words.ts";
import {
  type ScenarioCommand,
  type ScenarioRunner,
  testScenarios,
} from "../support/scenario-file.ts";

/**
 * Commands, with a table as their body: `service NAME PROTOCOL ADDRESS PORT MODE SCHEDULER [STAY-MS]`, and
 * `server NAME ADDRESS PORT WEIGHT` for each of its servers.
 *
 * - `nat [near=BEGINNING-OF-ADDRESSES]`, `direct`: the commands for nft that follow from the previous table
 * - `ipvs`: the lines for ipvsadm, after those of the command before
 * - `sync [NODE-ADDRESS INTERFACE]`: how IPVS shares connections, after the same before; its body is what runs already
 * - `divide [nftables=no] [ipvs=yes]`: what forwards which service, and what is to be said of it
 */
function newRunner(): ScenarioRunner {
  let standing = EMPTY_TABLE;
  let saved = "";
  let ours: string[] = [];
  let undone: readonly string[] = [];
  const nft = (parts: readonly NftParts[]): string[] => {
    const before = standing;
    standing = mergeParts(parts);
    return tableChanges("T", before, standing).map(shortened);
  };
  return (command) => {
    const table = { services: readServices(command.body) };
    const { options } = command;
    switch (command.name) {
      case "nat":
      case "direct": {
        const rules = command.name === "nat" ? natRules : directRules;
        const pathOf = ({ address }: ForwardedServer) => ({
          interface: "eth0",
          isNear: address.startsWith(options.get("near") ?? "-"),
        });
        return nft(
          table.services.map((each) =>
            rules(each, { interfaces: ["eth0", 'a"b'], servers: each.servers.map(pathOf) }),
          ),
        );
      }
      case "ipvs": {
        const lines = ipvsCommands(table, saved, ours);
        saved = lines.replace(/^-E/gm, "-A").replace(/^-e/gm, "-a");
        ours = table.services.map(serviceKey);
        return lines.trimEnd().split("\n");
      }
      case "sync": {
        const [address, name] = command.args;
        const place = address === undefined ? undefined : { cluster: "shop", address };
        const wanted = place && { ...place, interface: name! };
        const { calls, undo } = syncSteps(wanted, command.body.join("\n"), undone);
        undone = undo;
        return [...calls, ...undo.map((line) => `undo: ${line}`)];
      }
      case "divide":
        return divided(command, table.services);
      default:
        throw new Error(`no command: ${command.name}`);
    }
  };
}

function divided({ options }: ScenarioCommand, services: readonly ForwardedService[]): string[] {
  const means = { nftables: options.get("nftables") !== "no", ipvs: options.get("ipvs") === "yes" };
  return divide({ services }, means).forwarding.flatMap(({ name, by, remarks }) => [
    `${name}: ${by}`,
    ...remarks.map((remark) => `  ${forwardingWords(name, remark).message}`),
  ]);
}

function readServices(lines: readonly string[]): ForwardedService[] {
  const services: (ForwardedService & { servers: ForwardedServer[] })[] = [];
  for (const line of lines) {
    const [kind, name = "", ...words] = line.split(" ");
    if (kind === "server") {
      const [address = "", port, weight] = words;
      services.at(-1)!.servers.push({ name, address, port: Number(port), weight: Number(weight) });
      continue;
    }
    const [protocol, address = "", port, mode, scheduler, stay] = words;
    services.push({
      name,
      protocol: protocol as "tcp",
      address,
      port: Number(port),
      mode: mode as "nat",
      scheduler: scheduler as "random",
      persistence: stay === undefined ? null : Number(stay),
      servers: [],
    });
  }
  return services;
}

/** Omits comments, and counts the slots in long lists. */
function shortened(line: string): string {
  const slots = /slots\.\S+ \{ (\d.*) \}/.exec(line)?.[1]?.split(", ") ?? [];
  if (slots.length < 20) return line.replace(/ comment "\w+"$/, "");
  const targets = slots.map((slot) => slot.split(" : ")[1] ?? "slot");
  const shares = [...new Set(targets)]
    .sort()
    .map((target) => `${targets.filter((each) => each === target).length} x ${target}`);
  return line.replace(/\{.*\}/, `{ ${shares.join(", ")} }`);
}

testScenarios(resolve(import.meta.dirname, "../scenarios/forwarding"), newRunner);
