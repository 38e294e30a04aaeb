import { describe } from "vitest";
import { CONTAINERS, lacks } from "../support/prerequisites.ts";
import { ACCEPTANCE_NEEDS, testInstalledPackage } from "./acceptance-steps.ts";
import { bootBarePair } from "./machines.ts";

describe.skipIf(lacks(CONTAINERS, ...ACCEPTANCE_NEEDS))(
  "the .deb on Debian 13",
  { timeout: 180_000 },
  () => {
    testInstalledPackage(() => bootBarePair("trixie"));
  },
);
