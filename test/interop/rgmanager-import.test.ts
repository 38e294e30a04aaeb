import { expect, test } from "vitest";
import { parse } from "yaml";
import { importRgmanagerCommand } from "../../src/cli/import/import-text.ts";
import { capture } from "../cli/captured-context.ts";
import { imported } from "./import-trial.ts";
import { inputFiles } from "./input-files.ts";

const { file } = inputFiles();
const OPTIONS = { address: [1, 2, 3].map((n) => `n${n}=10.0.0.${n}`) };

const node = (n: number) =>
  `<clusternode name="n${n}" nodeid="${n}" votes="${n}"><fence><method name="power"><device name="pdu" port="${n}" action="off"/><device name="pdu" port="${n}" action="on"/></method></fence></clusternode>`;

const CONF = `<cluster name="shop" config_version="3">
<clusternodes>${[1, 2, 3].map(node).join("")}</clusternodes>
<fencedevices><fencedevice name="pdu" agent="fence_apc" ipaddr="10.9.0.1"/></fencedevices>
<rm><failoverdomains><failoverdomain name="front" ordered="1" restricted="1" nofailback="1">
<failoverdomainnode name="n1" priority="5"/><failoverdomainnode name="n2" priority="1"/>
</failoverdomain></failoverdomains>
<resources><ip address="10.0.0.100/24"/></resources>
<service name="web" domain="front" recovery="relocate">
<script name="web" file="/etc/rc.d/init.d/httpd"/><ip ref="10.0.0.100/24"/>
<fs name="data" device="LABEL=www" mountpoint="/srv" fstype="ext4" force_unmount="1"/>
</service></rm></cluster>`;

test("nodes, fencing, domains and services are converted", async () => {
  const text = await imported(importRgmanagerCommand, file("conf", CONF), OPTIONS);
  const definition = parse(text);
  expect(text).not.toContain("left out");
  expect(definition).toMatchObject({
    cluster: "shop",
    nodes: { n3: { votes: 3 } },
    resources: {
      web: {
        group: ["data", "ip-10.0.0.100", "web-2"],
        meta: { "resource-stickiness": "INFINITY", "migration-threshold": 1 },
      },
      data: {
        params: { device: "-L www", directory: "/srv", force_unmount: true },
        operations: [{ name: "monitor" }, { name: "start", timeout: "900s" }],
      },
      "web-2": { agent: "lsb:httpd" },
    },
    constraints: {
      location: [
        { node: "n1", score: 1000 },
        { node: "n2", score: 2000 },
        { node: "n3", score: "-INFINITY" },
      ],
    },
  });
  expect(definition.fencing.devices["pdu-n2"]).toEqual({
    agent: "fence_apc",
    targets: ["n2"],
    params: { ipaddr: "10.9.0.1", port: 2 },
    options: { "host-argument": "port" },
  });
});

test("other parts are reported, and an incomplete service does not start", async () => {
  const conf = CONF.replace("<fs ", '<lvm name="vg"/><fs fsid="7" ');
  const text = await imported(importRgmanagerCommand, file("conf", conf), OPTIONS);
  expect(text).toContain("line 10: <lvm> vg is left out");
  expect(text).toContain("line 10: fsid of <fs> data is left out");
  expect(parse(text).resources.web.meta["target-role"]).toBe("Stopped");
});

test("shared storage is not valid without fencing", () => {
  const path = file("conf", CONF.replace("fence_apc", "fence_manual"));
  expect(importRgmanagerCommand(capture().context, path, OPTIONS)).toBe(5);
});

test("broken XML is refused with its line", () => {
  const path = file("conf", CONF.replace("</resources>", "</resource>"));
  expect(() => importRgmanagerCommand(capture().context, path, OPTIONS)).toThrow("conf:7:");
});

const withScript = (path: string) =>
  file(
    "conf",
    CONF.replace("</rm>", `<service name="b"><script name="s" file="${path}"/></service></rm>`),
  );

test("a script of two services is not probed outside a restricted domain", async () => {
  const text = await imported(
    importRgmanagerCommand,
    withScript("/etc/rc.d/init.d/httpd"),
    OPTIONS,
  );
  expect(text).toContain("service web shares /etc/rc.d/init.d/httpd with another service");
  expect(text).toMatch(/node: n3, .*discovery: never/);
});

test("scripts with one name in different directories remain distinct", async () => {
  const text = await imported(importRgmanagerCommand, withScript("/opt/b/httpd"), OPTIONS);
  expect(parse(text).resources.s.agent).toBe("lsb:opt-b-httpd");
  expect(text).not.toContain("discovery");
});
