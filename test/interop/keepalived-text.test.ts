import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { importKeepalivedCommand } from "../../src/cli/import/import-keepalived.ts";
import { capture } from "../cli/captured-context.ts";
import { inputFiles } from "./input-files.ts";
import { ADDRESS, ADDRESSES, imported, instance } from "./keepalived-files.ts";

const { directory, file } = inputFiles();

test("one file with lines for each host, variables and included files", () => {
  mkdirSync(join(directory, "more"), { recursive: true });
  file("more/one.conf", 'vrrp_script one {\n script "true"\n}\n');
  const text = `@a $P=150\n@b $P=100\ninclude more/*.conf\n${instance(0)
    .replace("priority 0", "priority $P\n@a unicast_src_ip 10.0.0.1\n@b unicast_src_ip 10.0.0.2")
    .replace("virtual_ipaddress", "track_script {\n one\n }\n virtual_ipaddress")}`;
  const result = imported([file("both.conf", text)]);
  expect(result).toContain("a: 10.0.0.1");
  expect(result).toContain("prefer: [ a, b ]");
  expect(result).toContain("one: { command: true,");
});

test("included files may have the lines for each host, and may be missing from a folder", () => {
  mkdirSync(join(directory, "copied"), { recursive: true });
  file("copied/own.conf", "@a $P=150\n@b $P=100\n");
  const text = `include copied/own.conf\ninclude /etc/keepalived/conf.d/none-*.conf\n${instance(0)}`;
  const whole = file("with.conf", text.replace("priority 0", "priority $P"));
  const result = imported([whole], ADDRESSES);
  expect(result).toContain("prefer: [ a, b ]");
  expect(result).toContain("there is no file /etc/keepalived/conf.d/none-*.conf");
});

// keepalived 2.2.7 reads the same addresses from these lines.
test.each([
  [`~SEQ(N, 1, 3) 10.1.\${N}.1`, ["10.1.1.1/32", "10.1.2.1/32", "10.1.3.1/32"]],
  [`~SEQ(N, 10, -5, 5) 10.1.\${N}.1`, ["10.1.10.1/32", "10.1.5.1/32"]],
  [
    `~SEQ(N, 2) ~SEQ(M, 2) 10.1.\${N}.\${M}`,
    ["10.1.1.1/32", "10.1.1.2/32", "10.1.2.1/32", "10.1.2.2/32"],
  ],
  [`~SEQx(N, 0x0f, 0x10) fd00::\${N}`, ["fd00::f/128", "fd00::10/128"]],
  [`~LST(N, 7, 9) 10.1.\${N}.1`, ["10.1.7.1/32", "10.1.9.1/32"]],
  [`~LST({A, B}, {1, 2}, {3, 4}) 10.1.\${A}.\${B}`, ["10.1.1.2/32", "10.1.3.4/32"]],
  [`$LAST=2\n~SEQ(N, 1, $LAST) @a 10.1.\${N}.1`, ["10.1.1.1/32", "10.1.2.1/32"]],
])("%j makes a line for each value", (line, expected) => {
  const text = instance(100).replace("10.0.0.100/24", line);
  expect(imported([`a=${file("a.conf", text)}`], ADDRESS)).toContain(
    `ip: [ ${expected.join(", ")} ]`,
  );
});

test("keepalived's own variables are replaced, and what is only a guess is told", () => {
  const more = `notify "\${_PWD}/\${_INSTANCE}.sh \${_HASH}\${_BANG} \${_RANDOM 5 9} \${_ENV SITE}"`;
  const { context, texts } = capture({ env: { SITE: "west" } });
  importKeepalivedCommand(context, [`a=${file("a.conf", instance(100, more))}`], ADDRESS);
  expect(texts.out).toContain('notify: "/etc/keepalived/a.sh #! 5 west"');
  expect(texts.out).toContain(`# - \${_PWD} is /etc/keepalived here: that is where the scripts`);
  expect(texts.out).toContain(`# - \${_RANDOM} is always 5 here`);
  expect(texts.out).toContain(`# - \${_ENV SITE} is west here`);
});

test("lines for hosts of other names are told of", () => {
  const both = file(
    "both.conf",
    instance(0).replace("priority 0", "@main priority 9\n@^main priority 8"),
  );
  expect(imported([`a=${both}`], ADDRESS)).toContain(
    "both.conf has lines that apply only to main, and",
  );
  const named = imported([`main=${both}`, `b=${both}`], {
    address: ["main=10.0.0.1", "b=10.0.0.2"],
  });
  expect(named).toContain("prefer: [ main, b ]");
  expect(named).not.toContain("has lines that apply");
});

