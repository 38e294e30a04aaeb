import { onTestFinished, test } from "vitest";
import { GraceLab } from "../support/grace-lab.ts";
import { BRIDGE_FILTER, IPMI, lacks, NAMESPACES } from "../support/prerequisites.ts";

const SETUPS = [2, 3, 5].flatMap((nodes) => [true, false].map((isFenced) => ({ nodes, isFenced })));

test.skipIf(lacks(NAMESPACES, BRIDGE_FILTER, IPMI)).each(SETUPS)(
  "interruptions of up to 3.5 s cause no fencing and no restart: %j",
  async (setup) => {
    const lab = new GraceLab(setup);
    onTestFinished(() => lab.close());
    await lab.startAll();
    await lab.settled();
    await lab.ridesOut([3_500, 50, 150, 300, 1_000]);
  },
  240_000,
);
