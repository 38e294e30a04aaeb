import { expect, test } from "vitest";
import { ip } from "../agents/sandbox.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";
import { addressesAreUp, expectOwnSources, sourceLab } from "../support/source-lab.ts";

test.skipIf(lacks(NAMESPACES))(
  "the host's own address is the source, even if it returns last",
  { timeout: 120_000 },
  async () => {
    const node = sourceLab().node("node1");
    node.start();
    await addressesAreUp(node);
    expect((await node.paceline("wait")).code).toBe(0);
    ip(`-n ${node.namespace} addr flush dev eth0 scope global`);
    await addressesAreUp(node);
    for (const command of [
      "addr add 10.77.0.1/24 dev eth0",
      "addr add fd77::1/64 dev eth0 nodad",
      // With a gateway outside all subnets, the source is the first address of the interface.
      "route replace default via 10.66.0.1 dev eth0 onlink",
      "route replace default via fd77::250 dev eth0",
    ])
      ip(`-n ${node.namespace} ${command}`);
    await expectOwnSources(node);
    expect(await node.hasFailure()).toBe(false);
  },
);
