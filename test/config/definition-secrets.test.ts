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
