import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { parse } from "yaml";
import { importCrmCommand, importPcsCommand } from "../../src/cli/import/import-text.ts";
import { capture } from "../cli/captured-context.ts";
import { inputFiles } from "./input-files.ts";

const { file } = inputFiles();

const SHELLS = {
  crm: { read: importCrmCommand, create: "configure primitive", set: "configure property" },
  pcs: { read: importPcsCommand, create: "resource create", set: "property set" },
};
type Shell = keyof typeof SHELLS;

function convert(shell: Shell, text: string, nodes = ["node1=10.0.0.1"]) {
  const { context, texts } = capture();
  const exit = SHELLS[shell].read(context, file("script", text), { strict: true, address: nodes });
  const losses = texts.err.match(/^loss: .*/gm)?.join("\n") ?? "";
  return { exit, losses, text: texts.out, ...parse(texts.out) };
}

/** In `line`, CALL creates the resource b, TOOL is the program, and ARGS are its arguments. */
function afterFirst(shell: Shell, line: string) {
  const { create, set } = SHELLS[shell];
  const own = line
    .replaceAll("CALL", "TOOL ARGS")
    .replaceAll("TOOL", shell)
    .replaceAll("ARGS", `${create} b Dummy`)
    .replaceAll("SET", set);
  const start = `#!/bin/sh\n${shell} ${set} stonith-enabled=false\n${shell} ${create} a Dummy\n`;
  return convert(shell, `${start}${own}\n`);
}

describe.each(["crm", "pcs"] as const)("a command of %s", (shell) => {
  test.each([
    "true && CALL",
    "TOOL status || CALL",
    "true ||\n  CALL",
    "sleep 1; CALL; sleep 1",
    'echo "a\n# b"; CALL',
    "CALL | tee log",
    "yes | CALL",
    "CALL &",
    "CALL >>log 2>&1 </dev/null",
    "if CALL; then :; fi",
    "if false; then :; elif true; then :; else CALL; fi",
    "while ! CALL; do sleep 1; done",
    "for i in 1; do\n  CALL\ndone",
    "case $1 in\n  x|y) CALL;;\nesac",
    "make() { CALL; }\nmake",
    "function make {\n  CALL\n}",
    "true || exit 1\nCALL",
    "(exit 0)\nCALL",
    "ssh node1 <<END\nexit\nEND\nCALL",
    "{ CALL; }",
    "(CALL)",
    "( cd /tmp && CALL ) >log",
    "sudo -u root -E CALL",
    "env -i LANG=C timeout -k 5 30 nice -n 1 CALL",
    "LANG=C /usr/sbin/CALL",
    'RUN="sudo TOOL"\n$RUN ARGS',
    "ssh node1 <<END\nCALL\nEND",
    "cat >unit <<END\nif x; then\nEND\nCALL",
  ])("is imported: %j", (line) => {
    const { exit, losses, resources } = afterFirst(shell, line);
    expect([losses, exit, resources.b]).toMatchObject(["", 0, { agent: "ocf:heartbeat:Dummy" }]);
    expect(resources.b.params).toBeUndefined();
  });

  test.each([
    "exit 0\nCALL",
    "out=$(CALL)",
    'out="$(CALL 2>&1)"',
    "echo `CALL`",
    'echo "$(CALL)"',
    "TOOL status $(CALL)",
    "diff <(CALL) file",
    "ssh node1 CALL",
    'ssh node1 "sudo CALL"',
    "su -c 'true; CALL'",
    "echo CALL | sh",
    "for i in 1; do echo CALL; done | sh",
    "eval 'CALL'",
    'sh -c "\nCALL\n"',
    "trap 'CALL' EXIT",
    "retry 3 CALL",
    "$SUDO CALL",
    '"$(which TOOL)" ARGS',
    "$UNKNOWN ARGS",
    'run() { TOOL "$@"; }',
    "alias c=TOOL",
    "echo ARGS | xargs TOOL",
    "cat >later.sh <<END\nCALL\nEND",
    "ssh node1 <<END\nCALL fake=\\$HOME\nEND",
    ". ./more.sh",
    "TOOL node standby node1",
    "TOOL resource move a node1",
    "TOOL cluster frobnicate",
    "test -e x || TOOL SET stonith-enabled=true",
    "test -e x ||\n  TOOL SET stonith-enabled=true",
    "test -e x || (true; TOOL SET stonith-enabled=true)",
    "(X=1); CALL fake=$X",
    "cibadmin --replace --xml-file new.xml",
    "crm_attribute -n stonith-enabled -v true",
    "crm_standby -v on",
    shell === "crm" ? "pcs resource create b Dummy" : "crm configure primitive b Dummy",
  ])("is a loss: %j", (line) => {
    const { exit, losses, resources, properties } = afterFirst(shell, line);
    expect(losses).toMatch(/^loss: line [45]: /);
    expect([exit, Object.keys(resources)]).toEqual([1, ["a"]]);
    expect(properties["fencing-enabled"]).toBe(false);
  });

  test.each([
    "set -eu\ncd /tmp\nrm -f log\nexit 0",
    "apt-get install -y TOOL $MORE",
    'echo "TOOL cluster is ready" >&2',
    "state=$(TOOL status)",
    "TOOL status | grep TOOL",
    "command -v TOOL",
    "cibadmin -Q >cib.xml\ncrm_resource --wait",
    "name=value",
  ])("is not in %j", (line) => {
    const { exit, losses, resources } = afterFirst(shell, line);
    expect([losses, exit, Object.keys(resources)]).toEqual(["", 0, ["a"]]);
  });

  test.each(["(true)", "f() { :; }", "case x in x) :;; esac", "if :; then :; elif :; then :; fi"])(
    "is unconditional again after %j",
    (block) => {
      const { losses, text } = afterFirst(shell, `${block}\nTOOL SET stonith-enabled=true`);
      expect([losses, text.includes("fencing-enabled: false")]).toEqual(["", false]);
    },
  );
});

