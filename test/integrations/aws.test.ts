import { readFileSync, writeFileSync } from "node:fs";
import { request } from "node:http";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, test } from "vitest";
import { OWN_AGENT_DIR } from "../../src/io/agents/agent-lookup.ts";
import type { Lab } from "../../src/tools/lab/lab.ts";
import { until } from "../../src/tools/lab/lab-commands.ts";
import {
  change,
  exampleLab,
  exampleText,
  PATIENCE,
  startAll,
  untilShown,
} from "../support/example-cluster.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";
import { type ApiAnswer, ENDPOINT, forStandIn, serveApi } from "./api-stand-in.ts";

const SECRET = "madeUpSecretAccessKey";
const CREDENTIALS = `[default]\naws_access_key_id = madeup\naws_secret_access_key = ${SECRET}\n`;
const PRIVATE = "10.77.0.100";
const HEADERS = {
  Authorization: "AWS4-HMAC-SHA256 Credential=madeup/20260101/eu-central-1/ec2/aws4_request",
  "Content-Type": "application/x-www-form-urlencoded",
};

/** Starts moto in the lab, and returns a function that sends it an EC2 request. */
async function startMoto(lab: Lab) {
  const socketPath = join(lab.directory, "moto");
  const env = [
    `PATH=${process.env["PATH"]}`,
    `HOME=${lab.directory}`,
    "AWS_EC2_METADATA_DISABLED=true",
  ];
  lab.spawn(lab.clientNamespace, "env", [
    "-i",
    ...env,
    "moto_server",
    "-H",
    "127.0.0.1",
    "-p",
    "5000",
  ]);
  lab.spawn(lab.clientNamespace, "socat", [`UNIX-LISTEN:${socketPath},fork`, "TCP:127.0.0.1:5000"]);
  const send = (body: string) =>
    new Promise<ApiAnswer>((done, fail) => {
      request({ socketPath, method: "POST", headers: HEADERS, agent: false }, (response) => {
        text(response).then((xml) => done([response.statusCode!, xml]), fail);
      })
        .on("error", fail)
        .end(body);
    });
  await until(
    "moto answers",
    () => send("Action=DescribeVpcs").catch(() => undefined),
    PATIENCE.timeout,
  );
  return send;
}

async function makeAccount(lab: Lab) {
  const send = await startMoto(lab);
  const call = async (action: string, field = "") => {
    const [status, xml] = await send(`Action=${action}`);
    expect(status, xml).toBe(200);
    return field === "" ? xml : (new RegExp(`<${field}>([^<]*)`).exec(xml)?.[1] ?? "");
  };
  const vpc = await call("CreateVpc&CidrBlock=10.77.0.0/16", "vpcId");
  const subnet = await call(`CreateSubnet&VpcId=${vpc}&CidrBlock=10.77.0.0/24`, "subnetId");
  const launch = async (ip: string, within = subnet) => {
    const place = `SubnetId=${within}&PrivateIpAddress=${ip}`;
    const id = await call(
      `RunInstances&ImageId=ami-12c6146b&MinCount=1&MaxCount=1&${place}`,
      "instanceId",
    );
    return { id, eni: await call(`DescribeInstances&InstanceId.1=${id}`, "networkInterfaceId") };
  };
  const [one, two] = [await launch("10.77.0.11"), await launch("10.77.0.12")];
  const checkDestination = (eni: string, isOn: boolean) =>
    call(`ModifyNetworkInterfaceAttribute&NetworkInterfaceId=${eni}&SourceDestCheck.Value=${isOn}`);
  for (const { eni } of [one, two]) await checkDestination(eni, false);
  // With a credentials file, the agent turns the client's metadata look-ups off.
  writeFileSync(join(lab.directory, "aws.credentials"), CREDENTIALS);
  const elastic = await call("AllocateAddress&Domain=vpc", "allocationId");
  const table = await call(`CreateRouteTable&VpcId=${vpc}`, "routeTableId");
  await call(
    `CreateRoute&RouteTableId=${table}&DestinationCidrBlock=192.168.0.10/32&InstanceId=${two.id}`,
  );
  const privateHolder = async () => {
    for (const each of [one, two]) {
      const xml = await call(`DescribeNetworkInterfaces&NetworkInterfaceId.1=${each.eni}`);
      if (xml.includes(`>${PRIVATE}<`)) return each;
    }
    return undefined;
  };
  return { send, call, one, two, elastic, table, subnet, privateHolder, launch, checkDestination };
}