test("a variable may hold blocks, with lines for each host and variables of their own", () => {
  const text = `$LAN= \\
    vrrp_instance LAN_\${N} { \\
      $NIC=eth\${N} \\
      interface $NIC \\
      virtual_router_id \${N} \\
      @a priority 130 \\
      @b priority 120 \\
      virtual_ipaddress { \\
        10.0.\${N}.254/24 \\
      } \\
    }
    $N=1
    $LAN
    $N=2
    $LAN
    @other $MORE= \\
      vrrp_instance MORE {
    $IF_A=@a
    $IF_A $MORE=`;
  const both = file("both.conf", text);
  const result = imported([`a=${both}`, `b=${both}`], ADDRESSES);
  for (const n of [1, 2]) {
    const vip = `{ ip: 10.0.${n}.254/24, nic: eth${n} }, operations: { monitor: 2s }`;
    expect(result).toContain(`LAN_${n}: { agent: vip, params: ${vip}, prefer: [ a, b ] }`);
  }
  expect(result).not.toContain("left out");
});

test("letters that are only guessed are told of", () => {
  const conf = file("a.conf", Buffer.from(`# B\u00fcro\n${instance(100)}`, "latin1"));
  const { context, texts } = capture();
  importKeepalivedCommand(context, [`a=${conf}`], { address: ["a=10.0.0.1"] });
  expect(texts.err).toContain("is not UTF-8: characters such as those on line 1 are read as");
});

test.each([
  ["Windows line ends", (text: string) => Buffer.from(text.replaceAll("\n", "\r\n"))],
  ["UTF-16", (text: string) => Buffer.from(`\ufeff${text}`, "utf16le")],
  ["a byte-order mark", (text: string) => Buffer.from(`\ufeff${text}`)],
])("%s change nothing", (_what, saved) => {
  const plain = imported([`a=${file("a.conf", instance(100))}`], { address: ["a=10.0.0.1"] });
  const other = file("a.conf", saved(instance(100)));
  expect(imported([`a=${other}`], { address: ["a=10.0.0.1"] })).toBe(plain);
});

test.each([
  ["vrrp_instance WEB {\nauthentication {", ':2: the block "authentication" is never closed'],
  ["vrrp_instance A {\nvrrp_instance B {\n}", ':1: the block "vrrp_instance A" is never closed'],
  [
    "vrrp_instance A {\nvirtual_ipaddress {\n10.0.0.9\npriority 9\n}",
    ':2: the block "virtual_ipaddress" is never closed',
  ],
  ["}\n", ":1: this } closes nothing"],
  ["include none.conf\n", ":1: there is no file none.conf"],
  ["~SEQ(N, 1, 0, 5) vrrp_instance $N\n", ":1: ~SEQ(N, 1, 0, 5) is not a sequence"],
  ["global_defs {\n}\n", "has no vrrp_instance"],
  ["totem {\n  version: 2\n}\n", "is a corosync.conf"],
  ["cluster: c\nnodes: { a: 10.0.0.1 }\n", "is already a paceline definition"],
])("%j is refused with its place", (text, expected) => {
  const { context } = capture();
  expect(() => importKeepalivedCommand(context, [`a=${file("a.conf", text)}`], {})).toThrow(
    expected,
  );
});

test("where nothing can be imported, the reason is told", () => {
  const { context } = capture();
  const conf = file("a.conf", "virtual_server fwmark 1 {\n}\n");
  expect(() => importKeepalivedCommand(context, [`a=${conf}`], {})).toThrow(
    expect.objectContaining({ hint: expect.stringContaining("fwmark 1 (") }),
  );
});

test("a block that keepalived does not know is told of", () => {
  const conf = file("a.conf", `vvrp_script up {\n script x\n }${instance(100)}`);
  expect(imported([`a=${conf}`], ADDRESS)).toContain(
    "# - vvrp_script (a.conf:1) is left out: keepalived has no block of that name",
  );
});

test.each([
  ["{{ vip }}", "a.conf:8: this is a template: put a value in place of {{ vip }} first"],
  ["VIP", "has no vrrp_instance"],
])("a template is refused with the word that is to be filled in: %s", (word, message) => {
  const conf = file("a.conf", instance(100).replace("10.0.0.100/24", word));
  const run = () => importKeepalivedCommand(capture().context, [`a=${conf}`], {});
  expect(run).toThrow(message);
  if (word === "VIP") {
    const hint = expect.stringContaining('left out: "VIP" (line 8) is not an address');
    expect(run).toThrow(expect.objectContaining({ hint }));
  }
});