describe("the input of crm", () => {
  test.each([
    "crm configure <<END\nprimitive b \\\n  Dummy\ncommit\nEND",
    "crm<<-'END'\n\tconfigure\n\tprimitive b Dummy\n\tup\n\tresource start b\n\tEND",
    "cat <<END | sudo crm -f -\nconfigure primitive b Dummy\nEND",
    "cat >b.crm <<END\nprimitive b Dummy\nEND\ncrm configure load update b.crm",
    "cat <<END >b.crm\nprimitive b Dummy\nEND\ncrm configure <b.crm",
    "crm <<END\ncib new x\nconfigure primitive b Dummy\ncib commit x\nEND",
    `crm configure xml '<primitive id="b" class="ocf" provider="heartbeat" type="Dummy"/>'`,
    "crm ra info Dummy; crm resource param a show fake; crm conf prim b Dummy",
  ])("is imported: %j", (line) => {
    const { losses, resources } = afterFirst("crm", line);
    expect([losses, Object.keys(resources)]).toEqual(["", ["a", "b"]]);
  });

  test.each([
    ["crm configure <other.crm", "reads from its standard input"],
    ["echo primitive b Dummy | crm configure", "reads from its standard input"],
    ['crm configure <<<"primitive b Dummy"', "reads from its standard input"],
    ["crm -f other.crm", "reads from other.crm"],
    ["crm configure load update other.crm", "load update is left out"],
    ["crm configure <<END\nprimitive b Dummy fake=$X\nEND", "line 5: primitive b is left out"],
    ["crm configure <<END\nfrobnicate\nEND", "line 5: frobnicate is left out"],
    ["crm configure <<END\nquit\ndelete a\nEND", "it follows quit"],
    ["ssh node1 crm configure <<END\ndelete a\nEND", "line 4: this line is left out"],
    ["cat >b.crm <<END\nprimitive b Dummy\nEND", "text in a here-document"],
    ["crm -c draft configure primitive b Dummy", "no command commits the shadow CIB draft"],
    ["crm resource secret a set fake x", "not converted"],
    ["crm configure acl_target ann role:admin", "access control lists"],
    ["if x; then crm configure delete a; fi", "inside a condition"],
    ["if x; then crm resource stop a; fi", "inside a condition"],
    ["node app.js", "the shell does not pass this line to crm"],
    ["colocaton c inf: a a", "did you mean colocation?"],
  ])("is a loss: %j", (line, expected) => {
    const { exit, losses, resources } = afterFirst("crm", line);
    expect([exit, losses]).toEqual([1, expect.stringContaining(expected)]);
    expect(resources.a).toEqual({ agent: "ocf:heartbeat:Dummy", operations: [] });
  });

  test.each([
    "configure\n  primitive a Dummy\n  primitive b Dummy\n  delete b\nup\nresource\nmeta a set priority 1",
    "primitive a Dummy\nresource meta a set priority 1\nnode attribute node1 set rack x",
    "# crm configure primitive a Dummy\n# crm resource\ncrm(live/n)resource# meta a set priority 1",
    "[root@n ~]# cat <<END | crm configure\n> primitive a Dummy meta priority=1\n> END",
    "# crm configure primitive old Dummy\nprimitive a Dummy meta priority=1",
  ])("may be a file of commands or a session: %j", (text) => {
    const { losses, resources } = convert("crm", text);
    expect(losses).toBe("");
    expect([Object.keys(resources), resources.a.meta]).toEqual([["a"], { priority: 1 }]);
  });

  test("ends with fencing on if the last value turns it on", () => {
    const script = readFileSync(new URL("set-twice.crm", import.meta.url), "utf8");
    const { exit, properties, nodes } = convert("crm", script, []);
    expect(Object.keys(nodes)).toEqual(["node1", "node2", "node3"]);
    expect([exit, properties["fencing-enabled"]]).toEqual([0, true]);
  });
});

test.each([
  "pcs alert create path=/bin/true",
  "pcs quorum device add model net host=q",
  "pcs cluster cib-push other.xml",
  "pcs resource defaults priority=1; pcs resource defaults set create meta priority=2",
])("%j is a loss", (line) => {
  expect(afterFirst("pcs", line).losses).toMatch(/^loss: line 4: /);
});
