import { readdirSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { describe, expect, test } from "vitest";
import { loadDefinition } from "../../src/config/load-definition.ts";
import type { Definition } from "../../src/model/definition/definition.ts";
import { plainValue } from "../../src/model/definition/plain-value.ts";
import { primitivesIn } from "../../src/model/definition/policy-definition.ts";
import { plan } from "../../src/policy/make-plan.ts";
import { imported } from "./keepalived-files.ts";

const SAMPLES = resolve(import.meta.dirname, "keepalived-samples");
describe("typical configurations", () => {
  const files = readdirSync(SAMPLES);
  const names = files.flatMap((name) => /^(\d.*)\.yaml$/.exec(name)?.[1] ?? []);

  /** The arguments of the import: one file for all hosts, or a file for each. */
  const hostsOf = (name: string): string[] => {
    const each = ["", "-node2", "-node3"].filter((more) => files.includes(`${name}${more}.conf`));
    const one = [
      `node1=${join(SAMPLES, `${name}.conf`)}`,
      `node2=${join(SAMPLES, `${name}.conf`)}`,
    ];
    if (each.length < 2) return one;
    return each.map((more, i) => `node${i + 1}=${join(SAMPLES, `${name}${more}.conf`)}`);
  };

  test.each(names)("%s: the import places addresses as the reference definition does", (name) => {
    const hosts = hostsOf(name);
    const address = hosts.map((_host, i) => `node${i + 1}=10.77.0.${i + 1}`);
    const own = loadDefinition(imported(hosts, { address })).definition!;
    const reference = loadDefinition(readFileSync(join(SAMPLES, `${name}.yaml`), "utf8"))
      .definition!;
    for (const event of EVENTS) {
      // The reference definition leaves the balancing to keepalived, and checks that it runs.
      if (event.startsWith("checks fail") && own.services !== undefined) continue;
      expect([event, placesOf(own, event)]).toEqual([event, placesOf(reference, event)]);
    }
  });
});

const EVENTS = ["all is well", "node1 is lost", "node2 is lost", "checks fail on node1"] as const;

/** Addresses, each with the node on which it is to be. */
function placesOf({ policy, nodes, checks }: Definition, event: (typeof EVENTS)[number]) {
  const members = nodes.map(({ name }) => {
    const isLost = event === `${name} is lost`;
    const value = event === `checks fail on ${name}` ? "0" : "1";
    // Interfaces are well: an imported address watches its own.
    const attributes = checks.map(({ name: check, attribute }) => {
      return [attribute, check.startsWith("link_") ? "1" : value] as const;
    });
    const state = isLost ? "down" : "member";
    return {
      ...({ name, member: !isLost, daemonOnline: !isLost, join: state, expected: state } as const),
      ...{ attributes: new Map(attributes), history: [] },
    };
  });
  const status = { quorate: true, nodes: members, tickets: [] };
  const ips = new Map(
    policy.resources.flatMap(primitivesIn).map(({ id, params }) => [id, plainValue(params, "ip")]),
  );
  return plan(policy, status, 1_800_000_000_000)
    .placements.flatMap(({ resource, next }) => {
      const ip = ips.get(resource);
      return ip === undefined ? [] : [`${ip} on ${next.nodes.join()}`];
    })
    .sort();
}