function failure(status: number, code: string): ApiAnswer {
  const error = `<Error><Code>${code}</Code><Message>refused</Message></Error>`;
  return [status, `<Response><Errors>${error}</Errors></Response>`];
}

/** Adds what moto lacks: errors, dry runs, and a private address that moves late and leaves its old interface. */
function serveEc2(
  lab: Lab,
  { send, call, privateHolder }: Awaited<ReturnType<typeof makeAccount>>,
) {
  const api = { faults: [] as ApiAnswer[], denied: "", delayMs: 0, changes: [] as string[] };
  const delayed = new Map<string, string>();
  serveApi(lab, "text/xml", async ({ node, body }) => {
    const action = new URLSearchParams(body).get("Action") ?? "";
    await sleep(api.delayMs);
    if (action.startsWith("Describe")) {
      const answer = await send(body);
      const assignment = delayed.get(node);
      if (action !== "DescribeNetworkInterfaces" || !delayed.delete(node)) return answer;
      const old = await privateHolder();
      if (old)
        await call(
          `UnassignPrivateIpAddresses&NetworkInterfaceId=${old.eni}&PrivateIpAddress.1=${PRIVATE}`,
        );
      await send(assignment!);
      return answer;
    }
    if (node === api.denied) return failure(403, "UnauthorizedOperation");
    if (body.includes("DryRun=true")) return failure(412, "DryRunOperation");
    if (api.faults.length > 0) return api.faults.shift()!;
    api.changes.push(action);
    if (action !== "AssignPrivateIpAddresses") return await send(body);
    if (!body.includes("AllowReassignment=true")) return failure(400, "InvalidParameterValue");
    delayed.set(node, body);
    return [200, "<AssignPrivateIpAddressesResponse/>"];
  });
  return api;
}

test.skipIf(lacks(NAMESPACES, "/usr/bin/aws", "moto_server", "socat")).each([
  ["id", "instanceId"],
  ["eni", "networkInterfaceId"],
] as const)(
  "aws moves and repairs all three kinds, with targets by %s",
  { timeout: 600_000 },
  async (key, field) => {
    const { lab, node1 } = exampleLab(forStandIn(exampleText("aws.yaml"), 3_600));
    const account = await makeAccount(lab);
    const { call, one, two, elastic, table } = account;
    const definition = readFileSync(node1.configFile, "utf8")
      .replace(/i-0a+/, one[key])
      .replace(/=i-0b{8} /, `=${two[key]} `)
      .replace(/eipalloc-0c+/, elastic)
      .replace(/rtb-0d+/, table);
    for (const { configFile } of lab.nodes) writeFileSync(configFile, definition);
    const api = serveEc2(lab, account);
    const holders = async () => [
      await call("DescribeAddresses", field),
      await call(`DescribeRouteTables&RouteTableId.1=${table}`, field),
      (await account.privateHolder())?.[key],
    ];
    await startAll(lab);
    expect(await holders()).toEqual(Array(3).fill(one[key]));

    // If node1 joined last, node2 has already held the addresses once.
    api.changes = [];
    api.faults = [
      failure(503, "RequestLimitExceeded"),
      failure(429, "Throttling"),
      failure(500, "InternalError"),
    ];
    api.denied = "node1";
    await change(node1, "node standby node1");
    expect([await holders(), api.faults]).toEqual([Array(3).fill(two[key]), []]);
    expect(api.changes.filter((each) => each === "AssociateAddress")).toHaveLength(1);
    await untilShown(node1, /elastic on node1: .*UnauthorizedOperation/);
    await untilShown(node1, /route on node1: .*UnauthorizedOperation/);

    // A call from node1 arrives while it is away.
    await node1.stop();
    const target = key === "id" ? `InstanceId=${one.id}` : `NetworkInterfaceId=${one.eni}`;
    await call(`AssociateAddress&AllocationId=${elastic}&AllowReassociation=true&${target}`);
    node1.start();
    await expect.poll(holders, { ...PATIENCE, interval: 2_000 }).toEqual(Array(3).fill(two[key]));
    for (const node of lab.nodes) expect(readFileSync(node.logFile, "utf8")).not.toContain(SECRET);
  },
);

