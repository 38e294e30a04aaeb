import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { run } from "../../src/tools/lab/lab-commands.ts";
import {
  exampleLab,
  exampleText,
  PATIENCE,
  startAll,
  untilShown,
} from "../support/example-cluster.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

const ZONE = "$TTL 60\n@ SOA ns admin 1 60 60 60 60\n@ NS ns\nns A 10.77.0.250\n";
const MONITORS =
  "[{ name: monitor, interval: 2s }, { name: monitor, interval: 3s, role: Stopped }]";

test.skipIf(lacks(NAMESPACES, "named", "nsupdate", "dig")).each([
  ["A", "198.51.100.1", "203.0.113.2"],
  ["AAAA", "2001:db8::1", "2001:db8:1::2"],
])(
  "an %s record in BIND follows its service and is repaired",
  { timeout: 300_000 },
  async (type, one, two) => {
    const example = exampleText("dns.yaml")
      .replace("systemd:nginx", "dummy")
      .replace(/node1=.*/, `node1=${one} node2=${two}`)
      .replace("failback: never", "prefer: [node1]")
      .replace("    params:\n", `    operations: ${MONITORS}\n$&`);
    const { lab, node1, node2 } = exampleLab(example);
    const write = (name: string, text: string) => {
      writeFileSync(join(lab.directory, name), text);
      return join(lab.directory, name);
    };
    const key = write("dns.key", (await run("tsig-keygen", ["paceline"])).stdout);
    const configure = (policy: string) =>
      write(
        "named.conf",
        `include "${key}"; controls {};
options { directory "${lab.directory}"; pid-file none; session-keyfile none;
  recursion no; dnssec-validation no; notify no; };
zone "example.org" { type primary; file "zone"; ${policy} };`,
      );
    write("zone", `${ZONE}www 86400 ${type} ${one}\n`);
    const policy = /update-policy.*/.exec(example)![0];
    const named = lab.spawn(lab.clientNamespace, "named", ["-g", "-n1", "-c", configure(policy)]);
    const record = async () =>
      (await node2.exec("dig", "+short", "@10.77.0.250", "www.example.org", type)).stdout.trim();
    await startAll(lab);
    expect(await record()).toBe(one);
    const query = ["+noall", "+answer", "@10.77.0.250", "www.example.org", type];
    const ttl = async () => (await node2.exec("dig", ...query)).stdout.split(/\s+/)[1];
    expect(await ttl()).toBe("30");
    const longer = `server 10.77.0.250\nupdate add www.example.org 3600 ${type} ${one}\nsend\n`;
    expect((await node2.exec("nsupdate", "-k", key, write("update", longer))).code).toBe(0);
    await expect.poll(ttl, PATIENCE).toBe("30");

    const extra = write(
      "update",
      `server 10.77.0.250\nupdate add www.example.org 30 ${type} ${two}\nsend\n`,
    );
    expect((await node2.exec("nsupdate", "-k", key, extra)).code).toBe(0);
    await expect.poll(record, PATIENCE).toBe(one);

    configure("");
    named.kill("SIGHUP");
    await untilShown(node1, /name on node2: .* unable to take over .*REFUSED/);
    configure(policy);
    named.kill("SIGHUP");
    await untilShown(node1, /^$/);

    lab.setCable(node1, false);
    await expect.poll(record, PATIENCE).toBe(two);
    const row = async () => (await node2.report())?.resources.find(({ id }) => id === "name");
    await expect.poll(row, PATIENCE).toMatchObject({ nodes: ["node2"], pending: null });
    named.kill("SIGKILL");
    await untilShown(node2, "name on node2: could not verify");
    expect(await row()).toMatchObject({ nodes: ["node2"], failed: false });
  },
);
