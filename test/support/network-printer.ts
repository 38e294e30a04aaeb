import { NetworkWatch } from "../../src/io/host/network-watch.ts";

/** Prints each state of the network as a line of JSON, until it is killed. */
new NetworkWatch((state) => process.stdout.write(`${JSON.stringify(state)}\n`));
setInterval(() => undefined, 60_000);
