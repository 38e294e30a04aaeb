import { expect, test } from "vitest";
import { diffDefinitions } from "../../src/config/diff/diff-definitions.ts";
import { loadDefinition } from "../../src/config/load-definition.ts";
import { definitionSecrets, maskDefinition } from "../../src/config/yaml/definition-secrets.ts";
import { renderDiagnostics } from "../../src/config/yaml/render-diagnostics.ts";
import { textDiff } from "../../src/views/format/text-diff.ts";
import { MARKER, markedDefinition } from "../support/marked-secrets.ts";

const HEAD = "cluster: x\nnodes: { node1: 10.0.0.1 }";
const TEXT = markedDefinition(HEAD, "https://chat.example");

test.each(["\n", "\r\n"])("masking hides every secret and keeps the layout (%j)", (ending) => {
  const text = TEXT.replaceAll("\n", ending);
  const masked = maskDefinition(text);
  const widths = (each: string) => each.split(ending).map((line) => line.length);
  expect(masked).not.toContain(MARKER);
  expect(masked).toContain("dsn: pgsql://app:*******@db/shop");
  expect(widths(masked)).toEqual(widths(text));
});

test("a diff shows that secrets change, but not their values", () => {
  const next = markedDefinition(HEAD, "https://chat.example", "b");
  const [bare, before, after] = [HEAD, TEXT, next].map((text) => loadDefinition(text).definition);
  const shown = [
    ...diffDefinitions(bare, before!),
    ...diffDefinitions(before, after!),
    ...textDiff(TEXT, next, maskDefinition),
  ].join("\n");
  expect(shown).toContain("alert chat: url changes");
  expect(shown).toContain("+      dsn: pgsql://app:*");
  expect(shown).not.toContain(MARKER);
});

test.each([
  `resources: { r: { agent: dummy, params: { password:${MARKER}1 } } }`,
  `resources: { r: { agent: dummy, params: { password: "${MARKER}1 } } }`,
  `resources: { r: { agent: dummy, params: { password: [${MARKER}1] } } }`,
  `resources: { r: { agent: dummy, params: { password: *${MARKER}1 } } }`,
  `resources: { r: { agent: dummy, params: { password: !${MARKER}1 } } }`,
  `alerts: { a: { url: chat.example/${MARKER}1 } }`,
  `alert: { a: { url: https://chat.example/${MARKER}1, env: { KEY: ${MARKER}2 } } }`,
  `webhooks: { a: { url: https://chat.example/${MARKER}1 } }`,
  `resources: { r: { agent: dummy, notfy: "curl https://chat.example/${MARKER}1" } }`,
  `resources: { r: { agent: dummy, params: { pasword: ${MARKER}1 } } }`,
  `alerts: { a: { uri: https://chat.example/${MARKER}1 } }`,
  `alerts: { a: https://chat.example/${MARKER}${"1".repeat(99)} }`,
])("diagnostics do not quote the secret in %s", (line) => {
  const text = `${HEAD}\n${line}\n`;
  const shown = renderDiagnostics(loadDefinition(text).diagnostics, text);
  expect(shown).toContain("3 | ");
  expect(shown).not.toContain(MARKER);
});

test("names, paths of secret files and addresses of checks are not secrets", () => {
  const text = `nodes: { compass: 10.0.0.1 }
resources: { token: { agent: dummy, params: { password-file: /etc/pass } } }
checks: { web: { http: "http://127.0.0.1/health" } }`;
  expect(definitionSecrets(text)).toMatchObject({ masked: text, values: [] });
});

test("a password that equals a word or a name is not searched for in messages", () => {
  const text = "resources: { db-1: { params: { password: db-1, token: online, secret: x7!kq } } }";
  expect(definitionSecrets(text).distinctive).toEqual(["x7!kq"]);
});

test.each([
  "options: --password SECRET",
  'options: "-u ann:SECRET"',
  `check: "curl -H 'X-Api-Key: SECRET' localhost"`,
  `check: "curl -H 'Authorization: Token SECRET' localhost"`,
  "settings: |\n  user: ann\n  password: SECRET",
  "{ password: ab,SECRET }",
  "password: {SECRET}",
  "password: &SECRET",
  "password: #SECRET",
])("the secret in %j is found", (form) => {
  const { masked, values } = definitionSecrets(form.replace("SECRET", `${MARKER}1234`));
  expect(values).toContain(`${MARKER}1234`);
  expect(masked).not.toContain(MARKER);
});

test.each([
  ["password: abc #tail", "password: *** #****"],
  ["password: abc # a comment", "password: *** # a comment"],
  ['password: "abc" #comment', 'password: "***" #comment'],
  ["password: #horse", "password: #*****"],
  ["password: &horse", "password: &*****"],
  ["password: !horse", "password: ******"],
  ["password: *horse", "password: ******"],
  ['header: "Authorization: Bearer abc"', 'header: "Authorization: Bearer ***"'],
  [`check: "curl -H 'authorization: abc'"`, `check: "curl -H 'authorization: ***'"`],
  ['header: "Authorization: Bearer $T"', 'header: "Authorization: Bearer $T"'],
])("%j is shown as %j", (text, shown) => {
  expect(maskDefinition(text)).toBe(shown);
});

const withParams = (params: string) =>
  `${HEAD}\nresources: { r: { agent: dummy, params: { ${params} } } }\n`;

test("a diff hides a word-like password that an alias repeats", () => {
  const [before, after] = ["horse", "abc"].map(
    (word) => loadDefinition(withParams(`password: &p ${word}, fake: *p`)).definition!,
  );
  expect(diffDefinitions(before, after!)).toEqual([
    "resource r: params: password changes from ****** to ******",
    "resource r: params: fake changes from ****** to ******",
  ]);
});

test("a diagnostic hides a word-like password that is joined to its key", () => {
  const text = withParams("password:horse");
  const shown = renderDiagnostics(loadDefinition(text).diagnostics, text);
  expect(shown).toContain("is a name without a value");
  expect(shown).not.toContain("horse");
});
