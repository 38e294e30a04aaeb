import { expect, test } from "vitest";
import { loadDefinition } from "../../src/config/load-definition.ts";
import { primitivesIn } from "../../src/model/definition/policy-definition.ts";
import { quickness } from "../../src/policy/quick-resources.ts";

const DNS = {
  kind: "dns",
  address: "www.example.org",
  targets: "a=192.0.2.1 b=192.0.2.2",
  endpoint: "192.0.2.53#5353",
  credentials_file: "/etc/key",
};

function load(params: object, more = "") {
  return loadDefinition(`cluster: c
nodes: { a: 10.0.0.1, b: 10.0.0.2, w: { addresses: [10.0.0.3], role: witness } }
resources:
  r: { agent: provider-address, params: ${JSON.stringify({ ...DNS, ...params })}${more} }
`);
}

test.each([
  [{ kind: undefined }, "has no valid kind"],
  [{ kind: "route53" }, '"route53"'],
  [{ kind: "DNS" }, "kind"],
  [{ endpoint: undefined }, "dns needs endpoint"],
  [{ endpoint: "192.0.2.53:53" }, "is not a server"],
  [{ address: "www\nsend" }, "is not a DNS name"],
  [{ credentials_file: "s3cret" }, "the value is not an absolute path"],
  [{ targets: "192.0.2.1" }, 'contains "192.0.2.1"'],
  [{ targets: "a=192.0.2.1 c=192.0.2.2" }, '"c", which is not a node'],
  [{ targets: "a=192.0.2.1 b=192.0.2.1" }, 'repeats "192.0.2.1"'],
  [{ targets: "a=192.0.2.1 b=2001:db8::2" }, "mixes IPv4 and IPv6"],
  [{ targets: "a=2001:db8::1 b=2001:DB8:0::2" }, "shortest form"],
  [{ kind: "hetzner-floating", targets: "a=1 b=web" }, '"web" is not a numeric id'],
  [{ kind: "aws-route", address: "192.168.0.10" }, "with a prefix length"],
])("%j is refused", (params, text) => {
  const errors = load(params).diagnostics.filter(({ severity }) => severity === "error");
  expect(errors.map(({ message }) => message).join("\n")).toContain(text);
});

test("every node but a witness should have a target", () => {
  expect(load({}).diagnostics).toEqual([]);
  expect(load({ targets: "a=192.0.2.1" }).diagnostics).toMatchObject([{ code: "NO_TARGET" }]);
});

const ELASTIC = `cluster: c
nodes: { a: 10.0.0.1, b: 10.0.0.2, w: { addresses: [10.0.0.3], role: witness } }
templates:
  aws: { agent: provider-address, params: { kind: aws-elastic, region: eu-central-1, targets: a=eni-0a b=eni-0b } }
resources:
  shop: { template: aws, params: { address: eipalloc-01 } }
  mail: { template: aws, params: { address: eipalloc-02 } }
  post: { group: [mail] }
`;
const apart = (score: string): string =>
  `${ELASTIC}constraints: { colocation: [{ resource: post, with: shop, score: ${score} }] }`;

test.each([ELASTIC, apart("-100")])(
  "two elastic addresses on one target are refused, unless stored (%#)",
  (text) => {
    const message = "the elastic addresses shop and mail would evict each other from eni-0a";
    expect(loadDefinition(text).diagnostics).toMatchObject([{ severity: "error", message }]);
    const stored = loadDefinition(text, { inForce: true });
    expect(stored.diagnostics).toMatchObject([{ severity: "warning", message }]);
    expect(stored.definition).toBeDefined();
  },
);

test.each([apart("-INFINITY"), ELASTIC.replace("-02", "-02, targets: a=eni-1a b=eni-1b")])(
  "two elastic addresses that cannot meet are accepted (%#)",
  (text) => expect(loadDefinition(text).diagnostics).toEqual([]),
);

test("a provider address waits for the grace period", () => {
  expect([...quickness(load({}).definition!).waiting.keys()]).toEqual(["r"]);
});

test.each([
  ["", "30s, 120s Stopped"],
  [", operations: { start: { timeout: 5min } }", "30s, 120s Stopped"],
  [", operations: { monitor: { interval: 120s } }", "120s, 121s Stopped"],
  [", operations: { monitor: { interval: 600s, role: Stopped } }", "600s Stopped, 30s"],
])("holder and standby are both monitored%s", (more, expected) => {
  const [primitive] = load({}, more).definition!.policy.resources.flatMap(primitivesIn);
  const monitors = primitive!.operations
    .filter(({ name }) => name === "monitor")
    .map(({ interval, options }) => `${interval} ${options.get("role") ?? ""}`.trim());
  expect(monitors.join(", ")).toBe(expected);
});
