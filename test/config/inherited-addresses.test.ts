import { expect, test } from "vitest";
import { loadDefinition } from "../../src/config/load-definition.ts";
import type { Diagnostic } from "../../src/model/definition/diagnostic.ts";

const HEAD = "cluster: c\nnodes: { a: 10.0.0.1, b: 10.0.0.2, c: 10.0.0.3 }\n";
const WEB = "services: { web: { listen: '10.0.0.9:80', servers: [10.0.0.11] } }\n";
const OTHER = "other: { agent: vip, params: { ip: 10.0.0.9 } }";

function definitionOf(params: string, resources: string, more = "", agent = "vip"): string {
  const template = `t: { agent: '${agent}', params: ${params} }`;
  return `${HEAD}templates: { ${template} }\nresources: { ${resources} }\n${more}`;
}

/** The warnings of duplicates, in a definition that has to load. */
function duplicates(text: string): Diagnostic[] {
  const { definition, diagnostics } = loadDefinition(text);
  expect(diagnostics.filter(({ severity }) => severity === "error")).toEqual([]);
  expect(definition).toBeDefined();
  return diagnostics.filter(({ code }) => code === "DUPLICATE_ADDRESS");
}

function messages(text: string): string[] {
  return duplicates(text).map(({ message }) => message);
}

test.each([`v: { template: t }, ${OTHER}`, `${OTHER}, v: { template: t }`])(
  "an address from a template that another resource has is a warning: %s",
  (resources) => {
    expect(duplicates(definitionOf("{ ip: 10.0.0.9/24 }", resources))).toMatchObject([
      {
        severity: "warning",
        message: "the address 10.0.0.9/24 of v (from template t) is already used by resource other",
        hint: "give v an address that is not in use: params: { ip: … }",
        at: { line: 4 },
      },
    ]);
  },
);

test.each([
  ["fd09::a/64", "FD09:0:0:0:0:0:0:000A"],
  ["[10.0.0.8/24, 10.0.0.9/255.255.255.0]", "10.0.0.9/32"],
  ["'fe80::9', nic: eth0", "fe80::9%eth0"],
])("%s is %s", (inherited, ip) => {
  const resources = `v: { template: t }, other: { agent: vip, params: { ip: '${ip}' } }`;
  expect(messages(definitionOf(`{ ip: ${inherited} }`, resources))).toHaveLength(1);
});

test("two resources of one template share its address", () => {
  expect(
    messages(definitionOf("{ ip: 10.0.0.9 }", "v: { template: t }, w: { template: t }")),
  ).toEqual([
    "the address 10.0.0.9 of w (from template t) is already used by resource v (from template t)",
  ]);
});

test("a resource of a template may have the address of a node, or write a duplicate itself", () => {
  const resources = `v: { template: t }, w: { template: t, params: { ip: 10.0.0.9 } }, ${OTHER}`;
  expect(messages(definitionOf("{ ip: 10.0.0.2 }", resources))).toEqual([
    "the address 10.0.0.2 of v (from template t) is already used by node b",
    "the address 10.0.0.9 of w is already used by resource other",
  ]);
});

test.each([
  ["group g", "g: { group: [v], params: { ip: 10.0.0.9 } }"],
  ["clone k", "k: { clone: v, params: { ip: 10.0.0.9 } }"],
  ["clone k", "g: { group: [v] }, k: { clone: g, params: { ip: 10.0.0.9 } }"],
])("an address is also inherited from %s: %s", (giver, parents) => {
  expect(messages(definitionOf("{}", `v: { template: t }, ${parents}, ${OTHER}`))).toEqual([
    `the address 10.0.0.9 of v (from ${giver}) is already used by resource other`,
  ]);
});

test.each([
  ["{ ip: 10.0.0.9 }", "{ ip: 10.0.0.8 }", 0],
  ["{ ip: 10.0.0.9 }", "{ ip: '#default' }", 1],
  ["[{ score: 5, values: { ip: 10.0.0.9 } }]", "{ ip: 10.0.0.8 }", 1],
  ["{ ip: 10.0.0.9 }", "[{ rule: '#uname eq a', values: { ip: 10.0.0.8 } }]", 1],
])("only what can take effect counts: template %s, resource %s", (inherited, own, count) => {
  const resources = `v: { template: t, params: ${own} }, ${OTHER}`;
  expect(messages(definitionOf(inherited, resources))).toHaveLength(count);
});

test("one link-local address may be on two links, and other agents may use `ip` as they like", () => {
  const links =
    "v: { template: t, params: { nic: eth0 } }, w: { template: t, params: { nic: eth1 } }";
  expect(messages(definitionOf("{ ip: 'fe80::9' }", links))).toEqual([]);
  const user = `v: { template: t }, ${OTHER}`;
  expect(messages(definitionOf("{ ip: 10.0.0.9 }", user, "", "dummy"))).toEqual([]);
});

test.each(["vip", "ocf:heartbeat:IPaddr2"])(
  "a service on an address that %s inherits keeps its own resource, with a warning",
  (agent) => {
    const text = definitionOf("{ ip: 10.0.0.9/24 }", "v: { template: t }", WEB, agent);
    expect(duplicates(text)).toMatchObject([
      {
        severity: "warning",
        message:
          "the address 10.0.0.9/24 of v (from template t) is already used by resource web-ip, which is generated for service web",
        hint: 'write it in v itself, so that the service uses v: params: { ip: "10.0.0.9/24" }',
      },
    ]);
    const { policy, services } = loadDefinition(text).definition!;
    expect(policy.resources.map(({ id }) => id)).toEqual(["v", "web-ip"]);
    expect(services).toMatchObject([{ resource: "web-ip" }]);
  },
);

test("the hint leaves one resource with the address", () => {
  const own = 'v: { template: t, params: { ip: "10.0.0.9/24" } }';
  const text = definitionOf("{ ip: 10.0.0.9/24 }", own, WEB);
  expect(duplicates(text)).toEqual([]);
  expect(loadDefinition(text).definition?.services).toMatchObject([{ resource: "v" }]);
});
