import { expect, test } from "vitest";
import { loadDefinition } from "../../src/config/load-definition.ts";
import { disableCommand, startedAtBoot } from "../../src/model/agents/boot-services.ts";

const TEXT = `cluster: c
nodes: { a: 10.0.0.1 }
templates: { db: { agent: "systemd:postgresql@15-main" } }
resources:
  web: { agent: "systemd:nginx" }
  www: { agent: service, params: { unit: nginx.service } }
  old: { agent: "lsb:old" }
  quiet: { agent: "systemd:quiet" }
  base: { template: db }
  all: { clone: cache }
  cache: { agent: "service:redis" }
  other: { agent: dummy }
`;

test("the resources whose service starts at boot, by the unit that is to be disabled", () => {
  const { definition, diagnostics } = loadDefinition(TEXT);
  expect(diagnostics.filter(({ severity }) => severity === "error")).toEqual([]);
  const boot = new Map([
    ["nginx.service", "nginx.service"],
    ["old.service", "/etc/init.d/old"],
    ["postgresql@15-main.service", "postgresql.service"],
    ["redis.service", "redis-server.service"],
  ]);
  const found = startedAtBoot(definition!.policy, boot);
  expect(found.map(({ unit, resources }) => `${disableCommand(unit)}: ${resources}`)).toEqual([
    "update-rc.d old disable: old",
    "systemctl disable nginx: web,www",
    "systemctl disable postgresql: base",
    "systemctl disable redis-server: cache",
  ]);
});
