import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { afterEach, describe, expect, test } from "vitest";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { MessagingLab } from "../support/messaging-lab.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

/** Sends a hundred frames to each of the addresses that are gone, then one to that place. Ends well if it hears that. */
const SCRIPT = `
  const [file, config, gone, to] = JSON.parse(process.argv[1]);
  import(file).then(({ UdpTransport }) => {
    const send = () => {
      clearInterval(opening);
      for (const address of gone) {
        for (let i = 0; i < 100; i++) transport.send(0, { address, port: config.port }, new Uint8Array(60));
      }
      transport.send(0, to, Buffer.from("alive"));
    };
    const transport = new UdpTransport({
      config,
      onDatagram: (link, from, bytes) => String(bytes) === "alive" && process.exit(0),
      onNote: () => {},
      onMute: () => setImmediate(send),
    });
    const opening = setInterval(() => transport.send(0, to, Buffer.from("open?")), 20);
    setTimeout(() => process.exit(1), 10000);
  });`;

let lab: MessagingLab | undefined;

afterEach(() => lab?.close());

describe.skipIf(lacks(NAMESPACES))("frames for addresses that do not resolve", () => {
  test.each([
    { family: 4, isForGroup: false },
    { family: 4, isForGroup: true },
    { family: 6, isForGroup: false },
    { family: 6, isForGroup: true },
  ] as const)(
    "hold up no others: IPv$family, group $isForGroup",
    async ({ family, isForGroup }) => {
      lab = new MessagingLab({ nodes: ["a"], family });
      const own = lab.address("a", 0);
      // Three tries of a minute each: the kernel holds the frames for longer than the test waits.
      const setting = `net.ipv${family}.neigh.eth0.retrans_time_ms=60000`;
      execFileSync("ip", ["netns", "exec", lab.namespace("a"), "sysctl", "-q", setting]);
      // A peer on the same host, so that the group is heard here.
      const nodes = ["a", "b"].map((name) => ({ name, addresses: [own] }));
      const config = { ...lab.config("a"), port: 7800, nodes };
      const gone = Array.from({ length: 10 }, (_, i) => `${own}${i}`);
      const to = isForGroup ? "group" : { address: own, port: config.port };
      const file = join(ROOT, "dist/io/transport/udp-transport.js");
      const sender = lab.run("a", SCRIPT, JSON.stringify([file, config, gone, to]));
      expect(await once(sender, "exit")).toEqual([0, null]);
    },
  );
});
