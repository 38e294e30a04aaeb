/** Measures how soon a cluster of real daemons reacts to events other than a failover. */
import { Lab } from "../../../src/tools/lab/lab.ts";
import { canMakeNamespaces, until } from "../../../src/tools/lab/lab-commands.ts";
import { Browser, findBrowser } from "../../support/browser.ts";
import { settled } from "../../support/patient-lab.ts";
import { summarize, table } from "../bench-table.ts";

const RUNS = 3;
const VIP = "10.77.0.100";
const definition = `cluster: reactions
nodes: { node1: 10.77.0.1, node2: 10.77.0.2, node3: { addresses: [10.77.0.3], role: witness } }
messaging: { key-file: KEYFILE }
properties: { fencing-enabled: false }
monitoring: { listen: 0.0.0.0:9770, open: true }
resources:
  vip: { agent: vip, params: { ip: ${VIP}/24 }, prefer: [node1] }
`;

if (!canMakeNamespaces()) {
  console.error("this benchmark needs network namespaces: run it as root");
  process.exit(1);
}
const lab = new Lab({ nodes: ["node1", "node2", "node3"], definition });
const [holder, witness] = [lab.node("node1"), lab.node("node3")];
const rows = [["polled every 50 ms", "least / median / most, ms"]];

async function measure(name: string, react: () => Promise<unknown>, undo?: () => unknown) {
  const times = [];
  for (let run = 0; run < RUNS; run++) {
    await settled(lab.nodes);
    const begin = performance.now();
    await react();
    times.push(performance.now() - begin);
    await undo?.();
  }
  rows.push([name, summarize(times).text]);
}

async function measurePage(program: string) {
  const browser = await Browser.open(program, lab.clientNamespace);
  const setCable = async (isUp: boolean) => {
    lab.setCable(witness, isUp);
    const isOnline = async () => /online/.test(await browser.text("[aria-label=node3]"));
    await until("the page shows it", async () => (await isOnline()) === isUp);
  };
  await browser.call("Page.navigate", { url: "http://10.77.0.2:9770/" });
  await setCable(true);
  await measure(
    "the status page shows a cut cable",
    () => setCable(false),
    () => setCable(true),
  );
  await browser.close();
}

for (const node of lab.nodes) node.start();
await until("node1 holds the address", () => holder.hasAddress(VIP));
await measure("a deleted address is restored", async () => {
  await holder.exec("ip", "address", "del", `${VIP}/24`, "dev", "eth0");
  await until("it is restored", () => holder.hasAddress(VIP));
});
await measure(
  "a witness leaves",
  () => witness.stop(),
  () => witness.start(),
);
const program = findBrowser();
if (program === undefined) rows.push(["the status page", "not measured: needs Chromium"]);
else await measurePage(program);
lab.close();
console.log(table(rows));
