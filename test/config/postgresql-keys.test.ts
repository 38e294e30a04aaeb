import { expect, test } from "vitest";
import { diffDefinitions } from "../../src/config/diff/diff-definitions.ts";
import { loadDefinition } from "../../src/config/load-definition.ts";
import { expandedDefinition } from "../../src/config/write/expanded-definition.ts";
import { maskDefinition } from "../../src/config/yaml/definition-secrets.ts";
import { renderDiagnostics } from "../../src/config/yaml/render-diagnostics.ts";
import { primitivesIn } from "../../src/model/definition/policy-definition.ts";
import { maskSecrets } from "../../src/model/definition/secret-mask.ts";

const FIRST_LINE = 7;
const file = (...lines: string[]) => `cluster: data
nodes: { node1: 10.0.0.1, node2: 10.0.0.2, node3: 10.0.0.3 }
properties: { fencing-enabled: false }
resources:
  db:
    postgresql:
${lines.map((line) => `      ${line}\n`).join("")}`;
const findings = (text: string) =>
  loadDefinition(text).diagnostics.filter(({ code }) => code !== "FENCING_DISABLED");

function paramsOf(...lines: string[]): Record<string, string> {
  const text = file(...lines);
  expect(findings(text)).toEqual([]);
  const [server] = loadDefinition(text).definition!.policy.resources.flatMap(primitivesIn);
  return Object.fromEntries(server!.params[0]!.values);
}

test("the agent gets values as they were written", () => {
  const params = paramsOf(
    "parameters: { jit: off, DateStyle: 'iso, dmy', log_file_mode: 0600, a.b: 1.50, c: '' }",
    "never-promote: [node2, node3]",
  );
  expect(params).toEqual({
    parameters: '{"jit":"off","DateStyle":"iso, dmy","log_file_mode":"0600","a.b":"1.50","c":""}',
    never_promote: "node2 node3",
  });
});

test.each([
  [`parameters: '{ "max_connections": 200 }'`, { parameters: '{"max_connections":"200"}' }],
  [`hba: '["local all all peer"]'`, { hba: '["local all all peer"]' }],
  ["hba: local all all peer", { hba: '["local all all peer"]' }],
  ["parameters:", { parameters: "{}" }],
])("%s is another way to write it", (line, params) => expect(paramsOf(line)).toEqual(params));

test("hba may be a block that was pasted from pg_hba.conf", () => {
  const { hba } = paramsOf("hba: |", "  # TYPE", "  local all all peer", "", "  host a b all md5");
  expect(JSON.parse(hba!)).toEqual(["# TYPE", "local all all peer", "host a b all md5"]);
});

test.each([
  "hostssl all all ::/0 cert clientname=DN",
  "host all all 10.0.0.0 255.0.0.0 md5 # the office",
  'host "my db",other +staff .example.com ldap ldapprefix="cn=" ldapsuffix=", dc=a#b"',
  "host a, b /^app samenet scram-sha-256",
])("the rule %s passes unchanged", (line) => {
  expect(paramsOf(`hba: [${JSON.stringify(line)}]`)).toEqual({ hba: JSON.stringify([line]) });
});

test.each([
  ["parameters: { synchronous_commit: remote_apply }"],
  ["never-confirm: node1 node2 node3", "durability: async"],
  ["never-confirm: node3", "without-replica: wait"],
  ["replication-tls: verify-full", "replication-ca-file: /etc/ca.crt"],
  ["max-lag: 512kB"],
])("%s is accepted", (...lines) => expect(findings(file(...lines))).toEqual([]));

