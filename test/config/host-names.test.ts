import { expect, test } from "vitest";
import { loadWithHostNames, withRecordedHosts } from "../../src/config/host-names.ts";

const HOSTS: Readonly<Record<string, string[]>> = {
  "a.test": ["fd00::1", "10.0.0.1"],
  b: ["127.0.1.1", "10.0.0.2", "10.0.0.2"],
  six: ["fd00::2"],
  pool: ["10.0.0.3", "10.0.0.4"],
  own: ["127.0.1.1"],
};
const textOf = (nodes: string) => `cluster: c\nnodes: { ${nodes} } # kept`;
const load = (nodes: string) => loadWithHostNames(textOf(nodes), {}, (name) => HOSTS[name] ?? []);

test("names are replaced, and recorded in comments", () => {
  expect(load("a: 'a.test', b: { addresses: [b] }").text).toBe(`cluster: c
nodes: { a: 10.0.0.1, b: { addresses: [10.0.0.2] } } # kept
# Resolved host name: a.test is 10.0.0.1
# Resolved host name: b is 10.0.0.2
`);
});

test.each(["six", "'fd00::2'"])("a link with %s uses IPv6", (other) => {
  const { nodes } = load(`a: a.test, b: ${other}`).definition!;
  expect(nodes.flatMap(({ addresses }) => addresses)).toEqual(["fd00::1", "fd00::2"]);
});

test.each([
  ["a: unknown", "cannot be resolved"],
  ["a: pool", "several addresses: 10.0.0.3, 10.0.0.4"],
  ["a: own", "no IPv4 address that other nodes can reach, only 127.0.1.1"],
  ["a: six, b: b", "no IPv6 address"],
  ["a: b, b: 10.0.0.2", "also the address of a"],
  ["a: &name b", "cannot be replaced"],
  ["a: 10.1", "not an IP address"],
  ["a: --help", "not an IP address"],
])("%s is refused", (nodes, message) => {
  const { definition, diagnostics } = load(nodes);
  expect(definition).toBeUndefined();
  expect(diagnostics).toContainEqual(
    expect.objectContaining({ severity: "error", message: expect.stringContaining(message) }),
  );
});

test("the records resolve the same names without a name service", () => {
  const { text } = load("a: a.test, b: b");
  const older = text.replaceAll("10.0.0.1", "10.0.0.9");
  expect(withRecordedHosts(textOf("a: a.test, b: b"), [older, text])).toBe(text);
  expect(withRecordedHosts(text.replace("b: 10.0.0.2", "b: b"), [text])).toBe(text);
  expect(withRecordedHosts(textOf("a: a.test, b: c"), [text])).toBe(textOf("a: a.test, b: c"));
});