/** Runs the agent on node1 without a daemon. `act` returns its exit code, its exit reason and its reports. */
async function agentAlone() {
  const { lab, node1 } = exampleLab(exampleText("aws.yaml"));
  const account = await makeAccount(lab);
  const api = serveEc2(lab, account);
  const { directory } = lab;
  const reports = join(directory, "reports");
  const updater = `#!/bin/sh\n[ "$3" = -D ] || echo "$2 $4" >>${reports}`;
  writeFileSync(join(directory, "attrd_updater"), updater, { mode: 0o755 });
  const act = async (action: string, params: Record<string, string>): Promise<string> => {
    const variables = Object.entries({
      CRM_meta_on_node: "node1",
      CRM_meta_interval: "30000",
      region: "eu-central-1",
      endpoint: ENDPOINT,
      credentials_file: join(directory, "aws.credentials"),
      route_table: account.table,
      targets: `node1=${account.one.id} node2=${account.two.id}`,
      ...params,
    }).map(([name, value]) => `OCF_RESKEY_${name}=${value}`);
    const host = [`PATH=${directory}:/usr/bin:/bin`, `HOME=${directory}`, `HA_RSCTMP=${directory}`];
    writeFileSync(reports, "");
    const agent = join(OWN_AGENT_DIR, "provider-address");
    const { code, stderr } = await node1.exec("env", "-i", ...host, ...variables, agent, action);
    return `${code} ${stderr}${readFileSync(reports, "utf8")}`;
  };
  return { ...account, api, act };
}

describe.skipIf(lacks(NAMESPACES, "/usr/bin/aws", "moto_server", "socat"))(
  "the agent",
  { timeout: 300_000 },
  () => {
    const ROUTE = { kind: "aws-route", address: "192.168.0.10/32" };

    test("finds the source/destination check on a standby, at a start and on the holder", async () => {
      const { act, api, one, checkDestination } = await agentAlone();
      await checkDestination(one.eni, true);
      expect(await act("monitor", ROUTE)).toMatch(/^7 .*--no-source-dest-check.*unready/s);
      expect(await act("start", ROUTE)).toMatch(/^1 .*--no-source-dest-check/);
      expect(api.changes).toEqual([]);
      await checkDestination(one.eni, false);
      expect(await act("monitor", ROUTE)).not.toContain("warning");
      expect(await act("start", ROUTE)).toMatch(/^0 /);
      await checkDestination(one.eni, true);
      expect(await act("monitor", ROUTE)).toMatch(/^0 .*problem.*--no-source-dest-check/s);
    });

    test("finds a missing route, and targets that the address cannot reach", async () => {
      const { act, call, launch, one, two, elastic, subnet } = await agentAlone();
      expect(await act("monitor", { ...ROUTE, address: "192.168.0.11/32" })).toContain(
        "has no route",
      );

      const vpc = await call("CreateVpc&CidrBlock=10.78.0.0/16", "vpcId");
      const far = await call(`CreateSubnet&VpcId=${vpc}&CidrBlock=10.78.0.0/24`, "subnetId");
      const targets = `node1=${(await launch("10.78.0.11", far)).id} node2=${two.id}`;
      expect(await act("monitor", { ...ROUTE, targets })).toContain(`is in ${vpc}, and rtb-`);
      await call(
        `AssignPrivateIpAddresses&NetworkInterfaceId=${two.eni}&PrivateIpAddress.1=${PRIVATE}`,
      );
      const secondary = { kind: "aws-private", address: PRIVATE };
      expect(await act("monitor", secondary)).not.toContain("warning");
      expect(await act("monitor", { ...secondary, targets })).toContain(
        `is in ${far}, and the address in ${subnet}`,
      );

      const eni = await call(`CreateNetworkInterface&SubnetId=${subnet}`, "networkInterfaceId");
      const address = { kind: "aws-elastic", address: elastic };
      expect(await act("monitor", { ...address, targets: "node1=i-0f" })).toContain(
        "does not exist",
      );
      expect(await act("monitor", { ...address, targets: `node1=${eni}` })).toContain(
        "is not attached",
      );
      await call(
        `AttachNetworkInterface&NetworkInterfaceId=${eni}&InstanceId=${one.id}&DeviceIndex=1`,
      );
      expect(await act("monitor", address)).toContain("has 2 network interfaces");
    });

    test("waits for slow calls in a start, and in a monitor with a long timeout", async () => {
      const { act, api, elastic } = await agentAlone();
      const address = { kind: "aws-elastic", address: elastic };
      api.delayMs = 16_000;
      expect(await act("start", address)).toMatch(/^0 /);
      expect(api.changes).toEqual(["AssociateAddress"]);
      expect(await act("monitor", { ...address, CRM_meta_timeout: "480000" })).not.toContain(
        "warning",
      );
    });
  },
);
