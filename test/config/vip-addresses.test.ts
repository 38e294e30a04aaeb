import { expect, test } from "vitest";
import { loadDefinition } from "../../src/config/load-definition.ts";

/** The addresses of the first resource as its agent gets them, and what is wrong with the definition. */
function load(...params: string[]) {
  const resources = params.map((each, i) => `  vip${i}: { agent: vip, params: { ${each} } }\n`);
  const text = `cluster: c\nnodes: { a: 10.0.0.1 }\nresources:\n${resources.join("")}`;
  const { definition, diagnostics } = loadDefinition(text);
  const [first] = definition?.policy.resources ?? [];
  const problems = diagnostics.filter(({ severity }) => severity === "error");
  return {
    given: Object.fromEntries(first?.params[0]?.values ?? []),
    problems: problems.map(({ message }) => message),
  };
}

test("several addresses, routes and rules are written as lists, or as the agent takes them", () => {
  const asList = load(
    'ip: [10.0.0.9/24, "fd00::9/64"], routes: [default via 10.0.0.2 table 9, 10.1.0.0/16 via 10.0.0.3]',
  );
  expect(asList).toEqual({
    given: {
      ip: "10.0.0.9/24 fd00::9/64",
      routes: "default via 10.0.0.2 table 9; 10.1.0.0/16 via 10.0.0.3",
    },
    problems: [],
  });
  expect(load('ip: "10.0.0.9/24, fd00::9/64"').problems).toEqual([]);
});

test("each of them is checked", () => {
  expect(load("ip: [10.0.0.9/24, 10.0.0.x]").problems).toEqual([
    expect.stringContaining('"10.0.0.x" is not an address'),
  ]);
  expect(load("ip: [10.0.0.9/24, 10.0.0.1/24]").problems).toEqual([
    expect.stringContaining("already used by node a"),
  ]);
});

test("a link-local address may be on several interfaces, and once on each", () => {
  const on = (nic: string) => `ip: "fe80::1/64", nic: ${nic}`;
  expect(load(on("eth0"), on("eth1"), 'ip: "fe80::1%eth2/64"').problems).toEqual([]);
  expect(load(on("eth0"), on("eth0")).problems).toEqual([
    expect.stringContaining("already used by resource vip0"),
  ]);
  expect(load(on("eth0"), 'ip: "fe80::1%eth0/64"').problems).toHaveLength(1);
});

test.each([
  ["routes: 10.0.0.300/24 via 10.0.0.2", '"10.0.0.300/24" in routes'],
  ["rules: [from 10.0.0.9, to 10.0.0./24 table 2]", '"10.0.0./24" in rules'],
])("%s has an address that is none", (ways, message) => {
  expect(load(`ip: 10.0.0.9/24, ${ways}`).problems).toEqual([expect.stringContaining(message)]);
});

test("what ip(8) takes in routes and rules is right", () => {
  const ways =
    "routes: [10.1/16 via 10.0.0.2, default via fe80::2 dev eth0.5], rules: from 10.0.0.9 table 2";
  expect(load(`ip: 10.0.0.9/24, ${ways}`).problems).toEqual([]);
});

test("a link-local address without an interface is doubtful", () => {
  const text = (params: string) =>
    `cluster: c\nnodes: { a: 10.0.0.1 }\nresources: { vip: { agent: vip, params: { ${params} } } }\n`;
  const found = (params: string) =>
    loadDefinition(text(params)).diagnostics.filter(({ code }) => code === "NO_INTERFACE");
  expect(found('ip: "fe80::1/64"')).toHaveLength(1);
  expect(found('ip: "fe80::1/64", nic: eth0')).toEqual([]);
  expect(found('ip: "fe80::1%eth0/64"')).toEqual([]);
});
