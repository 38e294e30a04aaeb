import { expect, test } from "vitest";
import {
  type AccessNeeds,
  composeAccess,
  definedRules,
  ruleMistake,
} from "../../src/drivers/postgresql/access-rules.ts";

const NEEDS: AccessNeeds = {
  addresses: ["10.0.0.1"],
  owner: "postgres",
  requiresTls: false,
  offersTls: true,
};
const OURS = "host postgres,replication paceline 10.0.0.1/32 scram-sha-256";

function rules(text: string, defined: string[] = [], needs: Partial<AccessNeeds> = {}): string[] {
  return composeAccess(text, defined, { ...NEEDS, ...needs })
    .split("\n")
    .map((line) => line.replace(/ #.*/, ""));
}

test("puts the definition's rules between ours and the user's, and replaces them later", () => {
  const defined = ["local all all md5 # a remark"];
  const text = composeAccess("host all all all md5", defined, NEEDS);
  expect(rules(text, defined)).toEqual([
    'local postgres "postgres" peer',
    OURS,
    "local all all md5",
    "host all all all md5",
  ]);
  expect(definedRules(text)).toEqual(defined);
  expect(rules(text)).toEqual([OURS, "host all all all md5"]);
});

test.each([
  [
    "hostnossl all all 0.0.0.0/0 reject # always",
    true,
    "hostnossl all,replication paceline 0.0.0.0/0 reject",
  ],
  [
    "hostnossl replication a, paceline \\\n 10.0.0.0 255.0.0.0 reject",
    true,
    "hostnossl replication paceline 10.0.0.0 255.0.0.0 reject",
  ],
  ["hostnossl all all all reject", false, "hostnossl all paceline all reject"],
  ["host all all 10.0.0.0/8 md5\nhostnossl all all all reject", false, OURS],
  ["hostnossl all app all reject", true, OURS],
  ["host all all all reject", true, OURS],
])("%j with ssl = %s begins with %s", (text, offersTls, first) => {
  expect(rules(text, [], { offersTls })[0]).toBe(first);
});

test("with required TLS, no later rule admits the role without it", () => {
  expect(rules("host all all all trust", [], { requiresTls: true })).toEqual([
    "hostnossl all,replication paceline all reject",
    OURS.replace("host", "hostssl"),
    "host all all all trust",
  ]);
});

test.each([
  ["# only a comment", undefined],
  ['hostssl "my #db", other +group ::1/128 cert map=x', undefined],
  ["host all all 10.0.0.0 255.0.0.0 md5", undefined],
  ['host all all .example.com ldap ldapprefix="cn="', undefined],
  ["host all all 10.0.0.1 md5", "a field is missing; an IP address needs a prefix length"],
  ["host all all 10.0.0.0/33 md5", "10.0.0.0/33 is not a network"],
  ["hots all all all md5", "hots is not a connection type"],
  ["local all all scram", "scram is not an authentication method"],
  ['local "all all peer', "a quotation mark is missing"],
  ["local all all peer\nhost all all all trust", "it must be a single line"],
])("judges %j", (line, mistake) => {
  expect(ruleMistake(line)).toBe(mistake);
});
