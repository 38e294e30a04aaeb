import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Lab } from "../../src/tools/lab/lab.ts";
import { until } from "../../src/tools/lab/lab-commands.ts";

export const VCENTER_PARAMS = "ip: 10.77.0.250, ipport: 8080, username: u, password: made-up";

/** The requests of fence_vmware_rest. Every name is a running machine until it is stopped. */
const SERVER = `
const fs = require("node:fs");
const [, stoppedFile, delayFile] = process.argv;
const stopped = [];
const save = () => fs.writeFileSync(stoppedFile, JSON.stringify(stopped));
require("node:http").createServer((request, response) => {
  const url = new URL(request.url, "http://vcenter");
  const name = url.searchParams.get("filter.names");
  const id = /vm.(\\w+).power.stop$/.exec(url.pathname)?.[1];
  if (id) save(stopped.push(Buffer.from(id, "hex").toString()));
  const power_state = stopped.includes(name) ? "POWERED_OFF" : "POWERED_ON";
  const value = name ? [{ vm: Buffer.from(name).toString("hex"), power_state }] : "session";
  const isLogin = request.method === "POST" && url.pathname.endsWith("session");
  const delay = isLogin && stopped.length === 0 ? Number(fs.readFileSync(delayFile)) : 0;
  setTimeout(() => response.end(JSON.stringify({ value })), delay);
}).listen(8080, "10.77.0.250", save);
`;

export interface FakeVcenter {
  stopped(): string[];
  /** Applies until a machine is stopped. */
  delayLogins(ms: number): void;
}

/** Runs a vCenter on the lab's client. It switches no real node. */
export async function startVcenter(lab: Lab): Promise<FakeVcenter> {
  const [stopped, delay] = [join(lab.directory, "stopped"), join(lab.directory, "delay")];
  writeFileSync(delay, "0");
  lab.spawn(lab.clientNamespace, process.execPath, ["-e", SERVER, stopped, delay]);
  await until("vCenter listens", async () => existsSync(stopped), 30_000);
  return {
    stopped: () => JSON.parse(readFileSync(stopped, "utf8")),
    delayLogins: (ms) => writeFileSync(delay, String(ms)),
  };
}
