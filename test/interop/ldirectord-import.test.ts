import { expect, test } from "vitest";
import { parse } from "yaml";
import { importLdirectordCommand } from "../../src/cli/import/import-ldirectord.ts";
import { ADDRESSES, imported } from "./import-trial.ts";
import { INPUT_DIRECTORY, inputFiles } from "./input-files.ts";

const { file } = inputFiles();

const START =
  "checkinterval=5\nchecktimeout=3\nvirtual=10.0.0.100:http\n\treal=10.0.0.11->10.0.0.12:8080 masq\n";

async function convert(lines: readonly string[]) {
  const path = file("cf", START + lines.map((line) => `\t${line}\n`).join(""));
  return (await imported(importLdirectordCommand, path, ADDRESSES)).replace(INPUT_DIRECTORY, "");
}

test.each([
  [
    [],
    {
      listen: "10.0.0.100:80",
      servers: ["10.0.0.11:8080", "10.0.0.12:8080"],
      mode: "nat",
      check: { http: "/", interval: "5s", timeout: "3s", fall: 1 },
    },
  ],
  [
    ['request = "up.html" # page', 'receive="a #1\\."', "failurecount=4"],
    { check: { http: "/up.html", body: "a #1.", fall: 4 } },
  ],
  [
    ['real=10.0.0.13 masq 3 "own", "fine"'],
    { servers: { "10.0.0.13": { weight: 3, check: { http: "/own", body: "fine" } } } },
  ],
  [
    ["scheduler=wlc", "persistent=60", "fallback=127.0.0.1:81"],
    { scheduler: "least-connections", persistence: "60s", sorry: "127.0.0.1:81" },
  ],
  [
    ["checktype=external", 'checkcommand="/my check"'],
    { check: { command: `'/my check' 10.0.0.100 80 "$SERVER_ADDRESS" 8080` } },
  ],
  [["protocol=udp", "checktype=connect"], { protocol: "udp", check: { ping: true } }],
  [["service=none"], { check: "none" }],
])("a virtual service is converted: %j", async (lines, expected) => {
  expect(parse(await convert(lines)).services["service-80"]).toMatchObject(expected);
});

test("an IPv6 service is converted", async () => {
  const { services } = parse(await convert(["virtual6=[fd00::1]:25", "real6=[fd00::2]:25 gate"]));
  expect(services["service-25"]).toMatchObject({
    listen: "[fd00::1]:25",
    servers: ["fd00::2"],
    mode: "direct",
  });
});

test.each([
  "service=mysql",
  'receive="a|b"',
  "quiescent=yes",
  "real=web3:80 masq",
  "real=10.0.0.13:80 gate",
  "virtual=1",
  "scheduler=fo",
  "unknown=1",
  "no directive",
])("%s is reported with its line", async (line) => {
  expect(await convert([line])).toContain("(cf:5)");
});

test("a server's port does not become shell syntax", async () => {
  const lines = ["virtual=10.0.0.100:81", "real=10.0.0.13:81;x gate", "checktype=external"];
  const { services } = parse(await convert([...lines, "checkport=81"]));
  expect(services["service-81"].check.command).toMatch(/ '81;x'$/);
});

test("weights that the scheduler ignored are reported", async () => {
  expect(await convert(["scheduler=rr# even", "real=10.0.0.13 masq 3"])).toContain(
    "rr ignored the weights",
  );
  expect(await convert(["scheduler=rr", "real=10.0.0.13 masq 0"])).not.toContain("weights");
});

test("a shortened default timeout is reported", async () => {
  const path = file("cf", START.replace("checktimeout=3\n", ""));
  expect(await imported(importLdirectordCommand, path, ADDRESSES)).toMatch(
    /the default timeout of 30s .* is 5s here/,
  );
});
