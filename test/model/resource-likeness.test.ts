import { expect, test } from "vitest";
import { loadDefinition } from "../../src/config/load-definition.ts";
import { likeliestPredecessor, likeness } from "../../src/model/succession/resource-likeness.ts";
import { resourceTraits } from "../../src/model/succession/resource-traits.ts";

/** The other resources make `eth0`, `www` and their agents common. */
function traitsOf(body: string, more = "") {
  const { definition } = loadDefinition(`cluster: c
nodes: { a: 10.0.0.1 }
resources:
  it: { ${body} }
  ip: { agent: vip, params: { ip: 10.0.0.2/24, nic: eth0 } }
  idle: { agent: ocf:test:Tenant, params: { user: www } }
  ${more}`);
  return resourceTraits(definition!.policy).get("it")!;
}

const vip = (ip: string, nic = "eth0") => `agent: vip, params: { ip: "${ip}", nic: ${nic} }`;
const heartbeat = (type: string, params = "") =>
  `agent: ocf:heartbeat:${type}, params: { ${params} }`;

test.each([
  ["same", vip("10.0.0.9/24"), vip("10.0.0.9/16", "eth1")],
  [
    "possibly-same",
    heartbeat("Route", "destination: x, device: a"),
    heartbeat("Route", "destination: x, device: b"),
  ],
  ["shared-object", heartbeat("IPaddr2", "ip: 10.0.0.9"), vip("10.0.0.9/24")],
  ["shared-object", heartbeat("IPv6addr", 'ipv6addr: "FD00::9"'), vip("fd00::9/64")],
  ["shared-object", vip("10.0.0.8/24 10.0.0.9/24"), vip("10.0.0.9/24")],
  ["shared-clue", heartbeat("LVM", "volgrpname: data"), heartbeat("LVM-activate", "vgname: data")],
  ["shared-clue", "agent: lsb:nginx", "agent: systemd:nginx.service"],
  ["same-agent", vip("10.0.0.8/24"), vip("10.0.0.9/24")],
])("%s: { %s } and { %s }", (grade, old, next) => {
  expect(likeness(traitsOf(old), traitsOf(next))).toBe(grade);
});

test("a common value is no evidence, but the group is", () => {
  const old = traitsOf(heartbeat("IPaddr2", "ip: 10.0.0.8, nic: eth0"), "g: { group: [it] }");
  expect(likeness(old, traitsOf(vip("10.0.0.9/24")))).toBe("unrelated");
  expect(likeness(old, traitsOf(vip("10.0.0.9/24"), "g: { group: [it] }"))).toBe("same-group");
});

test("where evidence is needed, resources are related only by what passes between them", () => {
  const tenant = (name: string, more = "") =>
    traitsOf(`agent: ocf:test:Tenant, params: { user: www, tenant: ${name}, ${more} }`);
  const circumstances = { needsEvidence: true };
  expect(likeness(tenant("one"), tenant("two"))).toBe("same");
  expect(likeness(tenant("one"), tenant("two"), circumstances)).toBe("unrelated");
  expect(likeness(tenant("one"), tenant("one", "limit: 5"), circumstances)).toBe("shared-clue");
});

test("the likeliest predecessor has the best grade, if that reaches the threshold", () => {
  const olds = [traitsOf(vip("10.0.0.8/24")), traitsOf(heartbeat("IPaddr2", "ip: 10.0.0.9"))];
  expect(likeliestPredecessor(olds, traitsOf(vip("10.0.0.9/24")), "same-agent")).toBe(olds[1]);
  expect(likeliestPredecessor(olds, traitsOf(vip("10.0.0.9/24")), "same")).toBeUndefined();
});