test.each([
  ["work-mem: 4MB", "write work_mem"],
  ["a.b.c: 1", "not the name of a PostgreSQL setting"],
  ["JIT: on", "set twice"],
  ["work_mem:", "not nothing"],
  ["search_path: [a, b]", '"a, b"'],
  ['a: "1\\nfsync = off"', "line break"],
  ['a: "1\\0"', "NUL"],
  ["FSYNC: off", "always on"],
  ["synchronous_commit: local", "durability: async"],
  ["synchronous_standby_names: '*'", "never-confirm"],
  ["restore_command: cp", "restore-command"],
  ["max_slot_wal_keep_size: 1GB", "max-retained-wal"],
  ["data_directory: /a", "data-directory"],
  ["hba_file: /a", "`hba`"],
  ["include_dir: conf.d", "postgresql.conf"],
  ["recovery_target_time: now", "stop the replay"],
])("the parameter %s is refused on its line", (line, words) => {
  const [first, ...more] = findings(file("parameters:", "  jit: off", `  ${line}`));
  expect(`${first?.message} ${first?.hint}`).toContain(words);
  expect(first).toMatchObject({ severity: "error", at: { line: FIRST_LINE + 2 } });
  expect(more).toEqual([]);
});

test.each([
  ["hots all all all md5", "did you mean host?"],
  ["host all all md5", "too few fields"],
  ["host all\u00a0all all md5", "no-break space"],
  ["local all all 10.0.0.0/8 md5", "local DATABASE USER METHOD"],
  ["host all all 10.0.0.7 md5", "10.0.0.7/32"],
  ["host all all 10.0.0.0/33 md5", "not a network"],
  ["host all all all scram-sha256", "did you mean scram-sha-256?"],
  ["host all all all ldap ldapserver", "NAME=VALUE"],
  ['host "all all all md5', "not closed"],
  ["host all all all \\", "one line"],
  ["{ host: all }", "one value"],
])("the rule %s is refused on its line", (line, words) => {
  const [first] = findings(file("hba:", "  - local all all peer", `  - ${line}`));
  expect(`${first?.message} ${first?.hint}`).toContain(words);
  expect(first).toMatchObject({ severity: "error", at: { line: FIRST_LINE + 2 } });
});

test.each([
  ["max-lag: 10s", "must be a size"],
  ["max-lag: 1048576", "like 16MB"],
  ["never-promote: [node4]", "not a data node"],
  ["never-confirm: node3\n      nodes: node1 node2\n      durability: async", "not a data node"],
  ["never-promote: node1, node2, node3", "may be promoted"],
  ["never-confirm: [node2, node3]", "while node1 is the primary"],
  ["replication-tls: verify-ca", "replication-ca-file"],
  ["replication-tls: disable", "prefer"],
  ["replication-ca-file: ca.crt", "absolute path"],
  ['restore-command: "a\\nb"', "one line"],
  ["parameters: work_mem = 4MB", "work_mem: 4MB"],
])("%s is refused", (line, words) => {
  const [first] = findings(file(line));
  expect(`${first?.message} ${first?.hint}`).toContain(words);
  expect(first).toMatchObject({ severity: "error", at: { line: FIRST_LINE } });
});

test("a single replica that confirms is a warning", () => {
  expect(findings(file("never-confirm: node3"))).toMatchObject([{ code: "ONE_REPLICA" }]);
});

test.each([
  "hba: ['host all all all ldap ldapbindpasswd=a;SECRET']",
  `hba: ['host all all all ldap ldapbindpasswd="a SECRET" ldapport=1']`,
  `hba: ['host all all all radius radiussecrets="""a b"",""SECRET"""']`,
  `hba: ['host all all ldap ldapbindpasswd="a SECRET"']`,
  `parameters: { archive_command: 'PGPASSWORD="a SECRET" push %p' }`,
  "parameters: { app.token: SECRET }",
  "copy-command: pgbackrest --repo1-cipher-pass=SECRET restore",
  "restore-command: curl https://app:SECRET@archive/%f -o %p",
])("the secret in %s is masked", (written) => {
  const text = file(written.replace("SECRET", "Zq81x"));
  const { definition, diagnostics } = loadDefinition(text);
  const shown = [
    maskDefinition(text),
    maskDefinition(expandedDefinition(text)!),
    renderDiagnostics(diagnostics, text),
    ...(definition ? diffDefinitions(loadDefinition(file()).definition, definition) : []),
  ];
  expect(shown.join("\n")).not.toContain("Zq81x");
});

test("an agent's output does not show a password from hba", () => {
  const params = paramsOf(`hba: ['host all all all ldap ldapbindpasswd="a Zq81x"']`);
  expect(maskSecrets("cannot bind with a Zq81x", params)).toBe("cannot bind with ******");
});
