import { expect, test } from "vitest";
import { loadDefinition } from "../../src/config/load-definition.ts";

const MARK = "meta: { harmless-twice: true }";
const mount = (type: string, more = "") =>
  `fs: { agent: ocf:heartbeat:Filesystem, params: { device: /dev/sdb, directory: /srv, fstype: ${type} }, ${more} }`;

function adviceFor(resources: string, more = "") {
  const nodes = "nodes: { a: 10.0.0.1, b: 10.0.0.2, c: 10.0.0.3 }";
  return loadDefinition(`cluster: shop\n${nodes}\nresources: { ${resources} }\n${more}`).definition!
    .advice;
}

test.each([
  [mount("ext4"), false],
  ["db: { agent: systemd:postgresql@15-main }", false],
  ["db: { agent: stateful }, set: { clone: db, meta: { promotable: true } }", false],
  ["web: { agent: systemd:nginx }", true],
])("%s: status suggests the mark: %s", (resources, isSuggested) => {
  for (const properties of ["", "fencing-enabled: false", "no-quorum-policy: ignore"]) {
    const [advice] = adviceFor(resources, `properties: { ${properties} }`);
    expect(advice?.hint?.includes("harmless-twice")).toBe(isSuggested);
  }
});

test.each([
  [mount("ext4", MARK), "", true],
  [`${mount("xfs")}, all: { group: [fs], ${MARK} }`, "", true],
  [mount("ext4"), "defaults: { resource: { harmless-twice: true } }", true],
  [`db: { agent: systemd:mariadb, ${MARK} }`, "", true],
  [mount("nfs4", MARK), "", false],
  [`web: { agent: systemd:nginx, ${MARK} }`, "", false],
])("%s %s: status warns of the mark: %s", (resources, more, isUnsafe) => {
  expect(adviceFor(resources, more).some(({ code }) => code === "NOT_HARMLESS_TWICE")).toBe(
    isUnsafe,
  );
});
