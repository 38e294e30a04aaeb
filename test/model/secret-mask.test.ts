import { expect, test } from "vitest";
import { loadDefinition } from "../../src/config/load-definition.ts";
import { renderDiagnostics } from "../../src/config/yaml/render-diagnostics.ts";
import { isSecretName, maskByForm, maskLine } from "../../src/model/definition/secret-mask.ts";
import { processorMs } from "../support/processor-time.ts";

test.each([
  ["dsn pgsql://app:Geheim1@db/x failed", "dsn pgsql://app:******@db/x failed"],
  ["host=db password=Geheim1 user=app", "host=db password=****** user=app"],
  ["Server=db;Pwd=Geheim1;Timeout=3", "Server=db;Pwd=******;Timeout=3"],
  ["mongodb://app:Ge@he/im1@db/x", "mongodb://app:******@db/x"],
  ["redis://:Geheim1@db", "redis://:******@db"],
  ["https://ghp_Geheim1Geheim1Geheim1@git/x", "https://******@git/x"],
  ["PGPASSWORD=Geheim1 psql", "PGPASSWORD=****** psql"],
  ["db_password = 'Ge heim1' x", "db_password = ****** x"],
  ["mysql --password Geheim1 -h db", "mysql --password ****** -h db"],
  ["curl -u admin:Geheim1 http://db", "curl -u admin:****** http://db"],
  ["Authorization: Bearer Geheim1.Geheim1", "Authorization: Bearer ******"],
  ['{"password":"Geheim1","port":1}', '{"password":"******","port":1}'],
  ['"{\\"api_key\\": \\"Geheim1\\"}"', '"{\\"api_key\\": \\"******\\"}"'],
  ["app:Geheim1@tcp(db:3306)/x", "app:******@tcp(db:3306)/x"],
  ["mysqldump -u root -pGeheim1 shop", "mysqldump -u root -p****** shop"],
  ["mysql -p -P 3306 shop", "mysql -p -P 3306 shop"],
  ["sshpass -p Geheim1 ssh db", "sshpass -p ****** ssh db"],
  ["redis-cli -p 6379 -a Geheim1 ping", "redis-cli -p 6379 -a ****** ping"],
  ["ipmitool -U admin -P Geheim1 power", "ipmitool -U admin -P ****** power"],
  ["create user app identified by 'Geheim1'", "create user app identified by ******"],
  ["secret_key=Geheim1 passwort=Geheim1", "secret_key=****** passwort=******"],
  ["ssh://backup@db:22/x stays", "ssh://backup@db:22/x stays"],
  ["mysqld --password-file /etc/x stays", "mysqld --password-file /etc/x stays"],
  ["http://10.0.0.1:80/a@b stays", "http://10.0.0.1:80/a@b stays"],
  ["the password file is missing", "the password file is missing"],
])("a secret is known by its form: %s", (text, shown) => {
  expect(maskByForm(text)).toBe(shown);
});

test.each([
  ["  params: { password: Geheim1, port: 1 }", "  params: { password: *******, port: 1 }"],
  ['  api_key: "a, b" # mine', "  api_key: ****** # mine"],
  ["  password-file: /etc/paceline/bmc.pass", "  password-file: /etc/paceline/bmc.pass"],
  ["  dsn: pgsql://app:Geheim1@db", "  dsn: pgsql://app:*******@db"],
])("in a line of a definition it keeps its length: %s", (line, shown) => {
  expect(maskLine(line)).toBe(shown);
});

test.each([
  ["password2", true],
  ["secretKey", true],
  ["wpa_psk", true],
  ["Passwort", true],
  ["passive", false],
  ["key", false],
  ["password-file", false],
])("the parameter %s is a secret: %s", (name, isSecret) => {
  expect(isSecretName(name)).toBe(isSecret);
});

test("the warning about a password does not print it", () => {
  const text = `cluster: x
nodes: { a: 10.0.0.1, b: 10.0.0.2 }
fencing:
  devices:
    a-bmc: { agent: ipmi, targets: [a], params: { address: 10.0.0.9, username: u, password: Geheim1 } }
`;
  const said = renderDiagnostics(loadDefinition(text).diagnostics, text);
  expect(said).toContain("is stored in plain text in the definition");
  expect(said).not.toContain("Geheim1");
});

test("a datagram is never larger than what a node receives", () => {
  const text = "cluster: x\nnodes: { a: 10.0.0.1 }\nmessaging: { max-datagram: 20000 }\n";
  const { definition, diagnostics } = loadDefinition(text);
  expect(definition?.messaging.maxDatagram).toBe(9_216);
  expect(diagnostics.map(({ message }) => message).join()).toContain("9216 is used");
});

test("a long text is looked through in no time", () => {
  for (const piece of [
    "a",
    "-",
    "a-",
    "password",
    "x://",
    "x://a:",
    " --",
    '"',
    "pass=",
    " -u a",
    "mysql ",
    "redis-cli -",
    "a:",
    "identified ",
  ]) {
    const text = piece.repeat(50_000 / piece.length);
    expect(
      processorMs(() => maskLine(text)),
      piece,
    ).toBeLessThan(2_000);
  }
});
